package barnabas.metadata.command;

import barnabas.metadata.config.Verdict;

/// Changes nothing. Like every answer, its own comes once the asker's image has all that was
/// committed when it asked.
public record ReadIndex() implements Command<Verdict> {
  @Override
  public Decision<Verdict> decide(Situation situation) {
    return Decision.nothing(Verdict.NONE);
  }

  @Override
  public Verdict refused(Verdict refusal) {
    return refusal;
  }

  @Override
  public boolean repeatable() {
    return true;
  }
}
