package barnabas.sql.service;

import barnabas.application.Admin;
import barnabas.client.ShareAdmin;
import barnabas.client.TopicPartition;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.SqlRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Finds the users of a topic outside SQL that would lose records with it: holds, an Iceberg table,
/// queues and sinks.
record TopicUsers(Topics topics) {
  /// A statement has no option to force a deletion, so the refusal names the command that has.
  void requireNone(String topic) {
    List<String> users = topics.find(topic) == null ? List.of() : of(topic);
    if (!users.isEmpty()) {
      throw SqlRefusal.invalid(
          "Refusing to delete the topic '%s', which has %s. Leave DELETE TOPIC out, and use 'barnabas topics delete'."
              .formatted(topic, String.join(" and ", users)));
    }
  }

  private List<String> of(String topic) {
    List<String> users = new ArrayList<>();
    try (Admin admin = topics.cluster().admin()) {
      Map<String, @Nullable String> configs = Topics.await(admin.topicConfigs(topic));
      if (configs.get("retention.holds") instanceof String holds && !holds.isBlank()) {
        users.add("the holds " + holds);
      }
      if (Boolean.parseBoolean(configs.get("iceberg.enable"))) {
        users.add("an Iceberg table");
      }
      for (Admin.GroupFacts group : Topics.await(admin.groups())) {
        if (offsets(admin, group).keySet().stream().anyMatch(each -> each.topic().equals(topic))) {
          users.add("the group " + group.id());
        }
      }
    }
    return users;
  }

  /// Empty unless the group is a queue or a sink's.
  private static Map<TopicPartition, Long> offsets(Admin admin, Admin.GroupFacts group) {
    if (group.type().equalsIgnoreCase("share")) {
      return Topics.await(
          admin.<SortedMap<TopicPartition, Long>>ask(
              (one, reply) -> new ShareAdmin(one).offsets(group.id(), reply)));
    }
    return group.id().startsWith("connect-") ? Topics.await(admin.committed(group.id())) : Map.of();
  }
}
