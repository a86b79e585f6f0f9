package barnabas.tools.backup;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.client.ConfigAdmin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.client.UserAdmin;
import barnabas.tools.output.Progress;
import barnabas.tools.transfer.ClusterSettings;
import barnabas.tools.transfer.Endpoint;
import barnabas.tools.transfer.Notes;
import barnabas.tools.transfer.TargetTopics;
import barnabas.tools.transfer.TopicDefinition;
import barnabas.tools.transfer.TopicSelection;
import barnabas.tools.transfer.WorkQueue;
import barnabas.wire.DescribeConfigsResponse;
import barnabas.wire.ExportCredentialsResponse;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Makes one backup. It reads only the records that the last backup lacks. Owned by the command's
/// thread.
final class BackupRun {
  private static final long CHECKPOINT_NANOS = 30_000_000_000L;

  private final Endpoint cluster;
  private final Repository repository;
  private final Notes notes;
  private final LongAdder readBytes = new LongAdder();
  private final LongAdder compactedLeft = new LongAdder();
  private final Map<TopicPartition, Manifest.StoredPartition> stored = new ConcurrentHashMap<>();

  private long checkpointNanos = System.nanoTime();
  private boolean hasLostMark;

  BackupRun(Endpoint cluster, Repository repository, Notes notes) {
    this.cluster = cluster;
    this.repository = repository;
    this.notes = notes;
  }

  long readBytes() {
    return readBytes.sum();
  }

  /// @param isFull whether to read all records again
  Manifest run(TopicSelection selection, boolean isFull, Progress progress) {
    Manifest base = base(selection, isFull);
    try (var pause = new CompactionPause(cluster)) {
      BackupPoint point = BackupPoint.take(cluster, selection, pause, notes);
      Manifest empty = settings(point, selection);
      var mark = new ClusterMark(cluster, base == null ? null : base.mark());
      boolean lacksMark = mark.advanceFindsLoss();
      var queue = new WorkQueue<>(plan(point, base, lacksMark));
      queue.run(
          () -> work(queue, point.topics(), empty.id()),
          () -> {
            progress.report(readBytes() >> 20, "MiB read", -1);
            if (compactedLeft.sum() == 0) {
              pause.end();
            }
            if (System.nanoTime() - checkpointNanos > CHECKPOINT_NANOS) {
              checkpointNanos = System.nanoTime();
              repository.putUnfinished(withRecords(empty, point, mark));
            }
          });
      pause.end();
      if (lacksMark && base != null) {
        notes.add(
            "all records were read again, since "
                + (base.mark() == null
                    ? "release 0.3 made or served the last backup"
                    : "the cluster does not know the last backup, as after a rollback"));
      }
      return complete(empty, point, mark);
    }
  }

  private Manifest complete(Manifest empty, BackupPoint point, ClusterMark mark) {
    stored.forEach(
        (partition, records) -> {
          if (SqlTopics.hasCheckpoints(partition.topic())
              && records.startOffset() > point.starts().getOrDefault(partition, Long.MAX_VALUE)) {
            throw new ToolFailure(
                partition + ": a checkpoint was deleted before it was read; run the backup again");
          }
        });
    Manifest manifest = withRecords(empty, point, mark);
    Map<String, Long> sizes = repository.packs();
    if (manifest
        .pieces()
        .anyMatch(
            piece -> sizes.getOrDefault(piece.pack(), 0L) < piece.position() + piece.length())) {
      throw new ToolFailure(
          "files of earlier backups are missing or cut short; --full reads everything again");
    }
    repository.put(manifest, notes::add);
    return manifest;
  }

  /// The newest backup is restored by default, and outlives pruning. So it must not have fewer
  /// topics by accident.
  private static void requireSameSelection(
      Manifest newest, TopicSelection selection, boolean isFull) {
    String before = Objects.requireNonNullElse(newest.selection(), "");
    boolean narrows = selection.namesTopics() && !before.startsWith("--topics");
    if (narrows || (!isFull && !before.equals(selection.text()))) {
      throw new ToolFailure(
          "the backups there are of %s; use another destination%s"
              .formatted(
                  before.isEmpty() ? "all topics" : "'" + before + "'",
                  narrows ? " for single topics" : ", or give --full to change that"));
    }
  }

  private @Nullable Manifest base(TopicSelection selection, boolean isFull) {
    if (isFull && !selection.namesTopics()) {
      return null;
    }
    Manifest newest = newest();
    if (newest != null) {
      requireSameSelection(newest, selection, isFull);
    }
    if (isFull) {
      return null;
    }
    Manifest unfinished = repository.unfinished();
    Manifest base =
        unfinished != null && (newest == null || unfinished.id().compareTo(newest.id()) > 0)
            ? unfinished
            : newest;
    if (base != null) {
      requireSameCluster(base);
    }
    return base;
  }

  /// The newest backup whose manifest can be read.
  private @Nullable Manifest newest() {
    for (String id : repository.ids().reversed()) {
      try {
        return repository.manifest(id);
      } catch (ToolFailure damaged) {
        notes.add(damaged.getMessage() + "; this backup does not depend on it");
      }
    }
    return null;
  }

  /// After a disaster, a scheduled backup of the empty cluster would become the one that is
  /// restored.
  private void requireSameCluster(Manifest base) {
    Topology topology = cluster.describe();
    Set<Uuid> ids =
        topology.topics().values().stream().map(Topology.Topic::id).collect(Collectors.toSet());
    boolean sharesTopics =
        base.topics().isEmpty()
            || base.topics().stream().anyMatch(each -> ids.contains(each.definition().topicId()));
    if (!sharesTopics || !base.clusterId().equals(topology.clusterId())) {
      throw new ToolFailure(
          "the last backup is of another cluster, or all its topics are gone; give --full if this cluster's backups should follow it");
    }
  }

  /// Compacted topics come first, so that the pause of compaction is short.
  private List<PartitionBackup> plan(
      BackupPoint point, @Nullable Manifest base, boolean lacksMark) {
    Map<String, List<Manifest.StoredPartition>> byTopicId = new HashMap<>();
    if (base != null) {
      base.topics().forEach(each -> byTopicId.put(each.definition().id(), each.partitions()));
    }
    List<PartitionBackup> all = new ArrayList<>();
    for (TopicDefinition topic : point.topics().all()) {
      List<Manifest.StoredPartition> before = byTopicId.getOrDefault(topic.id(), List.of());
      for (int index = topic.partitionCount(); index < before.size(); index++) {
        if (!before.get(index).pieces().isEmpty()) {
          throw PartitionBackup.lostRecords(new TopicPartition(topic.name(), index));
        }
      }
      if (lacksMark) {
        before = before.stream().map(Manifest.StoredPartition::unverified).toList();
      }
      for (TopicPartition partition : topic.partitions()) {
        int index = partition.partition();
        var backup =
            new PartitionBackup(
                topic,
                partition,
                point,
                index < before.size() ? before.get(index) : Manifest.StoredPartition.EMPTY);
        stored.put(partition, backup.stored());
        compactedLeft.add(needsPause(topic) ? 1 : 0);
        all.add(backup);
      }
    }
    all.sort(Comparator.comparing(each -> !needsPause(each.topic)));
    return all;
  }

  /// The pause also keeps SQL from deleting the checkpoints of the backup's time.
  private static boolean needsPause(TopicDefinition topic) {
    return topic.hasPolicy("compact") || SqlTopics.hasCheckpoints(topic.name());
  }

  private void work(WorkQueue<PartitionBackup> queue, LiveTopics topics, String id) {
    var packs = new PackWriter(repository, id, each -> stored.put(each.partition, each.stored()));
    try (Endpoint own = cluster.another()) {
      while (queue.next() instanceof PartitionBackup backup) {
        topics.run(
            own,
            List.of(backup.topic.name()),
            watched -> backup.copy(watched, repository, packs, readBytes, queue::isStopped));
        compactedLeft.add(needsPause(backup.topic) ? -1 : 0);
      }
    }
    packs.flush();
  }

  /// The backup without its topics.
  private Manifest settings(BackupPoint point, TopicSelection selection) {
    ClusterSettings settings =
        ClusterSettings.of(
            cluster,
            denied -> {
              throw new ToolFailure(denied);
            });
    ExportCredentialsResponse users = cluster.ask((one, reply) -> new UserAdmin(one).export(reply));
    if (!users.credentials().isEmpty() && !repository.isEncrypted()) {
      notes.add("the backup has hashes of passwords, and is not encrypted");
    }
    SortedMap<String, String> configs = new TreeMap<>();
    DescribeConfigsResponse.DescribeConfigsResult described =
        cluster.ask(
            (one, reply) -> one.configs().describe(ConfigAdmin.Resource.allBrokers(), reply));
    for (var config : described.configs()) {
      if (config.value() instanceof String value) {
        configs.put(config.name(), value);
      } else {
        notes.add("not copied: the secret config " + config.name());
      }
    }
    return new Manifest(
        repository.nextId(point.timeMs()),
        point.clusterId(),
        point.timeMs(),
        null,
        selection.text().isEmpty() ? null : selection.text(),
        !selection.has(TargetTopics.SCHEMAS),
        List.of(),
        settings,
        users.credentials().stream().map(Manifest.Credential::of).toList(),
        configs);
  }

  private Manifest withRecords(Manifest empty, BackupPoint point, ClusterMark mark) {
    List<Manifest.StoredTopic> topics =
        point.topics().all().stream()
            .map(
                topic ->
                    new Manifest.StoredTopic(
                        SqlTopics.stored(topic),
                        topic.partitions().stream()
                            .map(each -> requireNonNull(stored.get(each)))
                            .toList()))
            .toList();
    hasLostMark |= mark.advanceFindsLoss();
    return new Manifest(
        empty.id(),
        empty.clusterId(),
        empty.timeMs(),
        hasLostMark ? null : mark.text(),
        empty.selection(),
        empty.schemasUnselected(),
        topics,
        empty.settings(),
        empty.credentials(),
        empty.clusterConfigs());
  }
}
