package barnabas.metadata.command;

import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.PartitionId;
import java.util.List;

/// Completes reassignments that remove the current leader, once its successor has all its records.
/// `DepartingLeaders` schedules it.
public record FinishMoves(List<PartitionId> partitions) implements Command.WithVerdict {
  public FinishMoves {
    partitions = List.copyOf(partitions);
  }

  @Override
  public Decision<Verdict> decide(Situation situation) {
    Elections elections = new Elections(situation, List.of());
    for (PartitionId id : partitions) {
      if (elections.partition(id) != null) {
        elections.change(id, _ -> {});
      }
    }
    return elections.decision(Verdict.NONE, "the departing leaders are drained");
  }

  @Override
  public boolean changesLeadersByPlan() {
    return true;
  }

  @Override
  public boolean urgent() {
    return true;
  }
}
