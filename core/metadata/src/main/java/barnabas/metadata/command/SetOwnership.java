package barnabas.metadata.command;

import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.Ownership;
import barnabas.wire.ErrorCode;
import java.util.List;

/// Changes the cluster's claim to a store, unless another change came first.
public record SetOwnership(Ownership.Store store, Ownership next) implements Command.WithVerdict {
  @Override
  public Decision<Verdict> decide(Situation situation) {
    Ownership before = situation.image().remoteLogs().ownership(store);
    Verdict level =
        Features.check(situation.image(), Features.OWNERSHIP_LEVEL, "The ownership of a store");
    if (level.refused() || before.equals(next)) {
      return Decision.nothing(level);
    }
    return next.version() == before.version() + 1
        ? new Decision<>(List.of(next.event(store)), Verdict.NONE)
        : Decision.nothing(
            Verdict.of(ErrorCode.INVALID_UPDATE_VERSION, "another broker has changed the claim"));
  }

  @Override
  public boolean repeatable() {
    return true;
  }

  /// Urgent, because a full disk may be freed only by an upload, and an upload needs the ownership
  /// of the store.
  @Override
  public boolean urgent() {
    return true;
  }
}
