package barnabas.console.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.auth.Secret;
import com.nimbusds.oauth2.sdk.AuthorizationRequest;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Cases that the browser's tests do not reach with their provider.
class OidcProviderTest {
  private static final URI PAGE = URI.create("https://kafka.test/console/");
  private static final String VERIFIER = OidcProvider.newVerifier();

  private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
  private final OidcProvider provider;

  OidcProviderTest() throws IOException {
    String issuer = "http://127.0.0.1:" + server.getAddress().getPort();
    answer(
        "/.well-known",
        200,
        """
        {"issuer": "URL", "authorization_endpoint": "URL/login", "token_endpoint": "URL/token",
         "jwks_uri": "URL/keys", "subject_types_supported": ["public"],
         "authorization_response_iss_parameter_supported": true}
        """
            .replace("URL", issuer));
    server.start();
    provider =
        new OidcProvider(
            new OidcSettings(
                issuer, "console", Secret.of(""), "openid", "prompt=consent", true, null));
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void aLoginAfterALogoutAsksForCredentialsDespiteAConfiguredPrompt() {
    assertThat(provider.loginUrl(PAGE, VERIFIER, false)).hasNoParameter("max_age");
    assertThat(provider.loginUrl(PAGE, VERIFIER, true))
        .hasParameter("prompt", "consent")
        .hasParameter("max_age", "0");
  }

  @Test
  void anAnswerWithoutTheAnnouncedIssuerIsRefused() throws Exception {
    var state = AuthorizationRequest.parse(provider.loginUrl(PAGE, VERIFIER, false)).getState();

    assertThatThrownBy(() -> provider.redeem(PAGE, "code=1&state=" + state, VERIFIER))
        .isInstanceOf(LoginRefusal.class);
  }

  @Test
  void aRefreshWithoutAnIdTokenKeepsTheEarlierOne() {
    answer("/token", 200, "{\"access_token\": \"opaque\", \"token_type\": \"Bearer\"}");

    assertThat(dueSession().authorization().reveal()).isEqualTo("Bearer first");
  }

  @Test
  void aBusyProviderDoesNotEndTheSession() {
    answer("/token", 400, "{\"error\": \"temporarily_unavailable\"}");

    assertThatThrownBy(dueSession()::authorization).hasMessageContaining("does not answer");
  }

  private OidcSession dueSession() {
    return new OidcSession(
        provider, new OidcProvider.Tokens(Secret.of("first"), 0, Secret.of("refresh"), "alice"));
  }

  private void answer(String path, int status, String json) {
    server.createContext(
        path,
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(json.getBytes(UTF_8));
          }
        });
  }
}
