package barnabas.bench;

import barnabas.bench.load.Fio;
import barnabas.bench.load.MachineBaseline;
import barnabas.bench.load.Requests;
import barnabas.bench.load.Responses;
import barnabas.bench.load.Values;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.record.internal.MemoryRecords;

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
          Fio.dividing(batchBytes * partitions * underWay * connections, partitions * turns));
    }
    return Optional.empty();
  }

  @Override
  public Map<String, Double> measure(MeasurementContext stage, String topic)
      throws IOException, InterruptedException {
    stage.createFilled(topic, partitions * turns);
    List<MemoryRecords> batches =
        values.batches(partitions * turns, records, stage.options().downloads());
    long bytes = batches.stream().mapToLong(MemoryRecords::sizeInBytes).sum();
    var requests = new ArrayList<ByteBuffer>();
    for (int turn = 0; turn < turns; turn++) {
      var written = IntStream.range(turn * partitions, (turn + 1) * partitions).boxed().toList();
      requests.add(Requests.produce(topic, written, batches::get));
    }
    try (var load = new Load(Math.min(connections, stage.options().loadThreads()))) {
      for (int i = 0; i < connections; i++) {
        Collections.rotate(requests, Math.ceilDiv(turns, connections));
        load.connect(stage, requests, underWay, Responses.producedTo(topic, partitions));
      }
      Load.Measured shown = load.measure(stage);
      Map<String, Double> figures = figures(shown, records, (int) (bytes / turns));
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

  /// @param records in a batch
  /// @param batchesBytes the size of a request's batches
  static Map<String, Double> figures(Load.Measured shown, int records, int batchesBytes) {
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
