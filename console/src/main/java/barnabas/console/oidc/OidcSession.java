package barnabas.console.oidc;

import barnabas.auth.Secret;
import barnabas.console.user.ApiError;
import barnabas.console.user.Logins;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The tokens of one session, which a request refreshes after half of their lifetime. Thread-safe.
final class OidcSession implements Logins.SessionCredentials {
  private static final Logger LOG = LoggerFactory.getLogger(OidcSession.class);
  private static final long BACKOFF_MS = 5_000;

  private final OidcProvider provider;
  private OidcProvider.Tokens tokens;
  private long refreshAtMs;
  private boolean unreachable;
  private boolean ended;

  OidcSession(OidcProvider provider, OidcProvider.Tokens tokens) {
    this.provider = provider;
    this.tokens = tokens;
    this.refreshAtMs = halfLifeMs(tokens);
  }

  /// Holds the lock during a refresh: a provider may end a session whose refresh token is used
  /// twice.
  @Override
  public synchronized Secret authorization() {
    if (!ended
        && tokens.refresh() instanceof Secret refresh
        && System.currentTimeMillis() >= refreshAtMs) {
      refresh(refresh);
    }
    if (ended) {
      throw new ApiError(401, "The identity provider has ended the session. Log in again.");
    } else if (unreachable && System.currentTimeMillis() >= tokens.expiresAtMs()) {
      throw ApiError.unavailable(
          "Your token has expired, and the identity provider does not answer.");
    }
    return Secret.of("Bearer " + tokens.bearer().reveal());
  }

  @Override
  public synchronized int sizeBytes() {
    return tokens.bearer().reveal().length()
        + (tokens.refresh() instanceof Secret refresh ? refresh.reveal().length() : 0);
  }

  private void refresh(Secret refresh) {
    try {
      tokens = provider.refresh(refresh, tokens);
      refreshAtMs = halfLifeMs(tokens);
      unreachable = false;
    } catch (LoginRefusal e) {
      LOG.info("a console session has ended: {}", e.getMessage());
      ended = true;
    } catch (IOException e) {
      if (!unreachable) {
        LOG.warn("failed to refresh the token of a console session: {}", e.toString());
      }
      unreachable = true;
      refreshAtMs = System.currentTimeMillis() + BACKOFF_MS;
    }
  }

  private static long halfLifeMs(OidcProvider.Tokens tokens) {
    return (System.currentTimeMillis() + tokens.expiresAtMs()) / 2;
  }
}
