package barnabas.metadata.command;

import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.LogReport;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import java.util.Comparator;
import java.util.List;

/// A broker's request to take its degraded replicas out of their ISRs. They also give up leadership
/// where another replica can take over without data loss.
///
/// @param reason for the controller's log
public record ResignFromIsr(int brokerId, long brokerEpoch, List<Replica> replicas, String reason)
    implements Command.WithVerdict {
  public ResignFromIsr {
    replicas = List.copyOf(replicas);
  }

  /// A resigning replica. It is skipped if its partition has another leader epoch by now.
  public record Replica(PartitionId id, int leaderEpoch) {}

  @Override
  public Decision<Verdict> decide(Situation situation) {
    if (!situation.image().isRegistered(brokerId, brokerEpoch)) {
      return Decision.nothing(Verdict.staleBroker(brokerId, brokerEpoch));
    }
    Elections elections = new Elections(situation, List.of());
    for (Replica replica : replicas) {
      PartitionId id = replica.id();
      PartitionState partition = elections.partition(id);
      if (partition != null && partition.leaderEpoch() == replica.leaderEpoch()) {
        elections.change(id, each -> each.resign(brokerId, elections.preference(id)));
      }
    }
    return elections.decision(
        Verdict.NONE, "broker " + brokerId + " resigns from the ISR: " + reason);
  }

  @Override
  public boolean urgent() {
    return true;
  }

  @Override
  public boolean repeatable() {
    return true;
  }

  /// The resignation of a degraded leader whose only successors are in the last known ELR. One
  /// takes over if the leader's log verifies it. Needs `Features.LOG_ENDS_LEVEL`.
  ///
  /// @param committedOffset with `flush.messages` above 1, every crashed replica shows a loss. It
  ///   then replaces a damaged leader if it reaches this offset. The largest number for other
  ///   topics
  public record WithLog(PartitionId id, int leaderEpoch, LogReport log, long committedOffset)
      implements Command.WithVerdict {

    @Override
    public Decision<Verdict> decide(Situation situation) {
      if (!hasSuccessor(situation.image())) {
        return Decision.nothing(Verdict.NONE);
      }
      Elections elections = new Elections(situation, List.of());
      Comparator<Integer> preference = elections.preference(id);
      elections.change(id, replicas -> replicas.resign(log, preference));
      return elections.decision(
          Verdict.NONE, "broker " + log.brokerId() + " resigns, after a comparison of the logs");
    }

    /// Whether the request would have an effect.
    public boolean hasSuccessor(ClusterImage image) {
      PartitionState partition = image.partition(id);
      return partition != null
          && partition.leaderEpoch() == leaderEpoch
          && partition.logReports().stream()
              .anyMatch(
                  other ->
                      image.isActive(other.brokerId())
                          && (other.isVerifiedBy(log)
                              || (log.isDamaged()
                                  && !other.isDamaged()
                                  && other.endOffset() >= committedOffset
                                  && partition.elr().isEmpty())));
    }

    @Override
    public boolean urgent() {
      return true;
    }
  }

  /// The planned resignation of a healthy leader that lacks old records of one follower, after
  /// tiering was switched off. Needs `Features.OWNERSHIP_LEVEL`.
  public record InFavourOf(PartitionId id, int leaderEpoch, int successorId)
      implements Command.WithVerdict {
    @Override
    public Decision<Verdict> decide(Situation situation) {
      if (!(situation.image().partition(id) instanceof PartitionState partition)
          || partition.leaderEpoch() != leaderEpoch
          || !partition.isr().containsAll(partition.replicas())) {
        return Decision.nothing(Verdict.NONE);
      }
      Elections elections = new Elections(situation, List.of());
      elections.change(
          id,
          replicas ->
              replicas.resign(
                  partition.leader(), Comparator.comparing(each -> each != successorId)));
      return elections.decision(
          Verdict.NONE,
          "broker " + partition.leader() + " resigns, to copy the records that were tiered");
    }

    @Override
    public boolean changesLeadersByPlan() {
      return true;
    }

    @Override
    public boolean repeatable() {
      return true;
    }
  }
}
