package barnabas.console.user;

import barnabas.auth.Secret;
import barnabas.host.http.HttpUser;
import barnabas.http.Admission;
import barnabas.http.Credentials;
import barnabas.http.Exchange;
import barnabas.http.HttpError;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Authenticates requests, and keeps the sessions of browsers. Thread-safe.
///
/// A session is a random token that stands for the credentials of its login. These are checked
/// again for each request, so a changed password ends the session. The token is not a cookie, which
/// a browser would send to all ports of the host.
public final class Logins {
  private static final String SCHEME = "Session ";
  private static final int TOKEN_BYTES = 32;

  private final Admission<HttpUser> admission;
  private final SecureRandom random = new SecureRandom();

  private final SessionTable<SessionCredentials> sessions =
      new SessionTable<>(SessionCredentials::sizeBytes);

  /// An authenticated sender.
  ///
  /// @param authorization a header with its password or token; null if it has neither
  public record Identity(HttpUser caller, @Nullable Secret authorization) {}

  /// The credentials of a session. Thread-safe.
  public interface SessionCredentials {
    /// The value of an `Authorization` header. May block.
    ///
    /// @throws HttpError 401 if the session has ended
    Secret authorization();

    int sizeBytes();
  }

  private record Typed(Secret authorization) implements SessionCredentials {
    @Override
    public int sizeBytes() {
      return authorization.reveal().length();
    }
  }

  public Logins(Admission<HttpUser> admission) {
    this.admission = admission;
  }

  public boolean isRequired() {
    return admission.users().needsLogin();
  }

  public Identity identify(Exchange request) {
    String header = request.header("Authorization");
    if (!isRequired()) {
      return check(request, null, false);
    } else if (header == null || !header.startsWith(SCHEME)) {
      return check(request, header, true);
    }
    String token = header.substring(SCHEME.length());
    SessionCredentials login = sessions.get(token);
    if (login == null) {
      throw new ApiError(401, "The session has ended. Log in again.");
    }
    try {
      return check(request, login.authorization().reveal(), false);
    } catch (HttpError e) {
      if (e.status() == 401) {
        sessions.remove(token);
      }
      throw e;
    }
  }

  /// @param name empty if the password is an OAuth token
  /// @return the session's token
  public String logIn(Exchange request, String name, String password) {
    if (!isRequired()) {
      throw ApiError.invalid("This cluster has no authentication.");
    }
    String header = name.isEmpty() ? "Bearer " + password : Credentials.basic(name, password);
    return logIn(request, new Typed(Secret.of(header)));
  }

  /// @return the session's token
  public String logIn(Exchange request, SessionCredentials login) {
    check(request, login.authorization().reveal(), true);
    byte[] bytes = new byte[TOKEN_BYTES];
    random.nextBytes(bytes);
    String token = HexFormat.of().formatHex(bytes);
    sessions.put(token, login);
    return token;
  }

  public void logOut(Exchange request) {
    String header = request.header("Authorization");
    if (header != null && header.startsWith(SCHEME)) {
      sessions.remove(header.substring(SCHEME.length()));
    }
  }

  private Identity check(Exchange request, @Nullable String header, boolean audited) {
    HttpUser user = admission.login(request, header, audited);
    if (user == null) {
      throw new ApiError(
          401,
          header == null
              ? "Log in as a user of the broker."
              : header.regionMatches(true, 0, "Bearer ", 0, 7)
                  ? "The token has expired, or is not valid for this cluster. The audit log says why."
                  : "The name or the password is wrong.");
    }
    return new Identity(user, header == null ? null : Secret.of(header));
  }
}
