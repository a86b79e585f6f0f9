package barnabas.metadata.command;

import barnabas.metadata.config.Verdict;

/// A read barrier that changes nothing. Like every command, it is answered once the requester has
/// all metadata that was committed before the request.
public record ReadIndex() implements Command.WithVerdict {
  @Override
  public Decision<Verdict> decide(Situation situation) {
    return Decision.nothing(Verdict.NONE);
  }

  @Override
  public boolean repeatable() {
    return true;
  }
}
