package barnabas.copy.backup;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.Progress;
import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.LiveTopics;
import barnabas.copy.cluster.Names;
import barnabas.copy.cluster.Report;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.cluster.WorkQueue;
import barnabas.copy.state.KeptGroups;
import barnabas.copy.state.SchemaCopy;
import barnabas.copy.state.TargetTopics;
import barnabas.metadata.config.InternalTopic;
import barnabas.tables.catalog.CatalogLog;
import barnabas.wire.Uuid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/// Restores topics from a backup, with their groups' offsets and perhaps the cluster's settings.
/// Owned by the command's thread.
///
/// The topics refuse producers until everything else is done. So after an interruption, the same
/// command continues.
final class RestoreRun {
  private final Endpoint target;
  private final Repository repository;
  private final Manifest manifest;
  private final RestorePoint point;
  private final TargetTopics topics;
  private final Report report;

  /// The selected topics, by their names in the target.
  private final SortedMap<String, Manifest.StoredTopic> wanted;

  RestoreRun(
      Endpoint target,
      Repository repository,
      Manifest manifest,
      RestorePoint point,
      SortedMap<String, Manifest.StoredTopic> wanted,
      TargetTopics topics,
      Report report) {
    this.target = target;
    this.repository = repository;
    this.manifest = manifest;
    this.point = point;
    this.wanted = new TreeMap<>(wanted);
    this.topics = topics;
    this.report = report;
  }

  /// Leaves out the topics that an interrupted run has finished.
  ///
  /// @return the topics that such a run has begun
  /// @throws ToolFailure if a topic exists otherwise
  SortedMap<String, TopicDefinition> check() {
    SortedMap<String, TopicDefinition> existing = topics.find(wanted::containsKey);
    List<String> ordinary = new ArrayList<>();
    existing.forEach(
        (name, topic) -> {
          String origin = origin(requireNonNull(wanted.get(name)).definition());
          if (topic.importSource().isEmpty()) {
            ordinary.add(name);
          } else if (!topic.importSource().equals(origin)) {
            throw new ToolFailure(
                "%s is being filled from %s; continue with the same --backup and --until, or delete it"
                    .formatted(name, topic.importSource()));
          }
        });
    boolean wasFinishing =
        existing.size() == wanted.size()
            && ordinary.size() < existing.size()
            && ordinary.stream().allMatch(name -> isRestored(requireNonNull(existing.get(name))));
    if (!ordinary.isEmpty() && !wasFinishing) {
      throw new ToolFailure(
          "these topics exist: %s; delete them, or give --exclude or --prefix"
              .formatted(Names.list(ordinary)));
    }
    ordinary.forEach(wanted::remove);
    ordinary.forEach(existing::remove);
    return existing;
  }

  private boolean isRestored(TopicDefinition topic) {
    List<Manifest.StoredPartition> stored = requireNonNull(wanted.get(topic.name())).partitions();
    return topic.partitionCount() == stored.size()
        && target.endOffsets(topic.partitions()).entrySet().stream()
            .allMatch(
                end ->
                    end.getValue()
                        >= point.endOffset(stored.get(end.getKey().partition()), repository));
  }

  /// @return the partitions' end offsets
  Map<TopicPartition, Long> restoreRecords(
      SortedMap<String, TopicDefinition> existing, SchemaCopy schemas, Progress progress) {
    SortedMap<String, TopicDefinition> definitions = new TreeMap<>();
    wanted.forEach((name, topic) -> definitions.put(name, topic.definition()));
    SortedMap<String, TopicDefinition> created =
        topics.prepare(definitions, existing, this::origin);
    List<PartitionRestore> partitions = new ArrayList<>();
    wanted.forEach(
        (name, topic) -> {
          Uuid id = requireNonNull(created.get(name)).topicId();
          for (TopicPartition each : topic.definition().partitions()) {
            partitions.add(
                new PartitionRestore(
                    each,
                    id,
                    topic.partitions().get(each.partition()),
                    SqlTopics.pointOf(name, point, manifest),
                    schemas));
          }
        });
    double total = partitions.stream().mapToLong(each -> each.stored().bytes()).sum();
    var bytes = new LongAdder();
    Map<TopicPartition, Long> ends = new ConcurrentHashMap<>();
    var live = new LiveTopics(created, _ -> {});
    var queue = new WorkQueue<>(partitions);
    queue.run(
        () -> {
          try (Endpoint own = target.another()) {
            while (queue.next() instanceof PartitionRestore each) {
              String topic = each.partition().topic();
              if (!live.run(
                  own,
                  List.of(topic),
                  watched ->
                      ends.put(
                          each.partition(),
                          each.run(repository, watched, bytes, queue::isStopped)))) {
                throw new ToolFailure(topic + " was deleted during the restore; run it again");
              }
            }
          }
        },
        () -> progress.report(bytes.sum() >> 20, "MiB restored", bytes.sum() / Math.max(1, total)));
    return ends;
  }

  /// @return the number of groups
  long restoreOffsets(Map<TopicPartition, Long> ends, KeptGroups kept, boolean isWhole) {
    var replay = new OffsetReplay(manifest, repository, point);
    topics.rememberIds(
        wanted.values().stream().map(Manifest.StoredTopic::definition).toList(),
        replay.groups(),
        ends);
    rememberIdsForServices(ends);
    SqlTopics.noteStoppedQueries(replay.groups(), wanted.keySet(), report);
    return new GroupRestore(target, replay, ends, true, report)
        .run(manifest.settings(), kept, isWhole);
  }

  void restoreSettings() {
    settings().restore();
  }

  /// One topic stays closed until the end, so that an interrupted run is recognized.
  void finish(boolean startsServices) {
    List<String> names =
        wanted.keySet().stream()
            .sorted(Comparator.comparing(name -> !InternalTopic.isOfService(name)))
            .toList();
    int last = Math.max(0, names.size() - 1);
    names.subList(0, last).forEach(topics::finish);
    if (startsServices) {
      settings().setConfigs(SettingsRestore.SERVICE_KEYS::contains);
    }
    names.subList(last, names.size()).forEach(topics::finish);
  }

  /// Lets SQL's queries and Iceberg tables find their positions in the restored topics.
  private void rememberIdsForServices(Map<TopicPartition, Long> ends) {
    var existing = target.describe();
    boolean hasPositions =
        Stream.of(SqlTopics.PROGRESS, CatalogLog.TOPIC)
            .anyMatch(each -> manifest.topic(each) != null || existing.topic(each) != null);
    if (!hasPositions || !SqlTopics.canResumeIn(target)) {
      return;
    }
    for (Manifest.StoredTopic topic : wanted.values()) {
      TopicDefinition source = topic.definition();
      if (!source.name().startsWith(SqlTopics.CATALOG)) {
        topics.rememberId(
            source,
            source.partitions().stream().map(each -> requireNonNull(ends.get(each))).toList(),
            topic.partitions().stream().map(each -> point.stableOffset(each, repository)).toList(),
            topic.partitions().stream().map(Manifest.StoredPartition::lastEpoch).toList());
      }
    }
  }

  private SettingsRestore settings() {
    return new SettingsRestore(
        target, manifest.settings(), manifest.credentials(), manifest.clusterConfigs(), report);
  }

  private String origin(TopicDefinition topic) {
    return "backup/%s/%s/%s"
        .formatted(manifest.id(), Instant.ofEpochMilli(point.timeMs()), topic.id());
  }
}
