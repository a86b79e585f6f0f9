package barnabas.metadata.command;

import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Tokens;
import barnabas.metadata.schema.Event;
import java.util.List;

/// Removes the delegation tokens that have expired.
///
/// @param nowMs the requester's wall clock
public record RemoveExpiredTokens(long nowMs) implements Command.WithVerdict {

  /// The command is idempotent.
  @Override
  public boolean repeatable() {
    return true;
  }

  @Override
  public Decision<Verdict> decide(Situation situation) {
    Tokens tokens = situation.image().users().tokens();
    List<Event> events =
        tokens.all().filter(each -> each.hasExpired(nowMs)).map(Tokens::removed).toList();
    return events.isEmpty()
        ? Decision.nothing(Verdict.NONE)
        : new Decision<>(
            events,
            Verdict.NONE,
            List.of(Note.info("expired delegation tokens removed: " + events.size())));
  }
}
