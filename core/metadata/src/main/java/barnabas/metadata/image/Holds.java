package barnabas.metadata.image;

import static barnabas.metadata.config.ConfigRange.isTrue;
import static barnabas.wire.ErrorCode.INVALID_CONFIG;

import barnabas.metadata.config.ConfigRange;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.config.Verdict;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/// Resolves and validates a topic's *holds*: the groups for which its retention waits (ADR 45). A
/// queue, a SQL query and the writer of an Iceberg table each have a group too.
public final class Holds {
  public static final String GROUPS = "retention.holds";
  public static final String OF_TABLE = "retention.hold.table";
  public static final String EXTRA_MS = "retention.hold.max.ms";
  public static final String EXTRA_BYTES = "retention.hold.max.bytes";

  /// Whether a topic is written to an Iceberg table.
  public static final String TABLE = "iceberg.enable";

  /// Each broker with a replica asks each group's coordinator.
  private static final int GROUPS_MAX = 100;

  private Holds() {}

  /// The group in which the writer of a topic's table commits its offsets.
  public static String tableGroup(String topic) {
    return "_barnabas_tables_" + topic;
  }

  /// The ids of a topic's holds: the groups that it names, its table's writer, its queues and its
  /// SQL queries.
  public static List<String> of(ClusterImage image, String topic) {
    Map<String, String> own = image.configs(ConfigResource.topic(topic));
    Set<String> queues =
        image.topic(topic) instanceof Topic known ? image.implicitHolds().of(known.id()) : Set.of();
    if ((!isHeldByTable(own) && !own.containsKey(GROUPS) && queues.isEmpty())
        || !areInForce(image, topic)) {
      return List.of();
    }
    return Stream.concat(configured(topic, own).stream(), queues.stream()).distinct().toList();
  }

  /// The holds that follow from a topic's configs: the groups that it names, and its table's
  /// writer.
  public static List<String> configured(String topic, Map<String, String> own) {
    return Stream.concat(
            named(own).stream(), isHeldByTable(own) ? Stream.of(tableGroup(topic)) : Stream.empty())
        .distinct()
        .toList();
  }

  /// Whether [#of] has a group. Each commit asks this, so a topic's queues are not listed.
  public static boolean has(ClusterImage image, String topic, String groupId) {
    Map<String, String> own = image.configs(ConfigResource.topic(topic));
    return ((image.topic(topic) instanceof Topic known
                && image.implicitHolds().of(known.id()).contains(groupId))
            || (isHeldByTable(own) && groupId.equals(tableGroup(topic)))
            || (own.containsKey(GROUPS) && named(own).contains(groupId)))
        && areInForce(image, topic);
  }

  /// The groups that a topic's config names as its holds.
  public static List<String> named(ClusterImage image, String topic) {
    return named(image.configs(ConfigResource.topic(topic)));
  }

  /// The topics that may have holds, some of them twice.
  public static Stream<String> candidates(ClusterImage image) {
    return Stream.concat(
        image.configs().keySet().stream()
            .filter(each -> each.kind() == ConfigResource.Kind.TOPIC)
            .map(ConfigResource::name),
        image.implicitHolds().byTopic().keySet().stream()
            .map(id -> Objects.requireNonNull(image.topic(id)).name()));
  }

  /// The topics whose holds a change of the metadata may have changed, some of them twice.
  public static Stream<String> changedBy(ClusterDelta delta) {
    if (!delta.before().features().equals(delta.after().features())) {
      return Stream.concat(candidates(delta.before()), candidates(delta.after()));
    }
    return Stream.concat(
        delta.changedConfigs().stream()
            .filter(each -> each.kind() == ConfigResource.Kind.TOPIC)
            .map(ConfigResource::name),
        delta.deletedTopics().stream().map(Topic::name));
  }

  /// Whether a topic's or a broker's key belongs to holds.
  public static boolean isKey(String name) {
    return name.startsWith("retention.hold") || name.startsWith("log.retention.hold");
  }

  /// Stores the default hold of a new table while the cluster may have brokers of release 0.5,
  /// which know no such default.
  public static void addForNewTable(
      ClusterImage image, String topic, Map<String, String> before, Map<String, String> after) {
    if (isTrue(after, TABLE)
        && !isTrue(before, TABLE)
        && mayHave(topic)
        && Features.level(image, Features.BARNABAS_VERSION) == Features.HOLDS_LEVEL) {
      after.putIfAbsent(OF_TABLE, "true");
    }
  }

  /// Whether a topic may have these configs.
  public static Verdict check(ClusterImage image, String topic, Map<String, String> own) {
    if (own.keySet().stream().noneMatch(Holds::isKey)) {
      return Verdict.NONE;
    } else if (!mayHave(topic)) {
      return Verdict.of(INVALID_CONFIG, "The internal topic %s can't have holds.", topic);
    } else if (named(own).size() > GROUPS_MAX) {
      return Verdict.of(INVALID_CONFIG, "%s can name at most %d groups.", GROUPS, GROUPS_MAX);
    }
    return Features.check(image, Features.HOLDS_LEVEL, "A hold");
  }

  private static boolean isHeldByTable(Map<String, String> own) {
    return isTrue(own, TABLE) && (isTrue(own, OF_TABLE) || !own.containsKey(OF_TABLE));
  }

  private static boolean areInForce(ClusterImage image, String topic) {
    return mayHave(topic) && Features.reached(image, Features.HOLDS_LEVEL);
  }

  private static boolean mayHave(String topic) {
    return !InternalTopic.isWrittenByBrokers(topic);
  }

  private static List<String> named(Map<String, String> own) {
    return ConfigRange.elements(own.getOrDefault(GROUPS, "")).stream()
        .filter(each -> !each.isEmpty())
        .toList();
  }
}
