package barnabas.copy.standby;

import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Interruption;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.log.ClusterLogs;
import barnabas.copy.log.Comparison;
import barnabas.copy.log.PartitionFollower;
import barnabas.copy.log.PartitionFollower.Proof;
import barnabas.copy.standby.FollowedLogs.Waiting;
import barnabas.copy.state.GroupUpdates;
import barnabas.copy.state.Point;
import barnabas.copy.state.Points;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.schema.StagedPoint;
import barnabas.metadata.schema.StagedPoint.CoveredTopic;
import barnabas.metadata.schema.StagedPoint.DecidedCommit;
import barnabas.wire.ErrorCode;
import barnabas.wire.TakeStandbyPointResponse.PointCommit;
import barnabas.wire.TakeStandbyPointResponse.PointPartition;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Copies the source to the standby in rounds (ADR 46). Owned by the command's thread.
///
/// A round takes a point at the source, copies all partitions up to it, stores the point, and only
/// then applies what was staged. Whenever the round is interrupted, the last stored point and the
/// direct appends since then are a state that can be promoted.
final class Copier {
  /// A round with more offsets to copy catches up: it changes the metadata before the records,
  /// since staging them all could fill a disk.
  private static final long CATCH_UP_OFFSETS = 100_000;

  private final Endpoint source;
  private final Claim claim;
  private final Points points;
  private final Staging staging;
  private final FollowedMetadata metadata;
  private final FollowedGroups groups;
  private final FollowedLogs logs;

  /// Null until the first copy is complete.
  private @Nullable StagedPoint last;

  private PointReplay.Result applied = PointReplay.Result.NONE;

  /// The source's newest mark that is known to follow the standby's history; empty if there is
  /// none.
  private String mark;

  /// The offset in [#staging] of the next point's first entry.
  private long firstOffset;

  /// Whether a change waits for the next point, and all records with it.
  private boolean hasChange;

  private int partitionCount;

  /// Finishes the work of the previous copier.
  Copier(Endpoint source, Claim claim) {
    this.source = source;
    this.claim = claim;
    points =
        new Points(source, !CopierOptions.parse(claim.state().source().options()).skipsUsers());
    var resumed = new Resumption(claim, points).run();
    staging = resumed.staging();
    last = resumed.point();
    applied = resumed.applied();
    mark = resumed.mark();
    metadata = new FollowedMetadata(source, claim);
    groups = new FollowedGroups(source, staging.copiedGroups(last));
    logs = new FollowedLogs(source, claim, metadata, groups, staging);
    firstOffset = staging.nextOffset();
  }

  /// The changes that the standby has refused, although points are stored.
  List<String> warnings() {
    List<String> all = new ArrayList<>(applied.refusedSettings());
    all.addAll(metadata.warnings());
    applied
        .refusedGroups()
        .forEach((group, reason) -> all.add(GroupUpdates.refusal(group, reason)));
    return all;
  }

  /// The groups that lack their offsets of the last point.
  Set<String> refusedGroups() {
    return applied.refusedGroups().keySet();
  }

  /// The settings of the last point that the standby lacks.
  List<String> refusedSettings() {
    return applied.refusedSettings();
  }

  /// The followed partitions.
  int partitionCount() {
    return partitionCount;
  }

  /// @return why no point was stored; null if one was
  /// @throws ToolFailure after which only a new copier can continue
  @Nullable Interruption round() {
    try {
      copyUpTo(Interruption.unlessUnavailable(() -> points.take(mark)));
      return null;
    } catch (Interruption obstacle) {
      return obstacle;
    }
  }

  private void copyUpTo(Point point) {
    Pairing.requireSource(claim.state(), StandbyState.parse(point.response().state()));
    MetadataChanges changes = metadata.changesTo(point.metadata());
    boolean isProven = requireSameHistory(point, changes);
    SortedMap<TopicPartition, PointPartition> goals =
        point.goals(name -> metadata.selects(name) || FollowedGroups.replays(name));
    partitionCount = goals.size();
    Map<TopicPartition, Proof> covered =
        last == null ? Map.of() : new PointTopics(metadata.copies().values()).ends(last);
    List<PartitionFollower> followers = logs.aim(point, goals, isProven ? covered : Map.of());
    compareStarts(followers);
    requireNoFault(followers, covered);
    mark = point.response().mark();

    if (last == null || backlog(followers) > CATCH_UP_OFFSETS) {
      if (hasChange) {
        throw new ToolFailure(
            ErrorCode.OFFSET_NOT_AVAILABLE, "the backlog has grown too large to be staged");
      }
      (last == null ? changes : changes.withoutDeletions(metadata.copies()))
          .apply(claim, metadata.copies());
      changes = metadata.changesTo(point.metadata());
      hasChange = !changes.deletions().isEmpty() && changes.concernsAllTopics();
    } else {
      hasChange |= hasChange(changes, followers);
    }
    changes.validate(claim, metadata.copies());
    logs.copy(last == null ? Waiting.NONE : hasChange ? Waiting.ALL : Waiting.USUAL);
    requireNoFault(followers, covered);
    if (!followers.stream().allMatch(PartitionFollower::isAtGoal)) {
      throw new Interruption(
          "the source has compacted, deleted or replaced records during this round; the next round covers that");
    }
    goals.keySet().removeIf(each -> FollowedGroups.replays(each.topic()));
    store(point, goals, changes);
  }

  /// The standby may have the only copy of what a source has lost by a start on older files.
  ///
  /// @return false if nothing shows that the source's leader epochs mean what they did
  private boolean requireSameHistory(Point point, MetadataChanges changes) {
    if (mark.isEmpty()) {
      // Release 0.5 stored no mark. A broker that has kept running shows the same.
      boolean hasKeptRunning =
          last != null
              && !Collections.disjoint(last.incarnations(), point.response().incarnations());
      if (hasKeptRunning || changes.deletions().isEmpty()) {
        return hasKeptRunning;
      }
    }
    return switch (point.history()) {
      case EQUAL -> true;
      case DIFFERENT ->
          throw claim.diverged("metadata", "it has lost changes, as after a start on older files");
      case UNKNOWN ->
          throw claim.diverged(
              "metadata",
              "after its brokers' restarts, nothing shows that they have not started on older files");
    };
  }

  /// A source that has lost nothing but a deletion of old records has the same ends as before.
  private void compareStarts(List<PartitionFollower> followers) {
    Map<Uuid, List<Long>> earlier = new HashMap<>();
    if (last != null) {
      last.topics().forEach(each -> earlier.put(each.topicId(), each.lowWatermarks()));
    }
    for (PartitionFollower each : followers) {
      List<Long> starts = earlier.getOrDefault(each.sourceId, List.of());
      if (each.partition.partition() < starts.size()) {
        each.requireDeletedBefore(starts.get(each.partition.partition()));
      }
    }
  }

  private static long backlog(List<PartitionFollower> followers) {
    return followers.stream()
        .filter(each -> !FollowedGroups.replays(each.partition.topic()))
        .mapToLong(
            each -> each.goal().endOffset() - Math.max(each.endOffset(), each.goal().startOffset()))
        .sum();
  }

  /// A setting that the standby has refused is in every point, and must not double all writes.
  private boolean hasChange(MetadataChanges changes, List<PartitionFollower> followers) {
    boolean isRepeated =
        last != null && !refusedSettings().isEmpty() && changes.equals(MetadataChanges.of(last));
    return (!changes.isEmpty() && !isRepeated)
        || followers.stream()
            .filter(FollowedLogs::hasSchemas)
            .anyMatch(PartitionFollower::wantsRecords);
  }

  /// The standby may have the only copy of a diverged topic's last records. So the topic is copied
  /// again unasked only if it is newer than the last point, or if there is no point and the source
  /// is not known to have lost anything.
  private void requireNoFault(
      List<PartitionFollower> followers, Map<TopicPartition, Proof> covered) {
    for (PartitionFollower each : followers) {
      if (!(each.fault() instanceof Comparison fault)) {
        continue;
      }
      String topic = each.partition.topic();
      String reason = "partition %d: %s".formatted(each.partition.partition(), fault.reason());
      // Perhaps only staged batches differ, which a new copier discards.
      if (logs.isApplied(each) && metadata.copies().get(topic) instanceof TopicDefinition copy) {
        if (covered.containsKey(new TopicPartition(topic, 0))
            || (last == null && fault.result() == Comparison.Result.DIFFERENT)) {
          // Retention at the source may remove the evidence.
          claim.endpoint().configure(topic, Map.of(StandbyState.DIVERGENCE, reason));
          throw claim.diverged(topic, reason);
        }
        claim.delete(List.of(copy));
      }
      throw new ToolFailure(
          ErrorCode.OFFSET_NOT_AVAILABLE, topic + " has changed at the source: " + reason);
    }
  }

  private void store(
      Point point, SortedMap<TopicPartition, PointPartition> goals, MetadataChanges changes) {
    logs.finish();
    groups.changes(point, goals).forEach(staging::add);
    var originals = new ClusterLogs(source, point.metadata().topics());
    Map<String, CoveredTopic> covered = new LinkedHashMap<>();
    goals.forEach(
        (partition, goal) -> {
          CoveredTopic topic =
              covered.computeIfAbsent(
                  partition.topic(),
                  _ ->
                      new CoveredTopic(
                          originals.idOf(partition),
                          new ArrayList<>(),
                          new ArrayList<>(),
                          new ArrayList<>()));
          topic.endOffsets().add(goal.endOffset());
          topic.leaderEpochs().add(goal.leaderEpoch());
          topic.lowWatermarks().add(goal.lowWatermark());
        });
    List<DecidedCommit> commits = new ArrayList<>();
    for (PointCommit each : point.response().commits()) {
      var partition = new TopicPartition(each.topic(), each.partition());
      if (goals.containsKey(partition)) {
        Uuid id = originals.idOf(partition);
        commits.add(new DecidedCommit(id, each.partition(), each.producerId(), each.decidedMs()));
      }
    }
    last =
        changes.addTo(
            StagedPoint.DEFAULT
                .withTimeMs(point.timeMs())
                .withFirstOffset(firstOffset)
                .withTopics(List.copyOf(covered.values()))
                .withCommits(commits)
                .withIncarnations(point.response().incarnations())
                .withHistoryMark(mark)
                .withGroups(groups.hashes())
                .withRoundMs(source.wallMs() - point.timeMs()));
    Staging.Stored stored = staging.store(last, point.response().nextProducerId());
    firstOffset = staging.nextOffset();
    hasChange = false;
    applied = new PointReplay(staging, stored, metadata.copies()).apply(claim, _ -> true);
    groups.applied(refusedGroups());
  }
}
