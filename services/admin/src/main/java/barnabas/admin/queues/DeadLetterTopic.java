package barnabas.admin.queues;

import static barnabas.client.DeadLetterTopics.RECORD_BYTES_MAX;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Configs;
import barnabas.admin.connection.Lookups;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ConfigAdmin;
import barnabas.client.DeadLetterTopics;
import java.util.Map;
import java.util.Objects;

/// Creates a sink's dead-letter topic before Connect does, with a higher size limit and unlimited
/// retention. A dead letter is a record plus a stack trace, so it may exceed the default limit, and
/// Connect drops dead letters that the topic rejects.
public final class DeadLetterTopic {
  private static final String KEY = "errors.deadletterqueue.topic.";
  private static final String LIMIT = "max.message.bytes";

  private DeadLetterTopic() {}

  /// Whether a sink's settings name a dead-letter topic, or let the sink skip records.
  public static boolean isAskedFor(Map<String, String> settings) {
    return settings.containsKey(KEY + "name")
        || settings.getOrDefault("errors.tolerance", "").equalsIgnoreCase("all");
  }

  /// Does nothing unless an `errors.*` setting is new or changed. An existing topic is not changed.
  ///
  /// @param settings validated settings of a connector
  /// @param stored the connector's present settings; empty for a new connector
  /// @throws ToolFailure if the topic can't be created, or would reject large dead letters
  public static void create(
      BlockingAdmin admin, Map<String, String> settings, Map<String, String> stored) {
    if (settings.entrySet().stream()
        .noneMatch(
            each ->
                each.getKey().startsWith("errors.")
                    && !Objects.equals(each.getValue(), stored.get(each.getKey())))) {
      return;
    }
    String name = settings.getOrDefault(KEY + "name", "").strip();
    String replicas = settings.getOrDefault(KEY + "replication.factor", "-1").strip();
    if (!name.matches("[\\w.-]+") || !replicas.matches("-1|\\d{1,3}")) {
      return;
    }
    if (Lookups.topic(admin, name) != null) {
      requireLargeEnough(admin, name);
      return;
    }
    admin.<Boolean>change(
        (one, reply) ->
            new DeadLetterTopics(one)
                .create(
                    name, Short.parseShort(replicas), Map.of(LIMIT, "" + RECORD_BYTES_MAX), reply));
  }

  private static void requireLargeEnough(BlockingAdmin admin, String name) {
    if (Configs.describe(admin, ConfigAdmin.Resource.topic(name)).stream()
        .anyMatch(
            one ->
                one.name().equals(LIMIT)
                    && one.value() instanceof String bytes
                    && Long.parseLong(bytes) < RECORD_BYTES_MAX)) {
      throw new ToolFailure(
          "Connect would drop dead letters that are too large for %s; run './barnabas topics alter %s --config %s=%d', or set %sname to another topic"
              .formatted(name, name, LIMIT, RECORD_BYTES_MAX, KEY));
    }
  }
}
