package barnabas.bench.load;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Kafka's Java consumer with default settings, which reads a [SteadyProducer]'s records on its own
/// thread and measures their latency. Owned by its creator.
public final class Reader implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(100);

  /// The first writes to 10,000 partitions with three replicas take minutes on two slow cores.
  private static final double WAIT_SECONDS_MAX = 600;

  private static final long POLL_NANOS = 1_000_000;

  private final AtomicLong received = new AtomicLong();
  private Latencies latencies = new Latencies();
  private final Thread thread;
  private volatile boolean measuring;
  private volatile long fromNanos;
  private volatile boolean finished;

  public Reader(String bootstrapServers, String topic, String group) {
    this(bootstrapServers, topic, group, "earliest");
  }

  /// @param start the value of `auto.offset.reset`
  public Reader(String bootstrapServers, String topic, String group, String start) {
    Map<String, Object> configs =
        Map.of(
            "bootstrap.servers", bootstrapServers,
            "group.id", group,
            "auto.offset.reset", start);
    thread = Thread.ofPlatform().name(group).start(() -> read(configs, topic));
  }

  private void read(Map<String, Object> configs, String topic) {
    try (var consumer =
        new KafkaConsumer<>(configs, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of(topic));
      while (!finished) {
        var records = consumer.poll(POLL);
        long now = System.nanoTime();
        for (ConsumerRecord<byte[], byte[]> record : records) {
          long due = SteadyProducer.dueNanos(record.value());
          if (measuring && due - fromNanos >= 0) {
            took(now - due);
          }
        }
        received.addAndGet(records.count());
      }
    }
  }

  /// The number of records that have arrived.
  public long records() {
    return received.get();
  }

  /// Waits until this many records have arrived in total.
  public void await(long records) throws IOException {
    long began = System.nanoTime();
    while (received.get() < records) {
      if (System.nanoTime() - began > WAIT_SECONDS_MAX * 1e9 || !thread.isAlive()) {
        throw new IOException(
            "%s got %,d records of %,d".formatted(thread.getName(), received.get(), records));
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /// Counts records that are due from now on.
  public void beginMeasuring() {
    fromNanos = System.nanoTime();
    measuring = true;
  }

  private synchronized void took(long nanos) {
    latencies.add(nanos);
  }

  /// From the time at which a record was due until it was read, since the last call.
  public synchronized Latencies takeLatencies() {
    Latencies taken = latencies;
    latencies = new Latencies();
    return taken;
  }

  @Override
  public void close() {
    finished = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
