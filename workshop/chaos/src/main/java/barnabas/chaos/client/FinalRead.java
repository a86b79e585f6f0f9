package barnabas.chaos.client;

import static java.util.Objects.requireNonNull;

import barnabas.chaos.client.TransactionHistory.Content;
import barnabas.chaos.process.Pause;
import barnabas.chaos.process.ScenarioContext;
import barnabas.sim.check.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/// Reads the final state of the transactional topics after their producers have stopped. Owned by
/// the running test scenario.
public record FinalRead(ScenarioContext context, Admin admin) {
  private static final String OFFSETS = "__consumer_offsets";
  private static final Duration POLL = Duration.ofMillis(50);
  private static final long READ_TIMEOUT_NANOS = 120_000_000_000L;

  /// A transaction that is open so long after its timeout hangs.
  private static final long HANGING_NANOS =
      (TransactionalWorkload.TIMEOUT_MS + 30_000) * 1_000_000L;

  private static final Set<TransactionState> ENDED =
      Set.of(
          TransactionState.EMPTY,
          TransactionState.COMPLETE_ABORT,
          TransactionState.COMPLETE_COMMIT);

  /// Gives open transactions their time to end, and reads with read_committed from the beginning.
  public Map<TopicPartition, Content> of(List<ScenarioContext.Topic> topics)
      throws InterruptedException {
    List<TopicPartition> partitions = new ArrayList<>();
    topics.forEach(topic -> partitions.addAll(CommittedReader.partitions(topic)));
    Map<TopicPartition, Content> contents = awaitStable(partitions);
    Map<String, String> settings = CommittedReader.settings(context);
    settings.put("fetch.max.wait.ms", "" + POLL.toMillis());
    try (KafkaConsumer<String, byte[]> consumer = CommittedReader.consumer(settings, "final")) {
      consumer.assign(partitions);
      Map<TopicPartition, Long> ends = ends(partitions, IsolationLevel.READ_COMMITTED);
      pollUpTo(
          consumer,
          ends,
          READ_TIMEOUT_NANOS,
          record -> {
            var partition = new TopicPartition(record.topic(), record.partition());
            requireNonNull(contents.get(partition)).keys().put(record.offset(), record.key());
          });
    }
    return contents;
  }

  /// Polls until the consumer has reached these offsets.
  static <K, V> void pollUpTo(
      KafkaConsumer<K, V> consumer,
      Map<TopicPartition, Long> ends,
      long timeoutNanos,
      Consumer<ConsumerRecord<K, V>> reader) {
    long deadline = System.nanoTime() + timeoutNanos;
    while (ends.entrySet().stream().anyMatch(e -> consumer.position(e.getKey()) < e.getValue())) {
      if (System.nanoTime() > deadline) {
        throw new Violation("a recovered broker serves requests", "can't read up to " + ends);
      }
      consumer.poll(POLL).forEach(reader);
    }
  }

  /// Checks for open transactions that consumers cannot see: at the coordinator, and in the offsets
  /// topic.
  public void requireAllEnded() throws InterruptedException {
    long deadline = System.nanoTime() + HANGING_NANOS;
    for (List<TransactionListing> open = open(); !open.isEmpty(); open = open()) {
      if (System.nanoTime() > deadline) {
        throw new Violation(TransactionHistory.ENDS, "the coordinator lists " + open);
      }
      Pause.ms(POLL.toMillis());
    }
    TransactionHistory.requireStable(
        awaitStable(
            FinalStateReader.got(admin.describeTopics(List.of(OFFSETS)).allTopicNames())
                .values()
                .stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(info -> new TopicPartition(OFFSETS, info.partition()))
                .toList()));
  }

  private List<TransactionListing> open() throws InterruptedException {
    // In kafka-clients 4.4.0, the call fails if the client's cached metadata lacks a restarted
    // broker.
    try (Admin fresh = Admin.create(AdminWorkload.settings(context.bootstrap(), "final"))) {
      return FinalStateReader.got(fresh.listTransactions().all()).stream()
          .filter(listing -> !ENDED.contains(listing.state()))
          .toList();
    }
  }

  /// @return contents without records
  private Map<TopicPartition, Content> awaitStable(List<TopicPartition> partitions)
      throws InterruptedException {
    long deadline = System.nanoTime() + HANGING_NANOS;
    while (true) {
      Map<TopicPartition, Long> written = ends(partitions, IsolationLevel.READ_UNCOMMITTED);
      Map<TopicPartition, Long> stable = ends(partitions, IsolationLevel.READ_COMMITTED);
      if (written.equals(stable) || System.nanoTime() > deadline) {
        Map<TopicPartition, Content> contents = new HashMap<>();
        written.forEach(
            (at, end) ->
                contents.put(at, new Content(new TreeMap<>(), end - stable.getOrDefault(at, 0L))));
        return contents;
      }
      Pause.ms(POLL.toMillis());
    }
  }

  private Map<TopicPartition, Long> ends(List<TopicPartition> partitions, IsolationLevel level)
      throws InterruptedException {
    Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
    partitions.forEach(partition -> asked.put(partition, OffsetSpec.latest()));
    Map<TopicPartition, Long> ends = new HashMap<>();
    FinalStateReader.got(admin.listOffsets(asked, new ListOffsetsOptions(level)).all())
        .forEach((partition, found) -> ends.put(partition, found.offset()));
    return ends;
  }
}
