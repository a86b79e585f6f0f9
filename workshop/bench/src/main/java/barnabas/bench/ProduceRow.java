package barnabas.bench;

import barnabas.bench.load.Fio;
import barnabas.bench.load.MachineBaseline;
import barnabas.bench.load.Requests;
import barnabas.bench.load.Responses;
import barnabas.bench.load.Values;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/// Measures closed-loop producers, which wait for responses before they send more.
///
/// @param underWay requests of a connection at a time
/// @param partitions that each request writes a batch to
/// @param turns how many such sets of partitions the requests write to in turn
/// @param records in a batch
record ProduceRow(
    String name,
    int connections,
    int underWay,
    int partitions,
    int turns,
    int records,
    Values values)
    implements Row {

  static final String CPU_PER_REQUEST = "CPU µs/request";
  static final String REQUESTS_PER_SECOND = "requests/s";
  static final String ABOVE_SYNC = "p50 above the disk's own sync, µs";
  static final String FIO_SHARE = "share of fio's rate";
  static final String RESIDENT = "resident MiB";

  static final ProduceRow SIX_PARTITIONS =
      new ProduceRow("15 KiB to 6 partitions, 4 x 5 in flight", 4, 5, 6, 15, 1015);
  static final ProduceRow HUNDRED_PARTITIONS =
      new ProduceRow("15 KiB to 20 of 100 partitions, 4 x 5 in flight", 4, 5, 20, 5, 15, 1015);
  static final ProduceRow THOUSAND_PARTITIONS =
      new ProduceRow("2 KiB to 50 of 1,000 partitions, 20 connections", 20, 1, 50, 20, 2, 1000);

  /// The beginning of the name of a row that was drawn from a seed.
  static final String RANDOM = "random";

  /// With random values.
  ProduceRow(
      String name,
      int connections,
      int underWay,
      int partitions,
      int turns,
      int records,
      int valueBytes) {
    this(
        name,
        connections,
        underWay,
        partitions,
        turns,
        records,
        new Values.RandomBytes(valueBytes));
  }

  /// All requests write to the same partitions.
  ProduceRow(
      String name, int connections, int underWay, int partitions, int records, int valueBytes) {
    this(name, connections, underWay, partitions, 1, records, valueBytes);
  }

  /// Draws batches of 1 to 64 KiB and 4 to about 2,000 partitions, both with a uniform logarithm. A
  /// request has at most 512 KiB, and 20 to 40 are in flight.
  static ProduceRow random(long seed) {
    var random = new SplittableRandom(seed);
    int records = (int) Math.round(Math.pow(64, random.nextDouble()));
    int wanted = (int) Math.round(4 * Math.pow(500, random.nextDouble()));
    int partitions = Math.min(Math.min(wanted, 512 / records), random.nextInt(10, 61));
    int turns = wanted / partitions;
    int underWay = random.nextInt(1, 6);
    int connections = Math.ceilDiv(random.nextInt(20, 37), underWay);
    String name =
        "%s:%d, %d KiB to %d of %d partitions, %d x %d in flight"
            .formatted(
                RANDOM, seed, records, partitions, partitions * turns, connections, underWay);
    return new ProduceRow(name, connections, underWay, partitions, turns, records, 1015);
  }

  /// The partitions of one leader.
  int partitionsInAll() {
    return partitions * turns;
  }

  @Override
  public boolean isThroughput() {
    return connections * underWay > 1;
  }

  @Override
  public boolean runsOnFloor() {
    return true;
  }

  /// Pipelined requests for several partitions are limited by the disk. fio gets a file for each
  /// partition, and as many bytes in flight.
  @Override
  public Optional<Fio> diskLoad() {
    if (underWay > 1 && partitions > 1 && values instanceof Values.RandomBytes(int valueBytes)) {
      long batchBytes = Requests.batch(records, valueBytes).sizeInBytes();
      return Optional.of(
          Fio.dividing(batchBytes * partitions * underWay * connections, partitionsInAll()));
    }
    return Optional.empty();
  }

  @Override
  public Map<String, Double> measure(MeasurementContext stage, String topic)
      throws IOException, InterruptedException {
    stage.createFilled(topic, partitionsInAll());
    try (var load = new Load(Math.min(connections, stage.options().loadThreads()))) {
      int requestBytes =
          connect(load, List.of(stage.address()), stage.tls(), topic, stage.options());
      Load.Measured shown = load.measure(stage);
      Map<String, Double> figures = figures(shown, requestBytes);
      diskLoad()
          .map(fio -> stage.machine().get(fio.label()))
          .ifPresent(
              rate ->
                  figures.put(FIO_SHARE, figures.getOrDefault(MB_PER_SECOND, Double.NaN) / rate));
      figures.put(RESIDENT, stage.broker().residentMiB());
      if (!isThroughput() && stage.contender().isSynced()) {
        double syncMicros = stage.machine().getOrDefault(MachineBaseline.SYNCED_4_KIB, Double.NaN);
        figures.put(ABOVE_SYNC, shown.p50Micros() - syncMicros);
      }
      return figures;
    }
  }

  /// Writes so many bytes to an existing topic, as fast as possible.
  void write(MeasurementContext stage, String topic, long bytes)
      throws IOException, InterruptedException {
    try (var load = new Load()) {
      load.complete(bytes / connect(load, List.of(stage.address()), null, topic, stage.options()));
    }
  }

  /// Divides the connections among the leaders. The first leads the topic's first
  /// [#partitionsInAll] partitions, and so on.
  ///
  /// @return the average size of a request's batches
  int connect(
      Load load, List<InetSocketAddress> leaders, @Nullable Tls tls, String topic, Options options)
      throws IOException, InterruptedException {
    List<MemoryRecords> batches =
        values.batches(leaders.size() * partitionsInAll(), records, options.downloads());
    var requests = new ArrayList<ByteBuffer>();
    for (int first = 0; first < batches.size(); first += partitions) {
      var written = IntStream.range(first, first + partitions).boxed().toList();
      requests.add(Requests.produce(topic, written, batches::get));
    }
    for (int i = 0; i < connections; i++) {
      int leader = i % leaders.size();
      List<ByteBuffer> led = requests.subList(leader * turns, (leader + 1) * turns);
      Collections.rotate(led, Math.ceilDiv(requests.size(), connections));
      load.connect(
          leaders.get(leader), tls, led, underWay, Responses.producedTo(topic, partitions));
    }
    return (int) (batches.stream().mapToLong(MemoryRecords::sizeInBytes).sum() / requests.size());
  }

  /// @param batchesBytes the size of a request's batches
  Map<String, Double> figures(Load.Measured shown, int batchesBytes) {
    double bytes = (double) shown.requests() * batchesBytes;
    double cpuSeconds = shown.usage().cpuSeconds();
    var figures = new LinkedHashMap<String, Double>();
    if (records == 1) {
      figures.put(REQUESTS_PER_SECOND, shown.requests() / shown.seconds());
      figures.put(CPU_PER_REQUEST, cpuSeconds * 1e6 / shown.requests());
    } else {
      figures.put(MB_PER_SECOND, bytes / 1e6 / shown.seconds());
      figures.put(CPU_PER_GB, cpuSeconds / (bytes / 1e9));
    }
    figures.put("p50 µs", shown.p50Micros());
    figures.put("p99 µs", shown.p99Micros());
    shown.usage().addProduceFigures(figures, bytes);
    return figures;
  }
}
