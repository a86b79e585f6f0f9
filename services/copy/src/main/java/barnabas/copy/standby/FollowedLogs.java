package barnabas.copy.standby;

import static java.util.Objects.requireNonNull;

import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Interruption;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.log.Append;
import barnabas.copy.log.Appends;
import barnabas.copy.log.ClusterLogs;
import barnabas.copy.log.LogCopy;
import barnabas.copy.log.PartitionFollower;
import barnabas.copy.log.PartitionFollower.Proof;
import barnabas.copy.log.PartitionFollowers;
import barnabas.copy.state.Point;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.schema.StagedBatches;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import barnabas.wire.TakeStandbyPointResponse.PointPartition;
import barnabas.world.Invariant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Has a follower for each partition of the source, and decides which of their appends wait for the
/// next point. Owned by the copier's thread.
///
/// An append is made at once unless a promotion at the last point would have to take it back. The
/// first that must wait, and all later ones of its partition, are staged until the next point is
/// stored.
final class FollowedLogs {
  /// The appends of a round that wait for its point.
  enum Waiting {
    /// There is no point to protect.
    NONE,
    /// Commit markers, batches after a gap, deletions, and positions in other topics.
    USUAL,
    /// The source has changed a topic, a setting or a schema, and the records may depend on that.
    ALL
  }

  private final Endpoint source;
  private final Claim claim;
  private final FollowedMetadata metadata;
  private final FollowedGroups groups;
  private final Staging staging;
  private final Appends direct;
  private final PartitionFollowers followers = new PartitionFollowers();
  private final Set<PartitionFollower> staged = new HashSet<>();

  /// Those that the last round has left unfinished, because the source stopped sending.
  private Set<PartitionFollower> unfinished = Set.of();

  private Map<String, TopicDefinition> originals = Map.of();
  private List<PartitionFollower> aimed = List.of();

  FollowedLogs(
      Endpoint source,
      Claim claim,
      FollowedMetadata metadata,
      FollowedGroups groups,
      Staging staging) {
    this.source = source;
    this.claim = claim;
    this.metadata = metadata;
    this.groups = groups;
    this.staging = staging;
    this.direct = new Appends(claim.endpoint());
  }

  /// Begins a round, and compares the histories where the source's leader has changed.
  ///
  /// @param proofs what the last point knows of the partitions that are not followed yet
  /// @return the followers of the goals
  List<PartitionFollower> aim(
      Point point,
      SortedMap<TopicPartition, PointPartition> goals,
      Map<TopicPartition, Proof> proofs) {
    originals = point.metadata().topics();
    var from = new ClusterLogs(source, originals);
    var to = new ClusterLogs(claim.endpoint(), metadata.copiesOf(originals));
    aimed =
        Interruption.unlessUnavailable(
            () ->
                followers.aim(from, to, goals, (each, _) -> proofs.getOrDefault(each, Proof.NONE)));
    return aimed;
  }

  static boolean hasSchemas(PartitionFollower follower) {
    return follower.partition.topic().equals(InternalTopic.SCHEMAS);
  }

  /// Copies up to the goals. Schemas come first: a promoted standby needs those of all its records.
  /// So do the partitions that have failed, since staging the others again and again would fill the
  /// disk.
  void copy(Waiting waiting) {
    var first =
        aimed.stream().filter(each -> hasSchemas(each) || unfinished.contains(each)).toList();
    for (List<PartitionFollower> part : List.of(first, aimed)) {
      try {
        new LogCopy(source, true)
            .run(part, (follower, append) -> take(follower, append, waiting), () -> false);
      } finally {
        unfinished =
            part.stream().filter(PartitionFollower::wantsRecords).collect(Collectors.toSet());
        direct.flush();
      }
      if (part.stream().anyMatch(each -> each.endOffset() < each.goal().endOffset())) {
        return;
      }
    }
  }

  /// Ends a round whose point will be stored.
  void finish() {
    Invariant.check(
        aimed.stream().allMatch(PartitionFollower::isAtGoal),
        "a point needs all its records",
        claim.state());
    for (PartitionFollower each : aimed) {
      // An election may take back a deletion that not all replicas have made.
      each.raiseStart(each.goal().lowWatermark(), append -> take(each, append, Waiting.ALL));
    }
    staged.clear();
  }

  /// Whether the standby has all that a follower has taken.
  boolean isApplied(PartitionFollower follower) {
    return !staged.contains(follower) && !FollowedGroups.replays(follower.partition.topic());
  }

  private void take(PartitionFollower follower, Append append, Waiting waiting) {
    TopicPartition partition = follower.partition;
    if (FollowedGroups.replays(partition.topic())) {
      append.batches().forEach(batch -> groups.replay(partition, batch));
      return;
    }
    TopicDefinition copy =
        staged.contains(follower) || waiting == Waiting.ALL ? null : copyOf(partition);
    if (copy != null && (waiting == Waiting.NONE || hasSchemas(follower))) {
      direct.add(partition, append.to(copy.topicId()));
      return;
    }
    int count = 0;
    for (int gapless = append.gaplessCount();
        copy != null && count < gapless && !needsPoint(partition, append.batches().get(count)); ) {
      count++;
    }
    if (count > 0) {
      direct.add(partition, append.part(0, count).to(requireNonNull(copy).topicId()));
    }
    if (count == 0 || count < append.batches().size()) {
      Append rest = count == 0 ? append : append.part(count, append.batches().size());
      staged.add(follower);
      staging.add(
          new StagedBatches(
              follower.sourceId,
              partition.partition(),
              rest.offset(),
              rest.startOffset(),
              rest.bytes()));
    }
  }

  /// A commit could tear its transaction, and a position could be ahead of its records.
  private static boolean needsPoint(TopicPartition partition, RecordBatch batch) {
    return ControlMarker.isCommit(batch)
        || StandbyState.Order.of(partition.topic()) == StandbyState.Order.POSITIONS;
  }

  /// Null while the standby lacks the partition.
  private @Nullable TopicDefinition copyOf(TopicPartition partition) {
    return metadata.copyOf(requireNonNull(originals.get(partition.topic())))
                instanceof TopicDefinition copy
            && partition.partition() < copy.partitionCount()
        ? copy
        : null;
  }
}
