package barnabas.copy.backup;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.Progress;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ConfigAdmin;
import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.client.UserAdmin;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.LiveTopics;
import barnabas.copy.cluster.Report;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.cluster.TopicSelection;
import barnabas.copy.cluster.WorkQueue;
import barnabas.copy.state.ClusterSettings;
import barnabas.metadata.config.InternalTopic;
import barnabas.wire.DescribeConfigsResponse;
import barnabas.wire.ExportCredentialsResponse;
import barnabas.wire.PrepareBackupResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Makes one backup. It reads only the records that the last backup lacks. Owned by the command's
/// thread.
public final class BackupRun {
  private static final long CHECKPOINT_NANOS = 30_000_000_000L;

  private final Endpoint cluster;
  private final Repository repository;
  private final Report report;
  private final ClusterMark marks;
  private final Succession succession;
  private final LongAdder readBytes = new LongAdder();
  private final LongAdder compactedLeft = new LongAdder();
  private final Map<TopicPartition, Manifest.StoredPartition> stored = new ConcurrentHashMap<>();

  private long checkpointNanos = System.nanoTime();
  private @Nullable Manifest progress;
  private List<String> leftOut = List.of();

  public BackupRun(Endpoint cluster, Repository repository, Report report) {
    this.cluster = cluster;
    this.repository = repository;
    this.report = report;
    this.marks = new ClusterMark(cluster);
    this.succession = new Succession(cluster, repository, marks, report);
  }

  public long readBytes() {
    return readBytes.sum();
  }

  /// The selected topics that the backup lacks, since they are being imported or restored.
  public List<String> leftOut() {
    return leftOut;
  }

  /// @param isFull whether to read all records again
  public Manifest run(TopicSelection selection, boolean isFull, Progress display) {
    Succession.Start start = succession.begin(selection, isFull);
    Manifest base = start.base();
    try (var pause = new CompactionPause(cluster)) {
      BackupPoint point = BackupPoint.take(cluster, selection, pause, report);
      leftOut = point.importing();
      Manifest empty = settings(point, selection, start);
      boolean lacksMark = !start.isVerified();
      var queue = new WorkQueue<>(plan(point, base, lacksMark));
      queue.run(
          () -> work(queue, point.topics(), empty.id()),
          () -> {
            display.report(readBytes() >> 20, "MiB read", -1);
            if (compactedLeft.sum() == 0) {
              pause.end();
            }
            if (System.nanoTime() - checkpointNanos > CHECKPOINT_NANOS) {
              checkpointNanos = System.nanoTime();
              Manifest next = withRecords(empty, point);
              repository.putUnfinished(next);
              marks.replace(progress, next);
              progress = next;
            }
          });
      pause.end();
      if (lacksMark && base != null) {
        report.note(
            "all records were read again, since "
                + (start.beginsHistory()
                    ? "the last backup is damaged"
                    : "release 0.3 made or served the last backup"));
      }
      Manifest manifest = complete(empty, point);
      Stream.of(progress, base, start.newest())
          .distinct()
          .forEach(old -> marks.replace(old, manifest));
      marks.end(manifest);
      // A backup of single topics must not hide that the others are overdue.
      if (!selection.namesTopics() && leftOut.isEmpty()) {
        cluster.<PrepareBackupResponse>ask((one, reply) -> new CopyAdmin(one).finishBackup(reply));
      }
      if (start.beginsHistory()) {
        report.note(
            "this backup begins a new history, so 'prune' counts the earlier backups apart");
      }
      return manifest;
    }
  }

  private Manifest complete(Manifest empty, BackupPoint point) {
    stored.forEach(
        (partition, records) -> {
          if (SqlTopics.hasCheckpoints(partition.topic())
              && records.startOffset() > point.starts().getOrDefault(partition, Long.MAX_VALUE)) {
            throw new ToolFailure(
                partition + ": a checkpoint was deleted before it was read; run the backup again");
          }
        });
    Manifest manifest = withRecords(empty, point);
    if (!manifest.isWithin(repository.packs())) {
      throw new ToolFailure(
          "files of earlier backups are missing or cut short; --full reads everything again");
    }
    succession.requireNoRival();
    repository.put(manifest, report::note);
    return manifest;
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
  private Manifest settings(BackupPoint point, TopicSelection selection, Succession.Start start) {
    ClusterSettings settings =
        ClusterSettings.of(
            cluster,
            denied -> {
              throw new ToolFailure(denied);
            });
    ExportCredentialsResponse users = cluster.ask((one, reply) -> new UserAdmin(one).export(reply));
    SortedMap<String, String> configs = new TreeMap<>();
    DescribeConfigsResponse.DescribeConfigsResult described =
        cluster.ask(
            (one, reply) -> one.configs().describe(ConfigAdmin.Resource.allBrokers(), reply));
    for (var config : described.configs()) {
      if (config.value() instanceof String value) {
        configs.put(config.name(), value);
      } else {
        report.note("not copied: the secret config " + config.name());
      }
    }
    String id = repository.nextId(point.timeMs());
    return new Manifest(
        id,
        point.clusterId(),
        start.history(id),
        point.timeMs(),
        null,
        selection.text().isEmpty() ? null : selection.text(),
        !selection.has(InternalTopic.SCHEMAS),
        List.of(),
        settings,
        users.credentials().stream().map(Manifest.Credential::of).toList(),
        configs);
  }

  private Manifest withRecords(Manifest empty, BackupPoint point) {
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
    return new Manifest(
        empty.id(),
        empty.clusterId(),
        empty.history(),
        empty.timeMs(),
        marks.next(),
        empty.selection(),
        empty.schemasUnselected(),
        topics,
        empty.settings(),
        empty.credentials(),
        empty.clusterConfigs());
  }
}
