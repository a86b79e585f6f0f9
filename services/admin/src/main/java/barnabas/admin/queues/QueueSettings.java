package barnabas.admin.queues;

import static java.util.Objects.requireNonNullElse;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.text.Counts;
import barnabas.admin.text.Durations;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ConfigAdmin;
import barnabas.wire.ErrorCode;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The configs of a share group that decide what happens to a record.
///
/// @param backoff the delays before retries, such as `1s,10s,5m`; empty for none
public record QueueSettings(
    int attempts,
    String backoff,
    long lockMs,
    boolean orderedByKey,
    @Nullable String deadLetterTopic) {
  public static final String ATTEMPTS = "share.delivery.count.limit";
  public static final String BACKOFF = "share.retry.backoff";
  public static final String LOCK = "share.record.lock.duration.ms";
  public static final String ORDERED = "share.key.ordering.enable";
  public static final String DEAD_LETTERS = "errors.deadletterqueue.topic.name";

  public static QueueSettings of(BlockingAdmin admin, String group) {
    Map<String, String> values = new HashMap<>();
    admin
        .configs(ConfigAdmin.Resource.group(group))
        .forEach(each -> values.put(each.name(), requireNonNullElse(each.value(), "")));
    String deadLetters = values.getOrDefault(DEAD_LETTERS, "");
    return new QueueSettings(
        Integer.parseInt(values.getOrDefault(ATTEMPTS, "0")),
        values.getOrDefault(BACKOFF, ""),
        Long.parseLong(values.getOrDefault(LOCK, "0")),
        Boolean.parseBoolean(values.get(ORDERED)),
        deadLetters.isEmpty() ? null : deadLetters);
  }

  /// Null without DESCRIBE_CONFIGS on the group.
  public static @Nullable QueueSettings ifAllowed(BlockingAdmin admin, String group) {
    try {
      return of(admin, group);
    } catch (ToolFailure e) {
      if (e.code() != ErrorCode.GROUP_AUTHORIZATION_FAILED) {
        throw e;
      }
      return null;
    }
  }

  /// One line.
  public String text() {
    return "%s, %s, locks of %s, %s, %s"
        .formatted(
            Counts.of(attempts, "attempt"),
            backoff.isEmpty() ? "no backoff" : "backoff " + backoff,
            Durations.format(lockMs / 1_000.0),
            orderedByKey ? "in order per key" : "in any order",
            deadLetterTopic == null ? "no dead letters" : "dead letters in " + deadLetterTopic);
  }
}
