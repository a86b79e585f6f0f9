package barnabas.metadata.command;

import static barnabas.wire.ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
import static barnabas.wire.ErrorCode.POLICY_VIOLATION;

import barnabas.auth.DelegationToken;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.Tokens;
import barnabas.metadata.schema.Event;
import java.util.ArrayList;
import java.util.List;

/// Stores a new delegation token (KIP-48). The requester generates its id, because the controller's
/// random numbers are derived from a seed.
///
/// @param needsUser whether the requester has authenticated as a stored user. Its connection
///   outlives the user's deletion, and must not get a new credential then
public record CreateToken(DelegationToken token, boolean needsUser) implements Command.WithVerdict {
  static final int TOKENS_MAX = 10_000;
  static final int TOKENS_OF_OWNER_MAX = 1_000;
  static final int RENEWERS_MAX = 20;

  /// For all principals of one token together.
  private static final int CHARACTERS_MAX = 2_048;

  @Override
  public Decision<Verdict> decide(Situation situation) {
    Verdict level = Features.check(situation.image(), Features.TOKENS_LEVEL, "A delegation token");
    if (level.refused()) {
      return Decision.nothing(level);
    }
    if (needsUser && !situation.image().users().has(token.requester().name())) {
      return Decision.nothing(
          Verdict.of(DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, "The requester was deleted."));
    }
    Tokens tokens = situation.image().users().tokens();
    List<Event> events = new ArrayList<>();
    Verdict verdict = check(tokens);
    if (verdict.refused()) {
      // Expired tokens give way to a new one.
      events.addAll(new RemoveExpiredTokens(token.issueMs()).decide(situation).events());
      verdict = check(situation.image().with(events).users().tokens());
    }
    if (!verdict.refused()) {
      events.add(Tokens.set(token));
    }
    return new Decision<>(events, verdict);
  }

  private Verdict check(Tokens tokens) {
    String principals = "" + token.owner() + token.requester() + token.renewers();
    if (token.renewers().size() > RENEWERS_MAX || principals.length() > CHARACTERS_MAX) {
      return Verdict.of(
          POLICY_VIOLATION,
          "A token has at most %d renewers, and %d characters in its principals.",
          RENEWERS_MAX,
          CHARACTERS_MAX);
    }
    long owned = tokens.all().filter(each -> each.owner().equals(token.owner())).count();
    return tokens.byId().size() < TOKENS_MAX && owned < TOKENS_OF_OWNER_MAX
        ? Verdict.NONE
        : Verdict.of(
            POLICY_VIOLATION,
            "There are at most %d tokens, and %d of one owner.",
            TOKENS_MAX,
            TOKENS_OF_OWNER_MAX);
  }
}
