package barnabas.copy.standby;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Names;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.state.KeptGroups;
import barnabas.metadata.command.TopicSettings;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.StandbyState.Role;
import barnabas.metadata.schema.StagedPoint;
import barnabas.world.Invariant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Makes a standby a primary at its last point, without the source. Each step can be repeated, and
/// producers are refused until the last one.
///
/// @param isForced whether to go on without a complete point
public record Promotion(Site site, KeptGroups kept, boolean isForced) {

  private record Promoted(long partitionsWithAborts, int sourceLeaderEpoch) {}

  /// The role PROMOTING can't be given up again, so the obstacles are looked for before it is
  /// taken.
  public long run() {
    StandbyState state = site.state();
    if (!state.isPrimary() && state.role() != Role.PROMOTING) {
      PromotionPlan.of(site).require(kept, isForced);
    }
    return run(state);
  }

  /// @param checked a state in which [PromotionPlan#require] has passed
  /// @return the number of partitions in which a transaction was aborted
  public long run(StandbyState checked) {
    StandbyState state = checked;
    var promoted = new Promoted(0, 0);
    if (!state.isPrimary()) {
      site.endpoint().requireVisible("this user", Site::isCopied);
      // The open transactions of a closing primary still have their coordinators.
      if (state.role() != Role.CLOSING) {
        try (Claim claim = site.claim(state, Role.PROMOTING, state.source())) {
          promoted = promote(claim);
          state = claim.state();
        }
      }
      state = site.open(state, promoted.sourceLeaderEpoch);
    }
    try (Claim claim = site.join(state)) {
      Staging.delete(claim);
    }
    return promoted.partitionsWithAborts;
  }

  private Promoted promote(Claim claim) {
    Endpoint standby = claim.endpoint();
    Staging staging = Staging.open(claim);
    Collection<TopicDefinition> before = site.topics().values();
    claim.fence(before);
    LastPoint last = LastPoint.of(standby, staging, () -> before);
    String fault = last == null ? PromotionPlan.NO_POINT : last.fault();
    if (!fault.isEmpty() && !isForced) {
      throw new ToolFailure(PromotionPlan.whyTorn(fault));
    }
    Collection<TopicDefinition> topics =
        last instanceof LastPoint.Readable readable ? applyPoint(before, claim, readable) : before;
    SortedMap<TopicPartition, Long> ends = claim.fence(topics);
    StagedPoint point = last == null ? StagedPoint.DEFAULT : last.reachedPart(topics, ends);
    var open = OpenTransactions.of(standby, topics, point);
    rememberEnds(claim, topics, ends, open);
    open.end(standby, ends);
    Invariant.check(
        OpenTransactions.of(standby, topics, StagedPoint.DEFAULT).open().isEmpty(),
        "no transaction may stay open without a coordinator",
        claim.state());
    return new Promoted(
        open.partitionsWithAborts(),
        point.topics().stream().flatMap(each -> each.leaderEpochs().stream()).reduce(0, Math::max));
  }

  /// @return the topics that the standby has afterwards
  private Collection<TopicDefinition> applyPoint(
      Collection<TopicDefinition> topics, Claim claim, LastPoint.Readable last) {
    var replay = new PointReplay(last.replay().staging(), last.replay().stored(), topics);
    PointReplay.Result result = replay.apply(claim, last.preview().incomplete());
    SortedMap<String, String> refused = result.refusedGroups();
    refused.keySet().removeIf(kept::has);
    if (!refused.isEmpty()) {
      throw new ToolFailure(
          "the groups %s refuse their offsets (%s); remove the cause or name them with --keep-offsets, and run this command again"
              .formatted(Names.list(refused.keySet()), refused.firstEntry().getValue()));
    }
    return result.topics();
  }

  /// Stores up to where each topic equals its source, for dead letters, queries, tables and the
  /// rejoin. A topic that follows nothing any more has got that in an earlier attempt.
  private static void rememberEnds(
      Claim claim,
      Collection<TopicDefinition> topics,
      Map<TopicPartition, Long> ends,
      OpenTransactions open) {
    SortedMap<String, SortedMap<String, @Nullable String>> changes = new TreeMap<>();
    for (TopicDefinition topic : topics) {
      String sourceId = FollowedTopics.sourceIdOf(topic);
      if (sourceId.isEmpty()) {
        continue;
      }
      List<Long> copied = new ArrayList<>();
      List<Long> stable = new ArrayList<>();
      for (TopicPartition partition : topic.partitions()) {
        copied.add(requireNonNull(ends.get(partition)));
        stable.add(open.firstAborted(partition).orElse(copied.getLast()));
      }
      SortedMap<String, @Nullable String> change = new TreeMap<>();
      change.put(StandbyState.SOURCE_TOPIC_ID, null);
      change.put(StandbyState.DIVERGENCE, null);
      change.put(
          TopicSettings.FORMER_IDS, topic.formerIds().configOfCopy(sourceId, copied, stable));
      changes.put(topic.name(), change);
    }
    claim.endpoint().configure(changes);
  }
}
