package barnabas.admin.queues;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.records.Retention;
import barnabas.client.Admin;
import barnabas.client.Topology;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the existing topics that a new source of Debezium would write.
///
/// @param settings as the user has given them
public record ChangeTopics(BlockingAdmin admin, Map<String, String> settings) {
  /// Why a topic can't carry a `TRUNCATE`; null if all can. A `TRUNCATE` has no key. So a compacted
  /// topic refuses it, and in one of several partitions it has no order with the rows.
  public @Nullable String whyNoTruncates() {
    for (Topology.Topic topic : existing()) {
      if (topic.partitions().size() > 1
          || (Retention.ifAllowed(admin, topic.name()) instanceof Retention kept
              && kept.compacts())) {
        return "the topic %s is compacted or has several partitions, so it can't carry a TRUNCATE; if its table is never truncated, set skipped.operations=t"
            .formatted(topic.name());
      }
    }
    return null;
  }

  /// Why a snapshot may leave stale rows; null if it can't. A snapshot sends the present rows, and
  /// no deletion of those that an earlier source has sent.
  public @Nullable String whyStaleRows() {
    if (settings.getOrDefault("snapshot.mode", "").matches("(?i)no_data|never|recovery")) {
      return null;
    }
    for (Topology.Topic topic : existing()) {
      if (!Lookups.offsets(admin, topic, Admin.EARLIEST)
          .equals(Lookups.offsets(admin, topic, Admin.LATEST))) {
        return "the topic %s has records, and a new snapshot would not delete the rows that the database has lost since"
            .formatted(topic.name());
      }
    }
    return null;
  }

  /// Those named `PREFIX.SCHEMA.TABLE`, for the included tables.
  private List<Topology.Topic> existing() {
    String prefix = settings.getOrDefault("topic.prefix", "") + ".";
    List<Pattern> tables;
    try {
      tables =
          Stream.of(settings.getOrDefault("table.include.list", ".*").split(",", -1))
              .map(each -> Pattern.compile(each.strip(), Pattern.CASE_INSENSITIVE))
              .toList();
    } catch (PatternSyntaxException _) {
      // The worker refuses these settings, and names the pattern.
      return List.of();
    }
    Topology all = admin.ask((one, reply) -> one.describe(null, reply));
    return all.topics().values().stream()
        .filter(topic -> topic.name().startsWith(prefix))
        .filter(
            topic ->
                tables.stream()
                    .anyMatch(
                        each -> each.matcher(topic.name().substring(prefix.length())).matches()))
        .toList();
  }
}
