package barnabas.metadata.command;

import barnabas.metadata.config.Verdict;
import java.util.List;

/// Runs the pending elections when a controller becomes active: those that its predecessor left
/// unfinished, and those that only its own configs allow.
public record SettlePartitions() implements Command.WithVerdict {
  @Override
  public Decision<Verdict> decide(Situation situation) {
    Elections elections = new Elections(situation, List.of());
    elections.settleAll();
    return elections.decision(Verdict.NONE, "the new controller runs the pending elections");
  }

  @Override
  public boolean urgent() {
    return true;
  }
}
