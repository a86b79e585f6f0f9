package barnabas.bench.load;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// An open-loop load: Kafka's Java producer with default settings, fed at a fixed rate regardless
/// of responses. Each record has its scheduled send time, and then random bytes. Latency is
/// measured from that time, so it includes any delay in sending.
public final class SteadyProducer implements AutoCloseable {
  public static final int RECORD_BYTES = 1 << 10;

  /// A rate at which each record is due as soon as the producer has accepted the previous one.
  public static final int UNTHROTTLED = Integer.MAX_VALUE;

  private final KafkaProducer<byte[], byte[]> producer;
  private final String topic;
  private final int keys;
  private final int recordBytes;
  private final long intervalNanos;
  private final Thread thread;
  private Latencies latencies = new Latencies();
  private @Nullable Exception failure;
  private final long beganNanos = System.nanoTime();
  private volatile boolean ends;
  private volatile long endNanos;
  private long sent;
  private ObjLongConsumer<RecordMetadata> watcher = (place, due) -> {};

  public SteadyProducer(String bootstrapServers, String topic, int recordsPerSecond) {
    this(bootstrapServers, topic, recordsPerSecond, 0);
  }

  /// @param keys how many different keys the records have; 0 for records without keys
  public SteadyProducer(String bootstrapServers, String topic, int recordsPerSecond, int keys) {
    this(Map.of("bootstrap.servers", bootstrapServers), topic, recordsPerSecond, keys);
  }

  /// The same with other settings than the defaults.
  public SteadyProducer(
      Map<String, Object> settings, String topic, int recordsPerSecond, int keys) {
    this(settings, topic, recordsPerSecond, keys, RECORD_BYTES);
  }

  private SteadyProducer(
      Map<String, Object> settings, String topic, int recordsPerSecond, int keys, int recordBytes) {
    this.recordBytes = recordBytes;
    this.keys = keys;
    this.producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    this.topic = topic;
    this.intervalNanos = 1_000_000_000 / recordsPerSecond;
    this.thread = Thread.ofPlatform().name("steady producer").start(this::send);
  }

  /// A producer of 1 MB/s with `linger.ms=0`, because the default of 5 ms would hide the disk.
  public static SteadyProducer ofOneMegabyte(
      String bootstrapServers, String topic, int recordsPerSecond, int keys) {
    return new SteadyProducer(
        Map.of("bootstrap.servers", bootstrapServers, "linger.ms", "0"),
        topic,
        recordsPerSecond,
        keys,
        1_000 * RECORD_BYTES / recordsPerSecond);
  }

  /// When a record was due, by the monotonic clock.
  public static long dueNanos(byte[] value) {
    return ByteBuffer.wrap(value).getLong();
  }

  private void send() {
    for (long next = beganNanos;
        !ends || next - endNanos < 0;
        next = intervalNanos == 0 ? System.nanoTime() : next + intervalNanos) {
      long due = next;
      for (long early = due - System.nanoTime(); early > 0; early = due - System.nanoTime()) {
        LockSupport.parkNanos(early);
      }
      byte[] value = new byte[recordBytes];
      ThreadLocalRandom.current().nextBytes(value);
      ByteBuffer.wrap(value).putLong(due);
      byte[] key = keys == 0 ? null : ByteBuffer.allocate(Long.BYTES).putLong(sent % keys).array();
      var _ =
          producer.send(
              new ProducerRecord<>(topic, key, value),
              (place, failed) -> acknowledged(place, due, failed));
      sent++;
    }
  }

  /// From now on, reports each acknowledged record and the time at which it was due.
  public synchronized void watch(ObjLongConsumer<RecordMetadata> wanted) {
    watcher = wanted;
  }

  private synchronized void acknowledged(
      RecordMetadata place, long due, @Nullable Exception failed) {
    if (failed == null) {
      latencies.add(System.nanoTime() - due);
      watcher.accept(place, due);
    } else {
      failure = failed;
    }
  }

  /// From the time at which a record was due until it was acknowledged, since the last call.
  public synchronized Latencies takeAcknowledged() {
    Latencies taken = latencies;
    latencies = new Latencies();
    return taken;
  }

  /// Sends the records that are due, late or not, and waits until all is acknowledged.
  ///
  /// @return the total number of records
  /// @throws IllegalStateException if one was refused
  public long finish() throws InterruptedException {
    end(System.nanoTime());
    thread.join();
    producer.flush();
    requireNoFailure();
    return sent;
  }

  /// @throws IllegalStateException if a record was refused
  public synchronized void requireNoFailure() {
    if (failure != null) {
      throw new IllegalStateException(failure);
    }
  }

  private void end(long nanos) {
    endNanos = nanos;
    ends = true;
  }

  @Override
  public void close() {
    end(beganNanos);
    try (producer) {
      // The thread may be about to send one more record.
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
