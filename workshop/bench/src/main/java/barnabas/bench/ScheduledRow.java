package barnabas.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.bench.load.Latencies;
import barnabas.bench.load.Workers;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Measures a queue with scheduled records, which Apache Kafka does not have: the heap of records
/// that are due at random times of the next day, and how late those arrive that are scattered among
/// them and due during the measurement.
///
/// @param keys the number of keys whose order the queue keeps; 0 for no order
/// @param isCompressed whether the producer writes batches of 1 MB with zstd; else it has its
///   defaults
record ScheduledRow(int waiting, int keys, boolean isCompressed) implements Row {
  static final String HEAP = "heap of the waiting records, MiB";
  static final String LATE = "p99 ms after the due time";

  private static final String HEADER = "barnabas-deliver-at";
  private static final int WORKERS = 10;
  private static final int TASK_BYTES = 100;
  private static final int DUE_PER_SECOND = 1_000;
  private static final int WRITTEN_PER_MS_MIN = 50;
  private static final long HOUR_MS = 3_600_000;

  @Override
  public String name() {
    return String.format(Locale.ROOT, "queue, %,d scheduled records", waiting)
        + (keys == 0 ? "" : String.format(Locale.ROOT, " in the order of %,d keys", keys))
        + (isCompressed ? " in compressed batches of 1 MB" : "");
  }

  @Override
  public boolean isFresh() {
    return true;
  }

  @Override
  public boolean runsOnKafka() {
    return false;
  }

  @Override
  public Map<String, Double> measure(MeasurementContext stage, String topic)
      throws IOException, InterruptedException {
    stage.createEmpty(topic, 1, Map.of());
    var random = new SplittableRandom(42);
    Map<String, String> configs = Map.of("share.key.ordering.enable", String.valueOf(keys > 0));
    try (var group = new Workers(stage.bootstrapServers(), topic, WORKERS, Map.of(), configs);
        var producer =
            new KafkaProducer<>(
                settings(stage), new ByteArraySerializer(), new ByteArraySerializer())) {
      var _ = send(producer, topic, -1, 0);
      group.await(1);
      double heapBefore = stage.broker().liveHeapMiB();
      long began = System.nanoTime();
      long spanMs = (long) ((stage.warmSeconds() + stage.seconds()) * 1_000);
      long firstDueMs = System.currentTimeMillis() + 5_000 + waiting / WRITTEN_PER_MS_MIN;
      int due = 0;
      for (int i = 0; i < waiting; i++) {
        boolean isSoon = random.nextInt(waiting) < spanMs * DUE_PER_SECOND / 1_000;
        due += isSoon ? 1 : 0;
        long dueMs =
            firstDueMs
                + (isSoon ? random.nextLong(spanMs) : random.nextLong(HOUR_MS, 24 * HOUR_MS));
        var _ = send(producer, topic, keys == 0 || isSoon ? -1 : i % keys, dueMs);
      }
      // This record is delivered only after the queue has read all others.
      Future<RecordMetadata> last = send(producer, topic, -1, 0);
      group.await(2);
      producer.flush();
      if (last.resultNow().offset() != waiting + 1L) {
        throw new IOException("not all records were written");
      }

      var figures = new LinkedHashMap<String, Double>();
      figures.put("seconds to write and read them", (System.nanoTime() - began) / 1e9);
      figures.put(HEAP, stage.broker().liveHeapMiB() - heapBefore);
      if (System.currentTimeMillis() >= firstDueMs) {
        throw new IOException("the records were not all written before the first was due");
      }
      group.beginMeasuring(ScheduledRow::lateNanos);
      group.await(2L + due);
      Latencies late = group.endMeasuring();
      if (late.micros(0) < 0) {
        throw new IOException("a record was delivered before its time");
      }
      figures.put("p50 ms after the due time", late.micros(0.5) / 1e3);
      figures.put(LATE, late.micros(0.99) / 1e3);
      return figures;
    }
  }

  private Map<String, Object> settings(MeasurementContext stage) {
    var settings = new HashMap<String, Object>();
    settings.put("bootstrap.servers", stage.bootstrapServers());
    if (isCompressed) {
      settings.putAll(
          Map.of("compression.type", "zstd", "batch.size", "1000000", "linger.ms", "100"));
    }
    return settings;
  }

  private static long lateNanos(ConsumerRecord<byte[], byte[]> record) {
    long dueMs = Long.parseLong(new String(record.headers().lastHeader(HEADER).value(), UTF_8));
    return TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis() - dueMs);
  }

  /// @param key negative for none
  private static Future<RecordMetadata> send(
      KafkaProducer<byte[], byte[]> producer, String topic, int key, long dueMs) {
    var record =
        new ProducerRecord<>(
            topic, key < 0 ? null : String.valueOf(key).getBytes(UTF_8), new byte[TASK_BYTES]);
    record.headers().add(HEADER, String.valueOf(dueMs).getBytes(UTF_8));
    return producer.send(record);
  }
}
