package barnabas.sim.queue;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A share group of a scenario, with its first configs. Later changes keep what these promise.
///
/// @param backoffMs the delay before each retry; the last one repeats
/// @param copies whether dead letters have their records' keys and values
/// @param copiedBytesMax a larger value may not fit into a segment, so its letter may have no copy
/// @param workers the settings of its members
public record Queue(
    String topic,
    int lockMs,
    int attempts,
    List<Integer> backoffMs,
    boolean ordersKeys,
    boolean readsCommitted,
    boolean hasDeadLetters,
    boolean copies,
    int copiedBytesMax,
    SortedMap<String, String> workers) {
  /// The name of the first consumer group of other scenarios, so that faults find its coordinator
  /// and its members.
  public static final String GROUP = "g0";

  public static final String DEAD_LETTER_PREFIX = "dlq.";
  public static final String ATTEMPTS_KEY = "share.delivery.count.limit";

  public String group() {
    return workers.getOrDefault("group.id", GROUP);
  }

  public String deadLetterTopic() {
    return DEAD_LETTER_PREFIX + group();
  }

  /// Whether a request is this queue's. All are, if its workers' settings name no group.
  boolean owns(@Nullable String groupId) {
    return !workers.containsKey("group.id") || group().equals(groupId);
  }

  public SortedMap<String, String> configs() {
    SortedMap<String, String> configs = new TreeMap<>();
    configs.put("share.auto.offset.reset", "earliest");
    configs.put("share.record.lock.duration.ms", "" + lockMs);
    configs.put(ATTEMPTS_KEY, "" + attempts);
    configs.put("share.key.ordering.enable", "" + ordersKeys);
    configs.put("share.isolation.level", readsCommitted ? "read_committed" : "read_uncommitted");
    if (!backoffMs.isEmpty()) {
      configs.put(
          "share.retry.backoff",
          backoffMs.stream().map(ms -> ms + "ms").collect(Collectors.joining(",")));
    }
    if (hasDeadLetters) {
      configs.put("errors.deadletterqueue.topic.name", deadLetterTopic());
      configs.put("errors.deadletterqueue.copy.record.enable", "" + copies);
    }
    return configs;
  }

  long lockNanos() {
    return lockMs * 1_000_000L;
  }

  /// The delay after this many failed deliveries.
  long backoffNanos(int deliveries) {
    return backoffMs.isEmpty()
        ? 0
        : backoffMs.get(Math.min(deliveries, backoffMs.size()) - 1) * 1_000_000L;
  }
}
