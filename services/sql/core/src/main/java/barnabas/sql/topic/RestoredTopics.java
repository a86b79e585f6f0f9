package barnabas.sql.topic;

import barnabas.client.FormerIds;
import barnabas.client.TopicPartition;
import barnabas.sql.type.SqlRefusal;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Decides whether a query's position in an earlier topic holds in a topic of the same name. A
/// restore gives topics new ids, and lists the former ones in a config (docs/format/sql.md). Owned
/// by one thread.
public final class RestoredTopics {
  private static final String ADVICE =
      "Continuing would lose or repeat results. Restore another backup, or terminate the query and create it again.";

  private final Topics topics;
  private final Map<String, String> formerIdsByTopic = new HashMap<>();

  public RestoredTopics(Topics topics) {
    this.topics = topics;
  }

  /// Whether a partition is a restored copy of an earlier topic's, or else a new one.
  ///
  /// @param offset the query's position in the earlier topic
  /// @throws SqlRefusal if the partition is restored, but not with all that the query has read
  public boolean continues(TopicPartition partition, String earlierId, long offset) {
    String formerIds = formerIdsByTopic.computeIfAbsent(partition.topic(), this::formerIds);
    if (formerIds.isBlank()) {
      return false;
    }
    OptionalLong end = FormerIds.parse(formerIds).stableEnd(earlierId, partition.partition());
    if (end.isEmpty()) {
      throw SqlRefusal.invalid(
          "The topic '%s' was restored from another topic than the query has read. %s"
              .formatted(partition.topic(), ADVICE));
    } else if (offset > end.getAsLong()) {
      throw SqlRefusal.invalid(
          "The partition %s was restored up to offset %d, but the query has read up to %d. %s"
              .formatted(partition, end.getAsLong(), offset, ADVICE));
    }
    return true;
  }

  /// A restore sets them before it opens the topic.
  private String formerIds(String topic) {
    Map<String, @Nullable String> configs = topics.configs(topic);
    if (String.valueOf(configs.get("import.source")).startsWith("backup/")) {
      throw SqlRefusal.unavailable("The topic '" + topic + "' is being restored.");
    }
    return Objects.requireNonNullElse(configs.get("import.former.ids"), "");
  }
}
