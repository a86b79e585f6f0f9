package barnabas.metadata.command;

import barnabas.auth.DelegationToken;
import barnabas.auth.Principal;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Tokens;
import barnabas.wire.ErrorCode;
import java.util.List;

/// Renews or expires a delegation token (KIP-48).
///
/// @param principal who asks
/// @param nowMs the requester's wall clock
/// @param expiryMs the wanted expiry; before `nowMs` to remove the token, even an expired one
public record SetTokenExpiry(String tokenId, Principal principal, long nowMs, long expiryMs)
    implements Command<SetTokenExpiry.Answer> {

  /// @param expiryMs the token's expiry from now on; -1 if the command is refused
  public record Answer(Verdict verdict, long expiryMs) {}

  @Override
  public Answer refused(Verdict refusal) {
    return new Answer(refusal, -1);
  }

  @Override
  public Decision<Answer> decide(Situation situation) {
    DelegationToken token = situation.image().users().token(tokenId);
    if (token == null) {
      return refuse(ErrorCode.DELEGATION_TOKEN_NOT_FOUND, "There is no such token.");
    } else if (!token.isRenewableBy(principal)) {
      return refuse(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH, "Neither owner nor renewer.");
    } else if (expiryMs < nowMs) {
      return new Decision<>(List.of(Tokens.removed(token)), new Answer(Verdict.NONE, nowMs));
    } else if (token.hasExpired(nowMs)) {
      return refuse(ErrorCode.DELEGATION_TOKEN_EXPIRED, "The token has expired.");
    }
    DelegationToken next = token.expiringAt(expiryMs);
    return new Decision<>(List.of(Tokens.set(next)), new Answer(Verdict.NONE, next.expiryMs()));
  }

  private Decision<Answer> refuse(ErrorCode error, String message) {
    return Decision.nothing(refused(new Verdict(error, message)));
  }
}
