package barnabas.copy.imports;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.Counts;
import barnabas.admin.text.Progress;
import barnabas.admin.text.Sizes;
import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Cause;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Report;
import barnabas.copy.cluster.WorkQueue;
import barnabas.copy.log.ClusterLogs;
import barnabas.copy.log.LogCopy;
import barnabas.copy.log.LogView;
import barnabas.copy.log.PartitionFollower;
import barnabas.copy.log.PartitionFollower.Proof;
import barnabas.copy.log.PartitionFollowers;
import barnabas.copy.state.GroupOffsets;
import barnabas.copy.state.Settings;
import barnabas.copy.state.SettingsAdmin;
import barnabas.metadata.schema.Event;
import barnabas.wire.ErrorCode;
import barnabas.wire.TakeStandbyPointResponse.PointPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Imports from a running cluster, in rounds: each updates the topics, and then copies records,
/// groups and settings. Owned by the command's thread.
///
/// The target's logs are the only record of the progress (ADR 28). So a failed round is simply
/// followed by another, and several runs may work at once.
public final class ImportRun {
  private static final long ROUND_MS = 10_000;
  private static final long IDLE_MS = 200;
  private static final long RETRY_MS = 1_000;

  private final ImportContext context;

  private final Endpoint source;
  private final Endpoint target;
  private final Report report;
  private final OffsetCopier offsets;
  private final LongAdder copiedBytes = new LongAdder();
  private final Set<TopicPartition> uncompared = ConcurrentHashMap.newKeySet();
  private final Set<String> imported = new HashSet<>();
  private Settings settings = Settings.NONE;
  private List<GroupOffsets> groups = List.of();
  private PartitionFollowers followers = new PartitionFollowers();
  private List<PartitionFollower> aimed = List.of();

  private String lastStatus = "";

  public ImportRun(ImportContext context) {
    this.context = context;
    source = context.source();
    target = context.target();
    report = context.report();
    offsets = new OffsetCopier(source, target, report);
  }

  /// Follows the source until no topic is being imported any more.
  ///
  /// @param status gets the [#status] after a round that has changed it
  public void follow(Consumer<String> status) {
    while (retrying(() -> round(false))) {

      if (!status().equals(lastStatus)) {
        lastStatus = status();
        status.accept(lastStatus);
      }
    }
  }

  /// Copies what the source has now.
  public void catchUp() {
    retrying(() -> round(true));
  }

  /// The offsets up to which the partitions are copied.
  SortedMap<TopicPartition, Long> copiedOffsets() {
    SortedMap<TopicPartition, Long> ends = new TreeMap<>();
    aimed.forEach(each -> ends.put(each.partition, each.endOffset()));
    return ends;
  }

  /// The source's groups, as the last round has read them.
  List<GroupOffsets> groups() {
    return groups;
  }

  /// The groups whose offsets the target has refused, or that are further there.
  SortedSet<String> differingGroups() {
    return offsets.differing();
  }

  public String status() {
    long behind =
        aimed.stream().mapToLong(each -> each.goal().endOffset() - each.endOffset()).sum();
    return "%s copied in %s; %s"
        .formatted(
            Sizes.format(copiedBytes.sum()),
            Counts.partitions(aimed.size()),
            behind == 0 ? "caught up" : Counts.of(behind, "offset") + " behind");
  }

  private boolean retrying(BooleanSupplier round) {
    for (boolean wasRefused = false; ; ) {
      try {
        return round.getAsBoolean();
      } catch (ToolFailure failure) {
        // The target refuses the batches of a topic that another command has just finished. The
        // next round leaves that topic out.
        boolean mayBeFinished = failure.code() == ErrorCode.INVALID_REQUEST;
        if (mayBeFinished ? wasRefused : !Endpoint.isTemporary(failure)) {
          throw failure;
        }
        wasRefused = mayBeFinished;
        followers = new PartitionFollowers();
        if (failure.code() == ErrorCode.LEADER_NOT_AVAILABLE) {
          report.note(Cause.TOPIC_UNAVAILABLE, failure.toString());
        } else if (!mayBeFinished) {
          report.note(failure + "; retrying");
        }
        target.pause(RETRY_MS);
      }
    }
  }

  /// @param isLast whether it lasts until the source's present records are copied
  /// @return whether any topic is being imported
  private boolean round(boolean isLast) {
    ImportPlan plan = ImportPlan.of(context);
    plan.noteSkipped(report, imported);
    if (!plan.sources().isEmpty()) {
      context.copySchemas(plan, false);
    }
    imported.addAll(plan.sources().keySet());
    var from = new ClusterLogs(source, plan.sources());
    var to =
        new ClusterLogs(
            target, context.topics().prepare(plan.sources(), plan.targets(), plan::origin));
    if (plan.sources().isEmpty()) {
      aimed = List.of();
      return false;
    }
    Map<TopicPartition, Long> starts = source.startOffsets(plan.partitions());
    long endMs = source.monotonicMs() + ROUND_MS;
    BooleanSupplier isOver = () -> !isLast && source.monotonicMs() > endMs;
    try (Progress progress = report.progress()) {
      copyRecords(from, to, starts, isOver, progress);
      copySettings();
      while (!isLast && !isOver.getAsBoolean()) {
        if (!copyRecords(from, to, starts, isOver, progress)) {
          source.pause(IDLE_MS);
        }
      }
    }
    return true;
  }

  /// Copies up to the source's present ends.
  ///
  /// @return whether there was anything to copy
  private boolean copyRecords(
      ClusterLogs from,
      ClusterLogs to,
      Map<TopicPartition, Long> starts,
      BooleanSupplier isOver,
      Progress progress) {
    // Kafka's leader epochs may be used twice, so they prove nothing. Each fetch still checks the
    // last one.
    SortedMap<TopicPartition, PointPartition> goals = new TreeMap<>();
    for (var end : source.endOffsets(starts.keySet()).entrySet()) {
      long start = requireNonNull(starts.get(end.getKey()));
      goals.put(
          end.getKey(), new PointPartition(start, end.getValue(), 0, Integer.MAX_VALUE, 0, start));
    }
    aimed = followers.aim(from, to, goals, (each, log) -> resume(each, log, starts));
    aimed.forEach(each -> ImportLane.require(each.partition, each.fault()));
    boolean hasWork = aimed.stream().anyMatch(PartitionFollower::wantsRecords);
    WorkQueue.forEach(
        LogCopy.lanes(source, aimed),
        source,
        (reader, lane, stopped) ->
            target.withOwnConnections(
                writer ->
                    new ImportLane(
                            context, from.over(reader), to.over(writer), uncompared, copiedBytes)
                        .copy(lane, () -> stopped.getAsBoolean() || isOver.getAsBoolean())),
        () -> progress.report(copiedBytes.sum() >> 20, "MiB copied", -1));
    return hasWork;
  }

  private Proof resume(TopicPartition partition, LogView copy, Map<TopicPartition, Long> starts) {
    if (copy.startOffset() > requireNonNull(starts.get(partition))) {
      report.note(partition + ": the source has first records that are deleted here");
    }
    if (copy.endOffset() > copy.startOffset()) {
      uncompared.add(partition);
    }
    return Proof.NONE;
  }

  /// ACLs, quotas and group configs belong to the whole cluster, so single topics leave them out.
  private void copySettings() {
    if (!context.selection().namesTopics()) {
      List<String> denied = new ArrayList<>();
      Settings present = new SettingsAdmin(source).read(denied::add);
      denied.forEach(line -> report.note("not copied: " + line));
      // Settings that can't be read are not deleted ones.
      List<Event> changes =
          denied.isEmpty() ? present.changesFrom(settings) : present.without(settings).all();
      new SettingsAdmin(target).apply(changes).forEach(each -> report.note(each.toString()));
      settings = denied.isEmpty() ? present : settings;
    }
    groups = offsets.copy(copiedOffsets());
  }
}
