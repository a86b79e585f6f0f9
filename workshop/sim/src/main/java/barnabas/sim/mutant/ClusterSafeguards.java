package barnabas.sim.mutant;

import static barnabas.sim.mutant.Mutation.callsInstead;
import static barnabas.sim.mutant.Mutation.does;
import static barnabas.sim.mutant.Mutation.gives;
import static barnabas.sim.mutant.Safeguard.late;
import static barnabas.sim.mutant.Safeguard.soon;

import barnabas.sim.scenario.Seeds;
import java.util.List;
import java.util.stream.Stream;

/// Mutation tests for replication and the quorum. Each [Safeguard] removes one safety mechanism
/// from the product, and a simulated cluster must then fail a check.
final class ClusterSafeguards {
  private static final String ELECTION = "quorum.raft.Election";
  private static final String ELIGIBILITY = "metadata.command.Eligibility";
  private static final String PROGRESS = "replica.leader.CommitTracker";

  private static final List<Safeguard> QUORUM =
      List.of(
          late("sync a vote before it counts", gives("quorum.raft.RaftState", "voteIsUnsynced", 0)),
          late("deny votes to shorter logs", gives(ELECTION, "isUpToDate", 1)),
          soon("require a majority", gives("quorum.raft.VoterSet", "majority", 1)),
          late("step down without a quorum", gives("quorum.raft.LeaderRole", "hasActiveQuorum", 1)),
          late("elect at once when a leader dies", gives("quorum.raft.Raft", "died", null)),
          late(
              "replace the voter that lost its disk",
              gives("quorum.raft.VoterChanges", "seat", null)));

  private static final List<Safeguard> CONTROLLER =
      List.of(
          late("elect no unclean leader", gives("metadata.command.Elections", "allowsUnclean", 1)),
          late("elect no replica that lost its disk", gives(ELIGIBILITY, "lose", null)),
          late("empty the ELR at the minimum ISR", gives(ELIGIBILITY, "forgetEligible", null)),
          late("give a new leader a new epoch", gives(ELIGIBILITY, "needsNewLeaderEpoch", 0)),
          late(
              "reject ISR changes of a stale epoch",
              gives("metadata.command.AlterIsr", "check", "NONE")),
          late(
              "remove leadership from a restarted broker",
              gives("metadata.command.RegisterBroker", "restartReplicas", null)),
          late(
              "catch up on metadata before acting",
              gives("metadata.PendingRequests", "hasReached", 1)),
          late(
              "fence a silent broker", gives("metadata.controller.BrokerSession", "hasExpired", 0)),
          late(
              "unfence a broker that is back",
              gives("metadata.controller.BrokerSession", "hasRecovered", 0)),
          late(
              "apply what a snapshot changes",
              gives("metadata.image.ClusterDelta$Touched", "difference", null)));

  private static final List<Safeguard> REPLICATION =
      List.of(
          late(
              "truncate where epochs diverge",
              gives("replica.common.LogComparison", "diverges", 0)),
          late(
              "skip journal entries voided by a truncation",
              gives("log.recovery.LogSources", "journalFloor", 0)),
          late(
              "never truncate by high watermark",
              does("replica.follower.Follower", "start", "resume", "truncateToHighWatermark")),
          late(
              "report only synced offsets",
              callsInstead("replica.follower.Follower", "safeOffset", "safeOffset", "endOffset")),
          soon(
              "commit only replicated records", gives(PROGRESS, "safeAtFollowers", Long.MAX_VALUE)),
          late("commit nothing below the minimum ISR", gives(PROGRESS, "hasMinIsr", 1)),
          late(
              "join the ISR only when caught up",
              gives("replica.leader.IsrPolicy", "hasAllCommitted", 1)),
          late(
              "wait for a follower joining the ISR",
              gives("replica.leader.FollowerState", "isJoining", 0)),
          late("drop a follower that lags", gives("replica.leader.IsrPolicy", "keepsUp", 1)),
          late(
              "resign from the ISR when isolated",
              gives("replica.leader.IsrPolicy", "isCutOff", 0)),
          late(
              "resign from the ISR on a bad disk", gives("replica.ReplicaHealth", "problem", null)),
          late(
              "recognize retries of old batches",
              gives("log.producer.ProducerEntry", "holdsOlder", 0)),
          late(
              "drain a leader before an election",
              gives("replica.leader.Drain", "isReplicated", 1)),
          late("pause appends during a drain", gives("replica.leader.Drain", "pausesAppends", 0)),
          late("repair corruption from a replica", gives("replica.Replica", "repair", null)),
          late(
              "delete records on followers too",
              gives("replica.follower.Follower", "moveStart", null),
              gives("replica.leader.Followers", "lowWatermark", Long.MAX_VALUE)));

  private static final List<Safeguard> COORDINATORS =
      List.of(late("load only fully committed state", gives(PROGRESS, "isEstablished", 1)));

  private ClusterSafeguards() {}

  static List<Safeguard> all() {
    return Stream.of(QUORUM, CONTROLLER, REPLICATION, COORDINATORS)
        .flatMap(List::stream)
        .map(each -> each.in(Seeds.CLUSTERS))
        .toList();
  }
}
