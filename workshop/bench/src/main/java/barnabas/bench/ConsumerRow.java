package barnabas.bench;

import barnabas.bench.load.LeanConsumer;
import barnabas.bench.load.LeanProducer;
import barnabas.harness.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/// Measures a consumer that reads six partitions in order, at some distance from their ends. Only
/// the first reader of a backlog is measured: it brings the records into memory for the next.
record ConsumerRow(Position position) implements Row {
  private static final int PARTITIONS = 6;
  private static final int PRODUCER_CONNECTIONS = 4;
  private static final int BATCH_RECORDS = 15;
  private static final int VALUE_BYTES = 1015;

  private static final double LAG_SECONDS = 60;
  private static final double LAG_BYTES_PER_SECOND = 100e6;
  private static final long EVICTED_BYTES = 10_000_000_000L;

  /// A trial, a warm-up round or a volume has a backlog that is this many times smaller.
  private static final int TRIAL_DIVISOR = 10;

  /// Where the consumer reads.
  enum Position {
    TAIL,
    BEHIND,
    DISK
  }

  @Override
  public String name() {
    return switch (position) {
      case TAIL -> "consumer at the tail of an unthrottled producer";
      case BEHIND -> "consumer a minute behind a producer of 100 MB/s";
      case DISK -> "consumer of 10 GB that are not in memory";
    };
  }

  @Override
  public boolean isThroughput() {
    return true;
  }

  @Override
  public Map<String, Double> measure(MeasurementContext stage, String topic)
      throws IOException, InterruptedException {
    int divisor = stage.timing().isSustained() ? 1 : TRIAL_DIVISOR;
    return switch (position) {
      case TAIL -> atTail(stage, topic);
      case BEHIND -> behind(stage, topic, LAG_SECONDS / divisor);
      case DISK -> fromDisk(stage, topic, EVICTED_BYTES / divisor);
    };
  }

  /// The CPU time includes the writes.
  private static Map<String, Double> atTail(MeasurementContext stage, String topic)
      throws IOException, InterruptedException {
    stage.createFilled(topic, PARTITIONS);
    try (var producer = producer(stage, topic, Double.POSITIVE_INFINITY);
        var consumer = new LeanConsumer(List.of(stage.address()), topic, awaitTail(producer))) {
      MeasurementContext.pause(stage.warmSeconds());
      Meter.Reading before = stage.meter().begin();
      long readBefore = consumer.bytes();
      long writtenBefore = producer.bytes();
      MeasurementContext.pause(stage.seconds());
      long read = consumer.bytes() - readBefore;
      long written = producer.bytes() - writtenBefore;
      return figures(stage.meter().end(before), read, written);
    }
  }

  private static Map<String, Double> behind(MeasurementContext stage, String topic, double seconds)
      throws IOException, InterruptedException {
    stage.create(topic, PARTITIONS, Map.of());
    try (var producer = producer(stage, topic, LAG_BYTES_PER_SECOND)) {
      MeasurementContext.pause(seconds);
      long[] ends = producer.endOffsets();
      Meter.Reading before = stage.meter().begin();
      long backlog = producer.bytes();
      try (var consumer = new LeanConsumer(List.of(stage.address()), topic, new long[PARTITIONS])) {
        consumer.await(ends);
        long read = consumer.bytes();
        long written = producer.bytes() - backlog;
        Map<String, Double> figures = figures(stage.meter().end(before), read, written);
        figures.put("GB behind", backlog / 1e9);
        return figures;
      }
    }
  }

  private static Map<String, Double> fromDisk(MeasurementContext stage, String topic, long bytes)
      throws IOException, InterruptedException {
    stage.create(topic, PARTITIONS, Map.of());
    Retention.fill(stage.address(), topic, 0, PARTITIONS, bytes);
    long[] ends;
    try (var producer = producer(stage, topic, LAG_BYTES_PER_SECOND)) {
      ends = awaitTail(producer);
    }
    MeasurementContext.settle();
    evict(stage.dataFolder());
    Meter.Reading before = stage.meter().begin();
    try (var consumer = new LeanConsumer(List.of(stage.address()), topic, new long[PARTITIONS])) {
      consumer.await(ends);
      return figures(stage.meter().end(before), consumer.bytes(), 0);
    }
  }

  /// Waits until each partition has acknowledged a batch of this producer.
  ///
  /// @return the end offsets, by partition
  static long[] awaitTail(LeanProducer producer) throws IOException, InterruptedException {
    Cluster.await(
        "acknowledgements", () -> LongStream.of(producer.endOffsets()).allMatch(end -> end > 0));
    return producer.endOffsets();
  }

  private static LeanProducer producer(
      MeasurementContext stage, String topic, double bytesPerSecond) {
    return new LeanProducer(
        List.of(stage.address()),
        topic,
        new LeanProducer.Shape(
            PARTITIONS, PRODUCER_CONNECTIONS, BATCH_RECORDS, VALUE_BYTES, bytesPerSecond));
  }

  /// Drops the broker's files from the page cache, except for small ones, which would take long.
  /// The rest of the machine's cache stays.
  static void evict(Path data) throws IOException, InterruptedException {
    // With these options, GNU dd only calls posix_fadvise(DONTNEED) for the whole file.
    String evict =
        "-ignore_readdir_race -type f -size +256k -exec dd if={} iflag=nocache count=0 ;";
    Program.output(
        Program.with(List.of("find", data.toString()), evict.split(" ", -1))
            .toArray(String[]::new));
  }

  private static Map<String, Double> figures(Meter.Usage usage, long readBytes, long writtenBytes) {
    var figures = new LinkedHashMap<String, Double>();
    figures.put(MB_PER_SECOND, readBytes / 1e6 / usage.seconds());
    figures.put(CPU_PER_GB, usage.cpuSeconds() / (readBytes / 1e9));
    if (writtenBytes > 0) {
      figures.put("MB/s of the producer", writtenBytes / 1e6 / usage.seconds());
    }
    usage.addReadFigures(figures, readBytes);
    return figures;
  }
}
