package barnabas.copy.rebuild;

import barnabas.client.TopicPartition;
import barnabas.copy.backup.Manifest;
import barnabas.copy.backup.StoredGroups;
import barnabas.copy.cluster.Names;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.metadata.acl.Acl;
import barnabas.metadata.acl.Subjects;
import barnabas.metadata.config.InternalTopic;
import barnabas.replica.remote.StateFolder;
import barnabas.replica.schema.StatePart;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The report of the data that a rebuild finds in the store, and of the missing data.
///
/// @param copies those of schemas and groups, by kind
public record RebuildPlan(
    StoredCluster cluster,
    SortedMap<String, RemoteTopics.Found> topics,
    SortedMap<String, StatePart> copies,
    StoredGroups offsets,
    List<String> missing,
    List<String> damaged) {

  /// @param from see [StoredCluster#choose]
  /// @param hasConnect whether Connect's topics are wanted
  public static RebuildPlan read(ObjectStore store, @Nullable String from, boolean hasConnect)
      throws IOException {
    List<String> missing = new ArrayList<>();
    List<String> damaged = new ArrayList<>();
    StoredCluster cluster = StoredCluster.choose(store, from, damaged::add);
    SortedMap<String, StatePart> copies = cluster.otherCopies(store, damaged::add);
    SortedMap<String, RemoteTopics.Found> topics =
        new RemoteTopics(store, cluster).find(missing::add, damaged::add);
    select(topics, copies, hasConnect, missing);
    if (cluster.image().users().names().isEmpty()) {
      note(
          missing,
          "any passwords, which are stored only with %s=true. ACLs name"
              .formatted(StateFolder.PASSWORDS_KEY),
          cluster.image().acls().all().stream()
              .map(Acl::principal)
              .filter(each -> each.startsWith(Subjects.USER) && !each.equals(Acl.EVERYONE))
              .distinct());
    }
    StoredGroups offsets =
        StoredCluster.offsets(
            copies, topics.values().stream().map(RebuildPlan::withEpochs).toList());
    var plan = new RebuildPlan(cluster, topics, copies, offsets, missing, damaged);
    plan.logs()
        .forEach(
            (partition, log) -> {
              if (log.damage() != null) {
                damaged.add(partition + ": " + log.damage());
              }
            });
    return plan;
  }

  public SortedMap<TopicPartition, RemoteTopics.Log> logs() {
    SortedMap<TopicPartition, RemoteTopics.Log> logs = new TreeMap<>();
    for (RemoteTopics.Found topic : topics.values()) {
      topic
          .definition()
          .partitions()
          .forEach(each -> logs.put(each, topic.logs().get(each.partition())));
    }
    return logs;
  }

  /// Leaves the topics to create, and notes what they lack.
  private static void select(
      SortedMap<String, RemoteTopics.Found> topics,
      Map<String, StatePart> copies,
      boolean hasConnect,
      List<String> missing) {
    if (topics.get(InternalTopic.CONSUMER_OFFSETS.topicName())
        instanceof RemoteTopics.Found groups) {
      note(
          missing,
          "the groups of these partitions of __consumer_offsets",
          IntStream.range(0, groups.logs().size())
              .filter(i -> !copies.containsKey(StateFolder.GROUPS + i))
              .boxed());
    }
    if (copies.get(StateFolder.SCHEMAS) instanceof StatePart schemas) {
      var topic =
          new TopicDefinition(InternalTopic.SCHEMAS, schemas.topicId().toString(), 1)
              .changed(InternalTopic.SCHEMAS, Map.of("cleanup.policy", "compact"));
      topics.putIfAbsent(
          topic.name(),
          new RemoteTopics.Found(topic, 0, 0, List.of(RemoteTopics.Log.empty(0, null))));
    } else if (topics.containsKey(InternalTopic.SCHEMAS)) {
      missing.add("all schemas");
    }
    Predicate<String> isLeftOut =
        name ->
            InternalTopic.isOfService(name)
                && !(hasConnect && name.startsWith("barnabas-connect-"));
    note(
        missing,
        "the topics of Connect, SQL and Iceberg tables",
        topics.keySet().stream().filter(isLeftOut));
    topics.keySet().removeIf(isLeftOut.or(name -> InternalTopic.named(name) != null));
    note(
        missing,
        "all records of the topics that were not tiered",
        topics.values().stream()
            .filter(each -> !each.definition().isTiered())
            .map(each -> each.definition().name())
            .filter(name -> !name.equals(InternalTopic.SCHEMAS)));
    note(
        missing,
        "the rest of the unfinished imports into",
        TopicDefinition.importing(
            topics.values().stream().map(RemoteTopics.Found::definition).toList())
            .stream());
  }

  private static void note(List<String> missing, String what, Stream<?> names) {
    List<?> all = names.toList();
    if (!all.isEmpty()) {
      missing.add(what + ": " + Names.list(all));
    }
  }

  /// By the epochs, [StoredGroups] moves back offsets that an unclean election has invalidated.
  private static Manifest.StoredTopic withEpochs(RemoteTopics.Found topic) {
    List<Manifest.StoredPartition> partitions = new ArrayList<>();
    for (RemoteTopics.Log log : topic.logs()) {
      NavigableMap<Integer, Long> starts = new TreeMap<>();
      log.manifest().epochs().forEach(each -> starts.put(each.epoch(), each.startOffset()));
      partitions.add(
          new Manifest.StoredPartition(
              log.startOffset(), log.endOffset(), -1, 0, 0, 0, 0, starts, List.of()));
    }
    return new Manifest.StoredTopic(topic.definition(), partitions);
  }
}
