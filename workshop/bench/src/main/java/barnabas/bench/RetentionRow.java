package barnabas.bench;

import barnabas.bench.load.Requests;
import barnabas.bench.load.Responses;
import barnabas.bench.load.Values;
import barnabas.harness.Program;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.OffsetSpec;

/// Measures a long, full load past retention, while every tenth request writes to a topic that is
/// kept for ever. Those records must not keep the expired ones on the disk.
///
/// The retained bytes are those between the partitions' first and last offsets. They are compared
/// with the disk's use several times in the second half of the measurement.
record RetentionRow() implements Row {
  static final String EXCESS = "disk use beyond the retained bytes, %";

  private static final double VOLUME_SECONDS = 600;
  private static final double GIGABYTES = 4;
  private static final int SAMPLES = 10;

  /// The last turn writes to the topic that is kept.
  private static final ProduceRow PRODUCERS = new ProduceRow("", 8, 5, 10, 10, 15, 1015);

  private static final int KEPT_PARTITIONS = PRODUCERS.partitions();
  private static final int EXPIRING_PARTITIONS = PRODUCERS.partitionsInAll() - KEPT_PARTITIONS;

  /// Names of one length, so that the responses have one shape.
  private static final String EXPIRING = "expires";

  private static final String KEPT = "forever";

  @Override
  public String name() {
    return "full load past retention, a tenth kept for ever";
  }

  @Override
  public boolean isFresh() {
    return true;
  }

  @Override
  public List<String> freshSettings() {
    return Retention.BROKER_SETTINGS;
  }

  @Override
  public boolean isThroughput() {
    return true;
  }

  @Override
  public Map<String, Double> measure(MeasurementContext stage, String topic)
      throws IOException, InterruptedException {
    Parameters given = stage.options().parameters();
    double seconds =
        stage.options().volume() == null ? stage.seconds() : given.seconds().orElse(VOLUME_SECONDS);
    var retention = new Retention(given.bytesOr(GIGABYTES));
    stage.create(EXPIRING, EXPIRING_PARTITIONS, retention.topicConfigs(EXPIRING_PARTITIONS));
    stage.create(KEPT, KEPT_PARTITIONS, Map.of("retention.ms", "-1"));
    long overheadBytes = usedBytes(stage) - fileBytes(stage);
    try (var load = new Load();
        var sampler = Executors.newSingleThreadExecutor()) {
      int batchBytes = connect(load, stage);
      int requestBytes = batchBytes * PRODUCERS.partitions();
      load.complete(retention.bytes() / batchBytes / EXPIRING_PARTITIONS * PRODUCERS.turns());
      Future<List<Double>> excess =
          sampler.submit(() -> sample(stage, seconds, batchBytes, overheadBytes));
      try {
        Map<String, Double> figures =
            PRODUCERS.figures(load.measure(stage.meter(), 0, seconds, stage.turns()), requestBytes);
        figures.put(EXCESS, Results.median(excess.get()));
        figures.put("highest " + EXCESS, excess.get().getLast());
        return figures;
      } finally {
        excess.cancel(true);
      }
    } catch (ExecutionException failed) {
      throw new IOException(failed.getCause());
    }
  }

  /// @return the size of a batch
  private static int connect(Load load, MeasurementContext stage)
      throws IOException, InterruptedException {
    Values values = PRODUCERS.values();
    var batches =
        values.batches(
            PRODUCERS.partitionsInAll(), PRODUCERS.records(), stage.options().downloads());
    var requests = new ArrayList<ByteBuffer>();
    for (int first = 0; first < EXPIRING_PARTITIONS; first += KEPT_PARTITIONS) {
      requests.add(Requests.produce(EXPIRING, partitionsFrom(first), batches::get));
    }
    requests.add(Requests.produce(KEPT, partitionsFrom(0), batches.reversed()::get));
    for (int i = 0; i < PRODUCERS.connections(); i++) {
      Collections.rotate(requests, 1);
      load.connect(
          stage, requests, PRODUCERS.underWay(), Responses.producedTo(KEPT, KEPT_PARTITIONS));
    }
    return batches.getFirst().sizeInBytes();
  }

  private static List<Integer> partitionsFrom(int first) {
    return IntStream.range(first, first + PRODUCERS.partitions()).boxed().toList();
  }

  /// @param overheadBytes what the empty file system uses
  /// @return the percentages, sorted
  private static List<Double> sample(
      MeasurementContext stage, double seconds, int batchBytes, long overheadBytes)
      throws IOException, InterruptedException {
    long began = System.nanoTime();
    var percents = new ArrayList<Double>();
    for (int i = 0; i < SAMPLES; i++) {
      double dueSeconds = seconds / 2 * (SAMPLES + i) / SAMPLES;
      MeasurementContext.pause(dueSeconds - (System.nanoTime() - began) / 1e9);
      long records =
          records(stage, KEPT, KEPT_PARTITIONS) + records(stage, EXPIRING, EXPIRING_PARTITIONS);
      double retainedBytes = (double) records * batchBytes / PRODUCERS.records();
      percents.add(((usedBytes(stage) - overheadBytes) / retainedBytes - 1) * 100);
    }
    return percents.stream().sorted().toList();
  }

  private static long records(MeasurementContext stage, String topic, int partitions)
      throws IOException, InterruptedException {
    long starts = LongStream.of(stage.offsets(topic, partitions, OffsetSpec.earliest())).sum();
    return LongStream.of(stage.offsets(topic, partitions, OffsetSpec.latest())).sum() - starts;
  }

  /// On a volume, this includes deleted files that are still open. The local disk has other users.
  private static long usedBytes(MeasurementContext stage) throws IOException, InterruptedException {
    FileStore store = Files.getFileStore(stage.dataFolder());
    return stage.options().volume() == null
        ? fileBytes(stage)
        : store.getTotalSpace() - store.getUnallocatedSpace();
  }

  private static long fileBytes(MeasurementContext stage) throws IOException, InterruptedException {
    String kibibytes =
        Program.output(
            "find", stage.dataFolder().toString(), "-ignore_readdir_race", "-printf", "%k\n");
    return kibibytes.lines().mapToLong(Long::parseLong).sum() << 10;
  }
}
