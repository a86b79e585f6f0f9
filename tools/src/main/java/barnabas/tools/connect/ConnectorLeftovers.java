package barnabas.tools.connect;

import java.util.List;
import java.util.Map;

/// Warns about resources, such as a replication slot, that a removed connector leaves behind.
final class ConnectorLeftovers {
  private ConnectorLeftovers() {}

  /// A line for each leftover. The tools can't drop a slot: only the workers have the password.
  ///
  /// @param settings of the connector
  static List<String> of(Map<String, String> settings, String name, boolean keepsOffsets) {
    if (keepsOffsets
        && (settings.containsKey("topics") || settings.containsKey("topics.regex"))
        && !settings.getOrDefault(ConnectorSettings.CLASS, "").contains("Mirror")) {
      String group = settings.getOrDefault("consumer.override.group.id", "connect-" + name);
      return List.of(
          "the group %s keeps the sink's offsets for 'add --resume', and its unread records may be kept too; if the sink is gone for good, run './barnabas groups delete %s'"
              .formatted(group, group));
    }
    String type = settings.getOrDefault(ConnectorSettings.CLASS, "");
    if (!type.matches("(io\\.debezium\\.connector\\.postgresql\\.)?Postgres(Connector)?")
        || Boolean.parseBoolean(settings.get("slot.drop.on.stop"))) {
      return List.of();
    }
    String slot = settings.getOrDefault("slot.name", "debezium");
    return List.of(
        "the replication slot %s stays in PostgreSQL, which keeps its log for it until the disk is full"
            .formatted(slot),
        "unless a connector will use the slot again, run on %s: SELECT pg_drop_replication_slot('%s');"
            .formatted(
                settings.getOrDefault("database.hostname", "that server"),
                slot.replace("'", "''")));
  }
}
