package barnabas.console.user;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.auth.Secret;
import barnabas.schemas.rest.Authenticator;
import barnabas.schemas.rest.Caller;
import barnabas.schemas.store.RegistryError;
import barnabas.schemas.store.RegistryRefusal;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/// Authenticates requests, and keeps the sessions of browsers. Thread-safe.
///
/// A session is a random token that stands for the credentials of its login. These are checked
/// again for each request, so a changed password ends the session. The token is not a cookie, which
/// a browser would send to all ports of the host.
public final class Logins {
  private static final String SCHEME = "Session ";
  private static final Duration IDLE_TIME_MAX = Duration.ofHours(8);

  /// Of all sessions, each of which counts as its credentials and an overhead.
  private static final int SESSIONS_BYTES_MAX = 4 << 20;

  private static final int SESSION_BYTES = 300;
  private static final int TOKEN_BYTES = 32;

  private final @Nullable Authenticator authenticator;
  private final SecureRandom random = new SecureRandom();

  /// The `Authorization` header of each session's login.
  private final Cache<String, Secret> sessions =
      Caffeine.newBuilder()
          .expireAfterAccess(IDLE_TIME_MAX)
          .maximumWeight(SESSIONS_BYTES_MAX)
          .<String, Secret>weigher((_, login) -> SESSION_BYTES + login.reveal().length())
          .executor(Runnable::run)
          .build();

  /// An authenticated sender.
  ///
  /// @param authorization a header with its password or token; null if it has neither
  public record Identity(Caller caller, @Nullable Secret authorization) {}

  /// @param authenticator null without authentication
  public Logins(@Nullable Authenticator authenticator) {
    this.authenticator = authenticator;
  }

  public boolean isRequired() {
    return authenticator != null;
  }

  public Identity identify(Request request) {
    String header = request.getHeaders().get(HttpHeader.AUTHORIZATION);
    if (authenticator == null) {
      return new Identity(Caller.anonymous(Authenticator.sender(request)), null);
    } else if (header == null || !header.startsWith(SCHEME)) {
      return check(authenticator, request, header, true);
    }
    String token = header.substring(SCHEME.length());
    Secret login = sessions.getIfPresent(token);
    if (login == null) {
      throw new ApiError(401, "The session has ended. Log in again.");
    }
    try {
      return check(authenticator, request, login.reveal(), false);
    } catch (ApiError e) {
      sessions.invalidate(token);
      throw e;
    }
  }

  /// @param name empty if the password is an OAuth token
  /// @return the session's token
  public String logIn(Request request, String name, String password) {
    if (authenticator == null) {
      throw ApiError.invalid("This cluster has no authentication.");
    }
    String header =
        name.isEmpty()
            ? "Bearer " + password
            : "Basic "
                + Base64.getEncoder().encodeToString((name + ":" + password).getBytes(UTF_8));
    check(authenticator, request, header, true);
    byte[] bytes = new byte[TOKEN_BYTES];
    random.nextBytes(bytes);
    String token = HexFormat.of().formatHex(bytes);
    sessions.put(token, Secret.of(header));
    return token;
  }

  public void logOut(Request request) {
    String header = request.getHeaders().get(HttpHeader.AUTHORIZATION);
    if (header != null && header.startsWith(SCHEME)) {
      sessions.invalidate(header.substring(SCHEME.length()));
    }
  }

  private static Identity check(
      Authenticator authenticator, Request request, @Nullable String header, boolean audited) {
    try {
      return new Identity(
          authenticator.caller(request, header, audited),
          header == null ? null : Secret.of(header));
    } catch (RegistryRefusal e) {
      if (e.error() != RegistryError.UNAUTHENTICATED) {
        throw e;
      }
      throw new ApiError(
          401,
          header == null
              ? "Log in as a user of the broker."
              : header.regionMatches(true, 0, "Bearer ", 0, 7)
                  ? "The token has expired, or is not valid for this cluster."
                  : "The name or the password is wrong.");
    }
  }
}
