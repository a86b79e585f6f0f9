package barnabas.broker.session;

import barnabas.auth.Audit;
import barnabas.auth.ListenerSecurity;
import barnabas.auth.ListenerSecurity.EnabledMechanism;
import barnabas.auth.Principal;
import barnabas.auth.ScramUsers;
import barnabas.auth.ServerExchange.Accepted;
import barnabas.auth.UsedPassword;
import barnabas.auth.UserIdentity;
import barnabas.wire.ApiKey;
import barnabas.wire.ErrorCode;
import barnabas.wire.ResponseMessage;
import barnabas.wire.SaslAuthenticateResponse;
import barnabas.wire.SaslHandshakeResponse;
import barnabas.world.Connection;
import barnabas.world.Loop;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The SASL state machine of one session: it decides which requests are allowed, and when. Owned by
/// that session.
///
/// Before authentication, a client may send only ApiVersions and SASL requests: a limited number,
/// one at a time, and within a time limit. An authentication may expire; the client renews it by
/// another [LoginAttempt] on the same connection (KIP-368). Other requests continue meanwhile, as
/// long as the old authentication is valid. An authentication ends with its password or token.
public final class Login {
  private static final int EARLY_REQUESTS_MAX = 16;

  private final Session session;
  private final Connection connection;
  private final Loop loop;
  private final ListenerSecurity security;
  private Loop.Timer deadline;
  private int earlyRequests;
  private String clientId = "";

  /// The request whose answer all later ones wait for.
  private @Nullable RequestContext awaited;

  private @Nullable BareHandshake bareHandshake;
  private @Nullable LoginAttempt attempt;
  private @Nullable Grant grant;
  private boolean failed;

  /// The users with which the grant was last found valid.
  private @Nullable ScramUsers checkedUsers;

  Login(Session session, Connection connection) {
    this.session = session;
    this.connection = connection;
    this.loop = session.listenerContext().loop();
    this.security = session.listenerContext().security();
    this.deadline = loop.after(security.limits().timeoutMs(), this::timeOut);
  }

  /// Continues the authentication of a connection that has moved from another loop.
  Login(Session session, Connection connection, State state) {
    this(session, connection);
    deadline.cancel();
    grant = state.grant;
    clientId = state.clientId;
  }

  /// Whether the client is authenticated and no SASL exchange is under way.
  boolean isSettled() {
    return grant != null && attempt == null && !isBusy();
  }

  /// The state of a login that [#isSettled].
  State state() {
    return new State(Objects.requireNonNull(grant), clientId);
  }

  /// Answers SaslHandshake.
  public void handshake(RequestContext request, String mechanism) {
    EnabledMechanism offer = security.offer(mechanism);
    SaslHandshakeResponse offered =
        SaslHandshakeResponse.DEFAULT.withMechanisms(security.mechanismNames());
    if (session.isClosing()) {
      request.close("the connection has ended");
    } else if (attempt != null || (grant != null && !grant.isRenewableBy(request))) {
      outOfTurn(
          request,
          SaslHandshakeResponse.DEFAULT.withErrorCode(ErrorCode.ILLEGAL_SASL_STATE.code()));
    } else if (offer == null) {
      fail("", mechanism, "the listener has only " + String.join(", ", offered.mechanisms()));
      answerLate(request, offered.withErrorCode(ErrorCode.UNSUPPORTED_SASL_MECHANISM.code()));
    } else {
      attempt = new LoginAttempt(this, session, offer);
      bareHandshake =
          request.version() == 0 ? new BareHandshake(request, request.holdChunk()) : null;
      request.answer(offered);
    }
  }

  /// Answers SaslAuthenticate.
  public void authenticate(RequestContext request, ByteBuffer token) {
    if (attempt == null) {
      outOfTurn(
          request,
          SaslAuthenticateResponse.DEFAULT
              .withErrorCode(ErrorCode.ILLEGAL_SASL_STATE.code())
              .withErrorMessage("SaslAuthenticate must follow a SaslHandshake."));
    } else {
      attempt.evaluate(token, new TokenReply.InResponse(request));
    }
  }

  /// Whether the next frame is a token without a header.
  boolean expectsBareToken() {
    return bareHandshake != null;
  }

  void bareToken(ByteBuffer token) {
    LoginAttempt current = Objects.requireNonNull(attempt);
    var reply = new TokenReply.Bare(session, connection, session.holdChunk(), current.mechanism());
    Objects.requireNonNull(bareHandshake).request.step(() -> current.evaluate(token, reply));
  }

  /// The user and groups of a session's latest authentication, of any kind.
  public static UserIdentity identity(Session session) {
    if (session.impersonated != null) {
      return session.impersonated.identity();
    }
    return session.login() instanceof Login login && login.grant != null
        ? login.grant.identity
        : UserIdentity.withoutGroups(session.principal());
  }

  /// Whether the client has ever authenticated.
  boolean isGranted() {
    return grant != null;
  }

  /// Whether the current authentication is by a delegation token.
  public boolean isByToken() {
    return grant != null && grant.tokenId != null;
  }

  /// Whether the current authentication is that of a user in the cluster's metadata.
  public boolean isByStoredPassword() {
    return grant != null && grant.byStoredPassword;
  }

  /// Whether the next frame has to wait.
  boolean isBusy() {
    if (awaited != null && awaited.isReady()) {
      awaited = null;
    }
    return failed || awaited != null || (attempt != null && attempt.owesReply());
  }

  /// Whether a request may be handled. If not, the connection is closed.
  boolean admits(RequestContext request, long nowNanos) {
    ApiKey key = request.key();
    boolean sasl = key == ApiKey.SASL_HANDSHAKE || key == ApiKey.SASL_AUTHENTICATE;
    if (sasl || grant == null) {
      awaited = request;
      request.hurryEarlier();
    }
    String fault = null;
    if (grant == null) {
      clientId = request.clientId();
      fault = earlyFault(key, sasl);
    } else if (!sasl && grant.hasExpired(nowNanos)) {
      fault = "its authentication has expired, and it has not re-authenticated";
    } else if (!sasl && (grant.tokenId != null || hasNewUsers())) {
      fault = revocation();
    }
    if (fault != null) {
      fail(fault);
      request.close(fault);
    }
    return fault == null;
  }

  /// Closes the connection if its password or token is no longer valid.
  void review() {
    if (!failed && revocation() instanceof String fault) {
      fail(fault);
      session.close(fault);
    }
  }

  @SuppressWarnings("ReferenceEquality") // Each change of the users makes a new snapshot.
  private boolean hasNewUsers() {
    return checkedUsers != session.authenticationContext().users();
  }

  /// Why the credential of the current authentication would now be refused; null if it would not.
  private @Nullable String revocation() {
    AuthenticationContext context = session.authenticationContext();
    if (grant == null) {
      return null;
    } else if (grant.tokenId != null && !context.isTokenValid(grant.tokenId)) {
      return "its delegation token has expired or was removed";
    } else if (grant.password != null && !grant.password.isValid(context.users(), security)) {
      return "its user was removed, or has another password";
    }
    checkedUsers = context.users();
    return null;
  }

  /// The connection has ended.
  void close() {
    deadline.cancel();
    endBareTokens();
    session.authenticationContext().leave(session);
    if (attempt != null) {
      attempt.abandon();
    }
  }

  /// Why new credentials can't renew the current authentication; null if they can, or there is
  /// none.
  @Nullable String renewalFault(String mechanism, Principal principal) {
    if (grant != null && !grant.mechanism.equals(mechanism)) {
      return "Cannot change the mechanism during re-authentication from %s: %s"
          .formatted(grant.mechanism, mechanism);
    }
    if (grant != null && !session.principal().equals(principal)) {
      return "Cannot change principals during re-authentication from %s: %s"
          .formatted(session.principal(), principal);
    }
    return null;
  }

  /// The attempt has succeeded.
  ///
  /// @return the session lifetime in milliseconds, 0 for no limit
  long succeed(EnabledMechanism offer, Accepted accepted) {
    long lifetimeMs = lifetimeMs(offer.reauthMs(), accepted.expiresAtMs());
    deadline.cancel();
    attempt = null;
    endBareTokens();
    session.authenticationContext().leave(session);
    String mechanism = offer.mechanism().name();
    boolean byStoredPassword =
        mechanism.startsWith("SCRAM-")
            || (mechanism.equals("PLAIN")
                && session.authenticationContext().hasUser(accepted.principal().name()));
    grant =
        new Grant(
            mechanism,
            loop.nanos(),
            lifetimeMs,
            accepted.tokenId(),
            byStoredPassword,
            accepted.password(),
            session.authenticationContext().admit(accepted));
    session.identify(accepted.principal());
    checkedUsers = null;
    Audit.Actor who = session.who(accepted.principal().toString(), clientId);
    if (grant.tokenId == null) {
      session.audit().loggedIn(who, grant.mechanism, grant.identity.groups());
    } else {
      session.audit().loggedIn(who, grant.mechanism, grant.tokenId);
    }
    return lifetimeMs;
  }

  /// Blocks further requests, and audits the first failure.
  ///
  /// @param user who the client claimed to be, empty if that is not known
  void fail(String user, String mechanism, String reason) {
    if (!failed) {
      failed = true;
      String known = grant == null ? "" : session.principal().toString();
      String principal = user.isEmpty() ? known : Principal.user(user).toString();
      session.audit().loginFailed(session.who(principal, clientId), mechanism, reason);
    }
  }

  private void fail(String reason) {
    fail("", attempt == null ? "" : attempt.mechanism(), reason);
  }

  /// Delays the response to a failed authentication (KIP-306).
  void afterDelay(Runnable report) {
    loop.after(security.limits().failureDelayMs(), report);
  }

  /// An authentication expires with its credential, even on a listener that sets no limit.
  private long lifetimeMs(long reauthMs, long expiresAtMs) {
    if (expiresAtMs == Accepted.NEVER) {
      return Math.max(0, reauthMs);
    }
    return Math.clamp(expiresAtMs - loop.wallMs(), 1, reauthMs > 0 ? reauthMs : Long.MAX_VALUE);
  }

  private @Nullable String earlyFault(ApiKey key, boolean sasl) {
    if (!sasl && key != ApiKey.API_VERSIONS) {
      return key
          + " before authentication; the client needs security.protocol="
          + security.protocol();
    }
    return ++earlyRequests > EARLY_REQUESTS_MAX ? "too many requests before authentication" : null;
  }

  private void outOfTurn(RequestContext request, ResponseMessage answer) {
    if (grant != null && attempt == null) {
      request.answer(answer);
    } else {
      fail(request.key() + " out of turn");
      answerLate(request, answer);
    }
  }

  private void answerLate(RequestContext request, ResponseMessage answer) {
    afterDelay(() -> request.answerLast(answer));
  }

  private void endBareTokens() {
    BareHandshake ended = bareHandshake;
    bareHandshake = null;
    if (ended != null) {
      ended.chunk.release();
    }
  }

  private void timeOut() {
    ListenerSecurity.Limits limits = security.limits();
    if (failed) {
      afterDelay(() -> session.close("its authentication failed"));
    } else if (session.listenerContext().sessions().isOpen()) {
      String reason = "not authenticated within " + limits.timeoutMs() + " ms";
      fail(reason);
      session.close(reason);
    } else {
      // The node is still starting, and has not listened to the client yet.
      deadline = loop.after(limits.timeoutMs(), this::timeOut);
    }
  }

  /// A version 0 handshake that waits for its tokens. An internal error in a token is attributed to
  /// it.
  ///
  /// @param chunk to which the request refers, and which therefore still counts against its pool
  private record BareHandshake(RequestContext request, Chunk chunk) {}

  /// What moves to another loop with the connection.
  record State(Grant grant, String clientId) {}

  /// A successful authentication.
  ///
  /// @param lifetimeMs 0 for no limit
  /// @param tokenId the delegation token that was used, if any
  record Grant(
      String mechanism,
      long beganNanos,
      long lifetimeMs,
      @Nullable String tokenId,
      boolean byStoredPassword,
      @Nullable UsedPassword password,
      UserIdentity identity) {
    boolean hasExpired(long nowNanos) {
      return lifetimeMs > 0 && (nowNanos - beganNanos) / 1_000_000 >= lifetimeMs;
    }

    /// Bare tokens could not be distinguished from the other requests and responses.
    boolean isRenewableBy(RequestContext handshake) {
      return lifetimeMs > 0 && handshake.version() > 0;
    }
  }
}
