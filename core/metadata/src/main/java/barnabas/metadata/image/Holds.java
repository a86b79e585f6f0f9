package barnabas.metadata.image;

import static barnabas.metadata.config.ConfigRange.isTrue;
import static barnabas.wire.ErrorCode.INVALID_CONFIG;

import barnabas.metadata.config.ConfigRange;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.config.Verdict;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Resolves and validates a topic's *holds*: the groups for which its retention waits (ADR 45). A
/// queue and the writer of an Iceberg table each have a group too.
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

  /// The ids of a topic's holds; empty if it has none.
  public static List<String> of(ClusterImage image, String topic) {
    Map<String, String> own = image.configs(ConfigResource.topic(topic));
    boolean ofTable = isTrue(own, OF_TABLE) && isTrue(own, TABLE);
    if (!ofTable && !own.containsKey(GROUPS)) {
      return List.of();
    }
    return Stream.concat(named(own).stream(), Stream.ofNullable(ofTable ? tableGroup(topic) : null))
        .distinct()
        .toList();
  }

  /// Whether a topic's or a broker's key belongs to holds.
  public static boolean isKey(String name) {
    return name.startsWith("retention.hold") || name.startsWith("log.retention.hold");
  }

  /// Lets a table that a change of configs begins hold its topic, unless the configs say otherwise.
  /// A table from before holds existed keeps the retention that its owner has chosen.
  public static void addForNewTable(
      ClusterImage image, String topic, Map<String, String> before, Map<String, String> after) {
    if (isTrue(after, TABLE)
        && !isTrue(before, TABLE)
        && mayHave(topic)
        && Features.reached(image, Features.HOLDS_LEVEL)) {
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

  private static boolean mayHave(String topic) {
    return !InternalTopic.isWrittenByBrokers(topic);
  }

  private static List<String> named(Map<String, String> own) {
    return ConfigRange.elements(own.getOrDefault(GROUPS, "")).stream()
        .filter(each -> !each.isEmpty())
        .toList();
  }
}
