package barnabas.broker.api.access;

import barnabas.auth.Bytes;
import barnabas.auth.DelegationToken;
import barnabas.auth.Principal;
import barnabas.auth.TokenKey;
import barnabas.auth.UserIdentity;
import barnabas.broker.api.common.AdminContext;
import barnabas.broker.session.Login;
import barnabas.broker.session.RequestContext;
import barnabas.metadata.command.SetTokenExpiry;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Tokens;
import barnabas.wire.ErrorCode;
import barnabas.wire.ResponseMessage;
import java.nio.ByteBuffer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// The checks and steps that the handlers of delegation tokens share.
record TokenRequests(AdminContext parts) {
  /// The requests have no timeout of their own.
  static final int TIMEOUT_MS = 30_000;

  /// The node's key; null if the request is refused, and thereby answered. A token cannot be used
  /// to get or prolong a token, or it would never expire. Nor can a login with groups: the token
  /// would have none, and so escape their denials.
  @Nullable TokenKey admit(RequestContext context) {
    if (context.authorizer().enforcesAcls()
        && Login.identity(context.session()).groups().stream()
            .anyMatch(group -> !group.equals(UserIdentity.LAST_GROUPS))) {
      refuse(
          context,
          Verdict.of(
              ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
              "A login with groups can only remove delegation tokens."));
      return null;
    }
    return admitToRemove(context);
  }

  private @Nullable TokenKey admitToRemove(RequestContext context) {
    Login login = context.session().login();
    if (context.session().principal().equals(Principal.ANONYMOUS)
        || (login != null && login.isByToken())) {
      context.fail(
          ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
          "The client has no credential of its own.");
      return null;
    }
    TokenKey key = context.session().authenticationContext().tokenKey();
    if (key == null) {
      context.fail(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED, "The node has no secret key.");
    }
    return key;
  }

  Tokens stored() {
    return parts.image().users().tokens();
  }

  long nowMs() {
    return parts.controller().loop().wallMs();
  }

  /// The period for which a creation or renewal makes a token valid.
  long renewalMs(long wantedMs) {
    return limited(wantedMs, "delegation.token.expiry.time.ms");
  }

  long lifetimeMs(long wantedMs) {
    return limited(wantedMs, "delegation.token.max.lifetime.ms");
  }

  /// The end of a period, without overflow.
  static long end(long nowMs, long periodMs) {
    return nowMs + Math.min(periodMs, Long.MAX_VALUE - nowMs);
  }

  /// Gives a token a new expiry, and answers the request.
  ///
  /// @param verb for the audit log
  /// @param periodMs from now; negative to remove the token
  /// @param response for the new expiry
  void setExpiry(
      RequestContext context,
      String verb,
      ByteBuffer hmac,
      long periodMs,
      LongFunction<ResponseMessage> response) {
    if ((periodMs < 0 ? admitToRemove(context) : admit(context)) == null) {
      return;
    }
    DelegationToken token = stored().withFingerprint(TokenKey.fingerprint(Bytes.copy(hmac)));
    if (token == null) {
      context.fail(ErrorCode.DELEGATION_TOKEN_NOT_FOUND, "There is no such token.");
      return;
    }
    long nowMs = nowMs();
    var command =
        new SetTokenExpiry(
            token.id(), context.session().principal(), nowMs, end(nowMs, Math.max(-1, periodMs)));
    parts
        .controller()
        .submit(
            context,
            command,
            TIMEOUT_MS,
            answer ->
                finish(context, verb, token, answer.verdict(), response.apply(answer.expiryMs())));
  }

  /// Audits a change, and answers. The responses have no field for a message, so it is logged.
  static void finish(
      RequestContext context,
      String verb,
      DelegationToken token,
      Verdict verdict,
      ResponseMessage success) {
    String action = "%s delegation token %s of %s".formatted(verb, token.id(), token.owner());
    AdminAudit.write(context, action, verdict.code());
    if (verdict.refused()) {
      refuse(context, verdict);
    } else {
      context.answer(success);
    }
  }

  static void refuse(RequestContext context, Verdict verdict) {
    String message = String.valueOf(verdict.message());
    context.noteRefusal(message);
    context.fail(verdict.code(), message);
  }

  /// @param wantedMs 0 or less for the limit itself
  private long limited(long wantedMs, String key) {
    long limitMs = parts.configs().brokerNumber(parts.image(), key);
    return wantedMs > 0 ? Math.min(wantedMs, limitMs) : limitMs;
  }
}
