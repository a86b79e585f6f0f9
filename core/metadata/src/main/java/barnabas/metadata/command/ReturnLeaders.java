package barnabas.metadata.command;

import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import java.util.List;

/// Moves leadership back to the preferred replicas. `PreferredLeaders` schedules it.
public record ReturnLeaders(List<PartitionId> partitions) implements Command.WithVerdict {
  public ReturnLeaders {
    partitions = List.copyOf(partitions);
  }

  /// Whether its preferred leader is in sync, but does not lead. One that moves is left alone.
  public static boolean isDisplaced(PartitionState partition) {
    int preferred = partition.replicas().getFirst();
    return partition.leader() != preferred
        && partition.move() == null
        && partition.isr().contains(preferred);
  }

  /// Below the minimum ISR a new leader could not determine the high watermark, so the old one
  /// stays.
  @Override
  public Decision<Verdict> decide(Situation situation) {
    Elections elections = new Elections(situation, List.of());
    for (PartitionId id : partitions) {
      PartitionState partition = elections.partition(id);
      if (partition != null && isDisplaced(partition) && elections.hasMinIsr(id)) {
        elections.change(id, Eligibility::preferFirst);
      }
    }
    return elections.decision(Verdict.NONE, "the preferred leaders have stayed in sync");
  }

  @Override
  public boolean changesLeadersByPlan() {
    return true;
  }
}
