package barnabas.console.oidc;

import static java.util.Objects.requireNonNull;

import barnabas.broker.HttpAccess;
import barnabas.console.user.ApiError;
import barnabas.console.user.Logins;
import barnabas.host.config.ListenerSetting;
import barnabas.host.http.HttpGuard;
import barnabas.host.node.ConsoleProvider;
import barnabas.http.Exchange;
import barnabas.http.Permit;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Turns a login at the identity provider into a session. The listener's OAUTHBEARER settings
/// decide whether its token is accepted, and give the user and the groups. Thread-safe.
public final class SignOn {
  /// Anybody can cause a call to the provider.
  private static final int CALLS_MAX = 8;

  private final ConsoleProvider.Context context;
  private final Logins logins;
  private final Semaphore calls = new Semaphore(CALLS_MAX, true);
  private volatile @Nullable OidcProvider provider;

  /// The start of a login.
  ///
  /// @param page the console's address in the browser, which the provider must know
  public record SignOnRequest(String page, boolean reauthenticate) {}

  /// The provider's login page, and a secret that the browser keeps until it returns.
  public record SignOnRedirect(String url, String verifier) {}

  /// The browser's return from the provider.
  public record SignOnAnswer(String page, String query, String verifier) {}

  public SignOn(ConsoleProvider.Context context, Logins logins) {
    this.context = context;
    this.logins = logins;
  }

  public boolean isEnabled() {
    return !context.settings().keys().text(OidcSettings.CLIENT_ID).isEmpty();
  }

  public SignOnRedirect start(SignOnRequest request) throws InterruptedException {
    try (var _ = Permit.take(calls, 1)) {
      OidcProvider found = provider();
      String verifier = found.newVerifier(request.reauthenticate);
      return new SignOnRedirect(
          found.loginUrl(page(request.page), verifier, request.reauthenticate).toString(),
          verifier);
    } catch (IOException e) {
      throw unreachable(e);
    }
  }

  /// @return the session's token
  public String finish(Exchange request, SignOnAnswer answer) throws InterruptedException {
    if (!answer.verifier.matches("[\\w-]{43}(\\.\\d{1,12})?")) {
      throw ApiError.invalid("The verifier is malformed.");
    }
    OidcSession session;
    try (var _ = Permit.take(calls, 1)) {
      OidcProvider found = provider();
      session =
          new OidcSession(found, found.redeem(page(answer.page), answer.query, answer.verifier));
    } catch (IOException e) {
      throw unreachable(e);
    } catch (LoginRefusal e) {
      audit(request, String.valueOf(e.getMessage()));
      throw new ApiError(401, "The login has failed: " + e.getMessage() + ".");
    }
    return logins.logIn(request, session);
  }

  /// Loads the library, and reads the discovery document until that has succeeded.
  private OidcProvider provider() throws IOException {
    OidcProvider known = provider;
    if (known != null) {
      return known;
    } else if (!isEnabled()) {
      throw ApiError.invalid("Sign-on needs the setting " + OidcSettings.CLIENT_ID + ".");
    } else if (SignOn.class.getResource("/com/nimbusds/oauth2/sdk/Scope.class") == null) {
      throw ApiError.invalid("Sign-on is not in the broker-only packages. Use a full one.");
    }
    try {
      known = new OidcProvider(OidcSettings.of(context.settings().keys().values()));
    } catch (IllegalArgumentException e) {
      throw ApiError.unavailable("A setting of the broker is wrong: " + e.getMessage());
    }
    provider = known;
    return known;
  }

  private void audit(Exchange request, String reason) throws InterruptedException {
    ListenerSetting listener = context.listener();
    var delayed = new CountDownLatch(1);
    new HttpAccess(
            context.settings().node(),
            listener.name(),
            requireNonNull(listener.security()).sessions())
        .loginFailed(HttpGuard.address(request.peer()), "OIDC", reason, _ -> delayed.countDown());
    var _ = delayed.await(1, TimeUnit.MINUTES);
    request.setHeader("Connection", "close");
  }

  private static URI page(String text) {
    try {
      if (text.matches("https?://[^?#]+")) {
        return new URI(text);
      }
    } catch (URISyntaxException e) {
      throw ApiError.invalid("The page is not a URL: " + e.getReason());
    }
    throw ApiError.invalid("The page must be like https://host/console/.");
  }

  private static ApiError unreachable(IOException cause) {
    return new ApiError(502, "The broker can't use the identity provider: " + cause.getMessage());
  }
}
