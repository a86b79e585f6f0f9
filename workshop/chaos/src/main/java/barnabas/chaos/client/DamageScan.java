package barnabas.chaos.client;

import barnabas.client.TopicPartition;
import barnabas.sim.check.Violation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;

/// The result of reading a corrupt partition: the readable records, and the offsets at which the
/// broker rejects a fetch.
///
/// @param values by offset
public record DamageScan(SortedMap<Long, Long> values, SortedSet<Long> refused) {
  private static final Duration POLL = Duration.ofMillis(100);
  private static final long TIMEOUT_NANOS = 60_000_000_000L;

  /// The Java consumer's message for CORRUPT_MESSAGE in a response. It has another message for a
  /// batch that it finds corrupt itself, which the broker must never send.
  private static final String REFUSED = "Encountered corrupt message when fetching offset";

  public static DamageScan of(
      String bootstrap, TopicPartition place, long start, long end, SplittableRandom random) {
    DamageScan snapshot = new DamageScan(new TreeMap<>(), new TreeSet<>());
    Map<String, Object> settings = JavaReader.settings(bootstrap, "survey", random);
    settings.put("auto.offset.reset", "none");
    settings.put("fetch.min.bytes", 1);
    var partition = new org.apache.kafka.common.TopicPartition(place.topic(), place.partition());
    try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(settings)) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, start);
      snapshot.read(consumer, partition, end);
    }
    return snapshot;
  }

  private void read(
      KafkaConsumer<byte[], byte[]> consumer,
      org.apache.kafka.common.TopicPartition partition,
      long end) {
    long deadline = System.nanoTime() + TIMEOUT_NANOS;
    for (long next; (next = consumer.position(partition)) < end; ) {
      if (System.nanoTime() > deadline) {
        throw new Violation(
            "intact records stay readable", partition + " returns no record at offset " + next);
      }
      try {
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
          values.put(record.offset(), JavaReader.id(record));
        }
      } catch (KafkaException refusal) {
        if (!String.valueOf(refusal.getMessage()).startsWith(REFUSED)) {
          throw new Violation("corrupt data is never served", partition + ": " + refusal);
        }
        refused.add(next);
        consumer.seek(partition, next + 1);
      }
    }
  }
}
