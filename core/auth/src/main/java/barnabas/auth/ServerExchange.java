package barnabas.auth;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The server's end of one login. Owned by the connection's loop.
@SuppressWarnings("ArrayRecordComponent") // Tokens are handed on, never compared or printed.
public interface ServerExchange {

  /// Judges the client's next token, which may be any bytes. Called again only after a [Challenge].
  ///
  /// @param then called once, on the loop, possibly before this returns
  void evaluate(byte[] token, Consumer<Step> then);

  /// What follows from a token.
  sealed interface Step {}

  /// The client gets this token, and has to answer it.
  record Challenge(byte[] token) implements Step {}

  /// The client has proved who it is.
  ///
  /// @param token the last that the client gets, often empty
  /// @param expiresAtMs when its credential ends by the wall clock, or [#NEVER]
  record Accepted(Principal principal, byte[] token, long expiresAtMs) implements Step {
    public static final long NEVER = Long.MAX_VALUE;
  }

  /// The login has failed.
  ///
  /// @param user who the client claimed to be, as it wrote that; empty if that is not known
  /// @param reason for the operator, never for the client
  /// @param told for the client; null for the usual words about invalid credentials
  record Refused(String user, String reason, @Nullable String told) implements Step {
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
          "it asks to act as another user",
          "Authentication failed: Client requested an authorization id that is different from username");
    }
  }

  /// The login can't be judged now. The connection is closed without an error, so that the client
  /// tries again: after a refusal it would give up.
  record Unavailable(String reason) implements Step {
    static final Unavailable USERS_UNKNOWN =
        new Unavailable("the node has not caught up with the metadata, which has the users");
  }
}
