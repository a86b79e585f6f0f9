package barnabas.metadata.command;

import barnabas.metadata.config.Verdict;

/// A read barrier that changes nothing. Like every command, it is answered once the requester's
/// image has everything that was committed when it was sent.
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
