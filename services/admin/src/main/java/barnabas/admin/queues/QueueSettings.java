package barnabas.admin.queues;

import static java.util.Objects.requireNonNullElse;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Configs;
import barnabas.admin.text.Counts;
import barnabas.admin.text.Durations;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ConfigAdmin;
import barnabas.client.QueueSetup;
import barnabas.metadata.config.ShareConfigs;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResourceResult;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResult;
import barnabas.wire.ErrorCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Gatherers;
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
  public static final String START = "share.auto.offset.reset";
  public static final String LOCK = "share.record.lock.duration.ms";
  public static final String ORDERED = "share.key.ordering.enable";
  public static final String DEAD_LETTERS = QueueSetup.DEAD_LETTERS;

  private static final int GROUPS_PER_REQUEST = 500;

  public static QueueSettings of(BlockingAdmin admin, String group) {
    Map<String, String> values = new HashMap<>();
    admin
        .configs(ConfigAdmin.Resource.group(group))
        .forEach(each -> values.put(each.name(), requireNonNullElse(each.value(), "")));
    String deadLetters = values.getOrDefault(DEAD_LETTERS, "");
    return new QueueSettings(
        Integer.parseInt(values.getOrDefault(ATTEMPTS, "0")),
        ShareConfigs.backoff(key -> values.getOrDefault(key, "")),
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

  /// Whether a queue delivers only committed records, or the user may not learn that.
  public static boolean mayReadCommitted(BlockingAdmin admin, String group) {
    DescribeConfigsResult described =
        admin.askUnless(
            List.of(ErrorCode.GROUP_AUTHORIZATION_FAILED),
            DescribeConfigsResult.DEFAULT,
            (one, reply) -> one.configs().describe(ConfigAdmin.Resource.group(group), reply));
    return described.configs().stream()
        .noneMatch(
            each ->
                each.name().equals(QueueSetup.ISOLATION)
                    && "read_uncommitted".equals(each.value()));
  }

  /// The queue configs that are set, for those of these groups that have any and may be described.
  public static SortedMap<String, List<String>> keysSet(BlockingAdmin admin, List<String> groups) {
    SortedMap<String, List<String>> found = new TreeMap<>();
    for (List<String> some :
        groups.stream().gather(Gatherers.windowFixed(GROUPS_PER_REQUEST)).toList()) {
      List<DescribeConfigsResult> results =
          admin.ask((one, reply) -> one.configs().describeAll(ConfigAdmin.Kind.GROUP, some, reply));
      for (DescribeConfigsResult result : results) {
        found.put(
            result.resourceName(),
            result.configs().stream()
                .filter(Configs::isOfGroup)
                .map(DescribeConfigsResourceResult::name)
                .filter(QueueSettings::isKey)
                .toList());
      }
    }
    found.values().removeIf(List::isEmpty);
    return found;
  }

  /// Whether a group's config applies to share groups.
  public static boolean isKey(String key) {
    return key.startsWith("share.") || key.startsWith("errors.deadletterqueue.");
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
