package barnabas.auth;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The server side of one SASL exchange. Owned by the connection's loop.
@SuppressWarnings("ArrayRecordComponent") // Tokens are handed on, never compared or printed.
public interface ServerExchange {

  /// Evaluates the client's next token, which may be any bytes. Called again only after a
  /// [Challenge].
  ///
  /// @param then called once, on the loop, possibly before this returns
  void evaluate(byte[] token, Consumer<Step> then);

  /// The result of evaluating a token.
  sealed interface Step {}

  /// Send this token to the client and wait for its response.
  record Challenge(byte[] token) implements Step {}

  /// The client is authenticated.
  ///
  /// @param token the final token for the client, often empty
  /// @param expiresAtMs wall-clock time at which its credential expires, or [#NEVER]
  /// @param tokenId the delegation token with which it authenticated, if any
  /// @param statesGroups whether the credential says which groups the user has, if any
  /// @param password the one that was checked, if the mechanism has passwords
  record Accepted(
      UserIdentity identity,
      byte[] token,
      long expiresAtMs,
      @Nullable String tokenId,
      boolean statesGroups,
      @Nullable UsedPassword password)
      implements Step {
    public static final long NEVER = Long.MAX_VALUE;

    public Accepted(
        UserIdentity identity, byte[] token, long expiresAtMs, @Nullable String tokenId) {
      this(identity, token, expiresAtMs, tokenId, !identity.groups().isEmpty(), null);
    }

    public Accepted(Principal principal, byte[] token, long expiresAtMs) {
      this(UserIdentity.withoutGroups(principal), token, expiresAtMs, null);
    }

    public Accepted(String user, byte[] token, UsedPassword password) {
      this(UserIdentity.withoutGroups(Principal.user(user)), token, NEVER, null, false, password);
    }

    public Principal principal() {
      return identity.principal();
    }
  }

  /// Authentication has failed.
  ///
  /// @param user the user name as the client sent it; empty if unknown
  /// @param reason for the operator, never sent to the client
  /// @param clientMessage the message for the client; null for the standard invalid-credentials
  ///   message
  record Refused(String user, String reason, @Nullable String clientMessage) implements Step {
    public Refused(String user, String reason) {
      this(user, reason, null);
    }

    /// The principal that was claimed, for the audit log; empty if that is not known.
    public String claimed() {
      return user.isEmpty() ? "" : Principal.user(user).toString();
    }

    /// For a client whose authorization id is not its own name.
    public static Refused actingAsAnother(String user) {
      return new Refused(
          user,
          "the client asks to act as another user",
          "Authentication failed: Client requested an authorization id that is different from username");
    }
  }

  /// The credentials cannot be checked right now. The connection is closed without an error, so
  /// that the client retries: it would treat an authentication failure as fatal.
  record Unavailable(String reason) implements Step {
    static final Unavailable USERS_UNKNOWN =
        new Unavailable("the node has not caught up with the metadata log, which stores the users");
  }
}
