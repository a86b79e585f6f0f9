package barnabas.compat.java;

import barnabas.compat.harness.Scenarios;
import barnabas.compat.harness.ThreeNodes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.IntegerDeserializer;

/// An application of [ActivityTest]: a group's one member, on a thread of its own. It fails unless
/// it gets each user's records once and in order.
final class ActivityReader implements AutoCloseable, ConsumerRebalanceListener {
  private static final Duration POLL = Duration.ofMillis(100);
  private static final long SLOW_POLL_NANOS = 500_000_000;

  private final String group;
  private final KafkaConsumer<Integer, byte[]> consumer;
  private final int[] nextOfUser = new int[ActivityWriter.USERS];
  private final AtomicLong position = new AtomicLong();
  private final AtomicInteger revocations = new AtomicInteger();
  private final AtomicReference<Runnable> reset = new AtomicReference<>();
  private final CompletableFuture<Void> reading;
  private volatile boolean slow;
  private volatile boolean ends;

  ActivityReader(ThreeNodes nodes, String group, String protocol) {
    this.group = group;
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            nodes.bootstrap(),
            "group.id",
            group,
            "group.protocol",
            protocol,
            "auto.offset.reset",
            "earliest",
            "auto.commit.interval.ms",
            "500");
    consumer =
        new KafkaConsumer<>(settings, new IntegerDeserializer(), new ByteArrayDeserializer());
    reading = CompletableFuture.runAsync(this::read, Thread.ofPlatform().name(group)::start);
  }

  void slow(boolean wanted) {
    slow = wanted;
  }

  /// Goes back to a time before its next poll.
  ///
  /// @param older how many records lie before that time
  void resetTo(long timeMs, int older) {
    reset.set(
        () -> {
          var times = new HashMap<TopicPartition, Long>();
          consumer.assignment().forEach(partition -> times.put(partition, timeMs));
          consumer.offsetsForTimes(times).forEach((at, found) -> consumer.seek(at, found.offset()));
          Arrays.fill(nextOfUser, older / ActivityWriter.USERS);
          position.set(older);
          reset.set(null);
        });
  }

  /// How many records of the topic it has behind it.
  long position() {
    return position.get();
  }

  int revocations() {
    return revocations.get();
  }

  void await(long records) {
    Scenarios.await(
        group + " to read " + records,
        Scenarios.RECOVERY_S,
        () -> reading.isDone() || (reset.get() == null && position() >= records));
    if (reading.isDone()) {
      reading.join();
    }
  }

  private void read() {
    try {
      consumer.subscribe(List.of(ActivityWriter.TOPIC), this);
      while (!ends) {
        Optional.ofNullable(reset.get()).ifPresent(Runnable::run);
        consumer.poll(POLL).forEach(this::take);
        LockSupport.parkNanos(slow ? SLOW_POLL_NANOS : 0);
      }
    } finally {
      consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
  }

  private void take(ConsumerRecord<Integer, byte[]> record) {
    int number = ByteBuffer.wrap(record.value()).getInt();
    int due = nextOfUser[record.key()]++;
    if (number != due) {
      throw new AssertionError(
          "%s gets %d in place of %d: %s".formatted(group, number, due, record));
    }
    position.incrementAndGet();
  }

  @Override
  public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}

  @Override
  public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
    revocations.addAndGet(partitions.size());
  }

  /// Its group.
  @Override
  public String toString() {
    return group;
  }

  @Override
  public void close() {
    ends = true;
    reading.join();
  }
}
