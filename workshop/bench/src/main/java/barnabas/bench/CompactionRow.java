package barnabas.bench;

import barnabas.bench.load.Requests;
import barnabas.bench.load.Responses;
import barnabas.bench.load.SteadyProducer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Measures the compaction of a log in which most values are obsolete, and its effect on a
/// concurrent producer.
///
/// The log is written first, and then switched to compaction. Brokers look for work only
/// periodically, so timing starts when the broker begins to read the log. It stops when most of the
/// log is gone.
final class CompactionRow implements Row {
  static final String P99_BESIDE = "p99 ms of a concurrent producer";

  private static final int KEYS = 90_000;
  private static final int KEYS_EACH = 900;
  private static final int VALUE_BYTES = 1_000;
  private static final int TIMES_WRITTEN = 11;
  private static final int SEGMENT_BYTES = 64 << 20;

  /// One value per key remains, plus the active segment.
  private static final double SHARE_LEFT = 0.25;

  private static final int PRODUCED_PER_SECOND = 1_000;
  private static final int POLL_MS = 50;

  /// More than the producer beside it sends.
  private static final long READ_BYTES_MIN = 2 << 20;

  private static final double SECONDS_MAX = 300;

  @Override
  public String name() {
    return "compaction of 1 GB, 11 values per key";
  }

  @Override
  public Map<String, Double> measure(MeasurementContext stage, String topic)
      throws IOException, InterruptedException {
    String beside = topic + "-beside";
    stage.create(beside, 1, Map.of());
    createFilled(stage, topic, KEYS);
    MeasurementContext.settle();
    try (var producer = new SteadyProducer(stage.bootstrapServers(), beside, PRODUCED_PER_SECOND)) {
      MeasurementContext.pause(stage.warmSeconds());
      producer.takeAcknowledged();
      MeasurementContext.pause(stage.seconds());
      double quietMicros = producer.takeAcknowledged().micros(0.99);
      long before = stage.sizeBytes(topic);
      start(stage, topic);
      producer.takeAcknowledged();
      Meter.Reading reading = stage.meter().begin();
      long began = System.nanoTime();
      long left = awaitCleaned(stage, topic, before);
      double seconds = (System.nanoTime() - began) / 1e9;
      double cpuSeconds = stage.meter().end(reading).cpuSeconds();
      double besideMicros = producer.takeAcknowledged().micros(0.99);
      producer.finish();
      var figures = new LinkedHashMap<String, Double>();
      figures.put(MB_PER_SECOND, (before - left) / 1e6 / seconds);
      figures.put(CPU_PER_GB, cpuSeconds / ((before - left) / 1e9));
      figures.put(P99_BESIDE, besideMicros / 1e3);
      figures.put("p99 ms of that producer before", quietMicros / 1e3);
      return figures;
    }
  }

  static void createFilled(MeasurementContext stage, String topic, int keys) throws IOException {
    stage.create(topic, 1, Map.of("segment.bytes", SEGMENT_BYTES + ""));
    var requests = new ArrayList<ByteBuffer>();
    for (int i = 0; i < keys / KEYS_EACH; i++) {
      var batch = Requests.keyedBatch(i * KEYS_EACH, KEYS_EACH, VALUE_BYTES);
      requests.add(Requests.produce(topic, 0, 1, batch));
    }
    for (int i = 0; i < TIMES_WRITTEN; i++) {
      for (ByteBuffer request : requests) {
        stage.once(request, Responses::produced);
      }
    }
  }

  /// Turns compaction on, and waits until the broker reads the log.
  static void start(MeasurementContext stage, String topic)
      throws IOException, InterruptedException {
    stage.once(Requests.configure(topic, "cleanup.policy", "compact"), Responses::altered);
    long last = stage.broker().readBytes();
    long end = System.nanoTime() + (long) (SECONDS_MAX * 1e9);
    while (true) {
      pause(end);
      long read = stage.broker().readBytes();
      if (read - last >= READ_BYTES_MIN) {
        return;
      }
      last = read;
    }
  }

  /// @return the remaining bytes
  static long awaitCleaned(MeasurementContext stage, String topic, long bytesBefore)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + (long) (SECONDS_MAX * 1e9);
    long size = stage.sizeBytes(topic);
    while (size > bytesBefore * SHARE_LEFT) {
      pause(end);
      size = stage.sizeBytes(topic);
    }
    return size;
  }

  private static void pause(long endNanos) throws IOException, InterruptedException {
    if (System.nanoTime() > endNanos) {
      throw new IOException("not compacted within " + SECONDS_MAX + " s");
    }
    TimeUnit.MILLISECONDS.sleep(POLL_MS);
  }
}
