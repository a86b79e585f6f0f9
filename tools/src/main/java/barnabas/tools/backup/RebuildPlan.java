package barnabas.tools.backup;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.Counts;
import barnabas.client.TopicPartition;
import barnabas.metadata.acl.Acl;
import barnabas.metadata.acl.Subjects;
import barnabas.metadata.config.InternalTopic;
import barnabas.replica.remote.StateFolder;
import barnabas.replica.schema.StatePart;
import barnabas.tools.output.Json;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.tools.transfer.GroupOffsets;
import barnabas.tools.transfer.Notes;
import barnabas.tools.transfer.TopicDefinition;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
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
record RebuildPlan(
    StoredCluster cluster,
    SortedMap<String, RemoteTopics.Found> topics,
    SortedMap<String, StatePart> copies,
    OffsetReplay offsets,
    List<String> missing,
    List<String> damaged) {

  /// @param from see [StoredCluster#choose]
  /// @param hasConnect whether Connect's topics are wanted
  static RebuildPlan read(ObjectStore store, @Nullable String from, boolean hasConnect)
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
    OffsetReplay offsets =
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

  SortedMap<TopicPartition, RemoteTopics.Log> logs() {
    SortedMap<TopicPartition, RemoteTopics.Log> logs = new TreeMap<>();
    for (RemoteTopics.Found topic : topics.values()) {
      topic
          .definition()
          .partitions()
          .forEach(each -> logs.put(each, topic.logs().get(each.partition())));
    }
    return logs;
  }

  void print(Terminal terminal, boolean json) {
    Table state = times(json);
    SortedMap<TopicPartition, RemoteTopics.Log> logs = logs();
    logs.keySet().removeIf(each -> each.topic().equals(InternalTopic.SCHEMAS));
    var partitions = new Table("TOPIC", "PARTITION", "TIERED", "START", "END", "UPLOADED AT");
    logs.forEach(
        (each, log) ->
            partitions.add(
                each.topic(),
                each.partition(),
                requireNonNull(topics.get(each.topic())).definition().isTiered(),
                log.startOffset(),
                log.endOffset(),
                log.manifest().uploadedMs() == 0
                    ? null
                    : Table.time(log.manifest().uploadedMs(), json)));
    Table lowered = lowered(logs);
    if (json) {
      terminal.println(
          Json.of(
              new TreeMap<>(
                  Map.of(
                      "cluster",
                      cluster.name(),
                      "missing",
                      missing,
                      "damaged",
                      damaged,
                      "state",
                      state.objects(),
                      "partitions",
                      partitions.objects(),
                      "lowered",
                      lowered.objects()))));
    } else {
      terminal.println(
          "cluster %s: %s, %s, %s, %s"
              .formatted(
                  cluster.name(),
                  Counts.of(topics.size(), "topic"),
                  Counts.of(offsets.groups().size(), "group"),
                  Counts.of(cluster.image().users().names().size(), "user"),
                  cluster.settings().summary()));
      terminal.println(
          "missing: changes after STORED AT, and records from each partition's END on");
      missing.forEach(line -> terminal.println("missing: " + line));
      damaged.forEach(line -> terminal.println("damaged: " + line));
      Stream.of(state, partitions, lowered).forEach(table -> table.printSection(terminal.out()));
    }
    terminal.out().flush();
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
          new TopicDefinition(
              InternalTopic.SCHEMAS,
              schemas.topicId().toString(),
              1,
              -1,
              new TreeMap<>(Map.of("cleanup.policy", "compact")),
              new TreeMap<>());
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

  private Table lowered(Map<TopicPartition, RemoteTopics.Log> logs) {
    var lowered = new Table("GROUP", "TOPIC", "PARTITION", "OFFSET", "LOWERED TO");
    for (GroupOffsets group : offsets.groups()) {
      group
          .offsets()
          .forEach(
              (each, offset) -> {
                if (logs.get(each) instanceof RemoteTopics.Log log
                    && offset.offset() > log.endOffset()) {
                  lowered.add(
                      group.group(),
                      each.topic(),
                      each.partition(),
                      offset.offset(),
                      log.endOffset());
                }
              });
    }
    return lowered;
  }

  private Table times(boolean json) {
    var state = new Table("STATE", "STORED AT", "AGE SECONDS");
    Collection<StatePart> groups = copies.headMap(StateFolder.SCHEMAS).values();
    Comparator<StatePart> byTime = Comparator.comparingLong(StatePart::timeMs);
    addTime(state, "metadata", cluster.metadata(), json);
    addTime(state, "schemas", copies.get(StateFolder.SCHEMAS), json);
    addTime(state, "newest groups", groups.stream().max(byTime).orElse(null), json);
    addTime(state, "oldest groups", groups.stream().min(byTime).orElse(null), json);
    return state;
  }

  private static void addTime(Table table, String kind, @Nullable StatePart copy, boolean json) {
    if (copy != null) {
      table.add(
          kind,
          Table.time(copy.timeMs(), json),
          (System.currentTimeMillis() - copy.timeMs()) / 1_000);
    }
  }

  private static void note(List<String> missing, String what, Stream<?> names) {
    List<?> all = names.toList();
    if (!all.isEmpty()) {
      missing.add(what + ": " + Notes.list(all));
    }
  }

  /// By the epochs, [OffsetReplay] moves back offsets that an unclean election has invalidated.
  private static Manifest.StoredTopic withEpochs(RemoteTopics.Found topic) {
    List<Manifest.StoredPartition> partitions = new ArrayList<>();
    for (RemoteTopics.Log log : topic.logs()) {
      NavigableMap<Integer, Long> starts = new TreeMap<>();
      log.manifest().epochs().forEach(each -> starts.put(each.epoch(), each.startOffset()));
      partitions.add(
          new Manifest.StoredPartition(
              log.startOffset(), log.endOffset(), -1, 0, 0, 0, 0, 0, starts, List.of()));
    }
    return new Manifest.StoredTopic(topic.definition(), partitions);
  }
}
