package barnabas.metadata.command;

import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An administrator's request for preferred or unclean leader elections (KIP-460).
///
/// @param unclean whether partitions without a leader get any active replica, even one that lacks
///   committed records; else partitions get their preferred leader, if that is in sync
/// @param partitions null for all partitions that need an election
public record ElectLeaders(boolean unclean, @Nullable List<PartitionId> partitions)
    implements Command<ElectLeaders.Answer> {
  public ElectLeaders {
    partitions = partitions == null ? null : List.copyOf(partitions);
  }

  /// The result of the request, and of each partition in request order.
  public record Answer(Verdict refusal, List<Result> partitions) {}

  /// The result for one partition.
  public record Result(PartitionId id, Verdict refusal) {}

  @Override
  public Decision<Answer> decide(Situation situation) {
    Elections elections = new Elections(situation, List.of());
    List<Result> results = new ArrayList<>();
    for (PartitionId id : partitions == null ? elections.select(this::needs) : partitions) {
      results.add(new Result(id, elect(elections, id)));
    }
    return elections.decision(
        new Answer(Verdict.NONE, List.copyOf(results)),
        unclean ? "unclean elections were requested" : "preferred leader elections were requested");
  }

  @Override
  public boolean changesLeadersByPlan() {
    return !unclean;
  }

  @Override
  public Answer refused(Verdict refusal) {
    List<PartitionId> named = partitions == null ? List.of() : partitions;
    return new Answer(refusal, named.stream().map(id -> new Result(id, refusal)).toList());
  }

  @Override
  public boolean urgent() {
    return true;
  }

  private boolean needs(PartitionState partition) {
    return unclean ? partition.leaderless() : partition.leader() != partition.replicas().getFirst();
  }

  private Verdict elect(Elections elections, PartitionId id) {
    PartitionState partition = elections.partition(id);
    if (partition == null) {
      return Verdict.of(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "There is no such partition.");
    }
    if (!needs(partition)) {
      return Verdict.of(
          ErrorCode.ELECTION_NOT_NEEDED, "Leader election not needed for topic partition.");
    }
    if (unclean) {
      return needs(elections.electUncleanly(id))
          ? Verdict.of(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE, "All its replicas are fenced.")
          : Verdict.NONE;
    }
    if (!needs(elections.change(id, Eligibility::preferFirst))) {
      return Verdict.NONE;
    }
    return Verdict.of(
        ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE,
        partition.isr().contains(partition.replicas().getFirst())
            ? "The leader did not confirm in time that the preferred leader has all records. Try again."
            : "The preferred leader is not in sync.");
  }
}
