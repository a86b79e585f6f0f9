package barnabas.console.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.auth.Secret;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.AuthorizationRequest;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Cases that the browser's tests do not reach with their provider.
class OidcProviderTest {
  private static final URI PAGE = URI.create("https://kafka.test/console/");
  private static final String VERIFIER = "v".repeat(43);
  private static final String DISCOVERY = "/.well-known/openid-configuration";
  private static final String DOCUMENT =
      """
      {"issuer": "URL", "authorization_endpoint": "URL/login", "token_endpoint": "URL/token",
       "jwks_uri": "URL/keys", "subject_types_supported": ["public"],
       "authorization_response_iss_parameter_supported": true}
      """;

  private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
  private final String issuer = "http://127.0.0.1:" + server.getAddress().getPort();
  private final ECKey key = new ECKeyGenerator(Curve.P_256).generate();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final Map<String, Map.Entry<Integer, String>> answers = new ConcurrentHashMap<>();
  private OidcProvider provider;

  OidcProviderTest() throws Exception {
    server.createContext("/", this::serve);
    answer("/keys", 200, new JWKSet(key).toString());
    answer(DISCOVERY, 200, DOCUMENT.replace("URL", issuer));
    server.start();
    provider = provider("issuer", issuer, "parameters", "prompt=consent");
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

  @Test
  void aRefreshRepeatsTheScopeUnlessTheProviderHasGrantedLess() {
    answer("/token", 400, "{\"error\": \"invalid_scope\"}");

    assertThatThrownBy(dueSession()::authorization).isInstanceOf(RuntimeException.class);

    assertThat(requests)
        .map(each -> each.contains("scope=openid+profile"))
        .containsExactly(true, false);
  }

  @ParameterizedTest
  @CsvSource({
    "console, , true",
    "console other, console, true",
    "console other, other, false",
    "console other, , false",
    "console, other, false"
  })
  void anIdTokenMustBeIssuedToTheConsole(String audiences, String party, boolean isAccepted)
      throws Exception {
    var claims = claims(issuer).audience(List.of(audiences.split(" ", -1))).claim("azp", party);

    assertThat(logsIn(claims, false)).isEqualTo(isAccepted);
  }

  @ParameterizedTest
  @CsvSource({
    "'', false, 3600, true",
    "'', true, 3600, false",
    "'', true, 0, true",
    "prompt=consent, true, 3600, false",
    "prompt=login, false, 3600, false",
    "max_age=600, false, 3600, false",
    "max_age=7200, false, 3600, true"
  })
  void aRequestedAuthenticationMustBeRecent(
      String parameters, boolean reauthenticate, long ageSeconds, boolean isAccepted)
      throws Exception {
    provider = provider("issuer", issuer, "parameters", parameters);
    var claims = claims(issuer).claim("auth_time", Instant.now().getEpochSecond() - ageSeconds);

    assertThat(logsIn(claims, reauthenticate)).isEqualTo(isAccepted);
  }

  @ParameterizedTest
  @CsvSource({"prompt=login, true", "max_age=600, false"})
  void onlyAConfiguredMaxAgeRequiresTheTimeOfTheAuthentication(
      String parameters, boolean isAccepted) throws Exception {
    provider = provider("issuer", issuer, "parameters", parameters);

    assertThat(logsIn(claims(issuer), true)).isEqualTo(isAccepted);
  }

  /// Keycloak's document has the outer address everywhere, only for the browser, or nowhere.
  @ParameterizedTest
  @ValueSource(strings = {"none", "URL/(?=token|keys)", "URL/?"})
  void theBrowserUsesTheOuterAddressAndTheBrokerTheInner(String inner) throws Exception {
    String outer = "https://login.test/realms/a";
    String document = DOCUMENT.replaceAll("(?=" + inner + ")URL", issuer).replace("URL", outer);
    answer(DISCOVERY, 200, document);

    provider = provider("issuer", outer, "discovery.url", issuer + DISCOVERY);

    assertThat(provider.loginUrl(PAGE, VERIFIER, false).toString()).startsWith(outer + "/login?");
    assertThat(logsIn(claims(outer), false)).isTrue();
    answer(DISCOVERY, 200, DOCUMENT.replace("URL", "https://other.test"));
    assertThatThrownBy(() -> provider("issuer", outer, "discovery.url", issuer))
        .hasMessageContaining("issuer");
  }

  private static OidcProvider provider(String... keys) throws IOException {
    Map<String, String> values =
        new HashMap<>(Map.of(OidcSettings.CLIENT_ID, "console", "console.oidc.token", "id"));
    for (int i = 0; i < keys.length; i += 2) {
      values.put("console.oidc." + keys[i], keys[i + 1]);
    }
    return new OidcProvider(OidcSettings.of(values));
  }

  private static JWTClaimsSet.Builder claims(String issuer) {
    return new JWTClaimsSet.Builder()
        .issuer(issuer)
        .subject("alice")
        .audience("console")
        .claim("iat", Instant.now().getEpochSecond())
        .claim("exp", Instant.now().getEpochSecond() + 600);
  }

  private boolean logsIn(JWTClaimsSet.Builder claims, boolean reauthenticate) throws Exception {
    String verifier = provider.newVerifier(reauthenticate);
    var login = AuthenticationRequest.parse(provider.loginUrl(PAGE, verifier, reauthenticate));
    claims.claim("nonce", login.getNonce().getValue());
    var token = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), claims.build());
    token.sign(new ECDSASigner(key));
    answer(
        "/token",
        200,
        "{\"access_token\": \"a\", \"token_type\": \"Bearer\", \"id_token\": \"%s\"}"
            .formatted(token.serialize()));
    try {
      String query = "code=1&state=" + login.getState() + "&iss=" + claims.build().getIssuer();
      return provider.redeem(PAGE, query, verifier).subject().equals("alice");
    } catch (LoginRefusal _) {
      return false;
    }
  }

  private OidcSession dueSession() {
    return new OidcSession(
        provider, new OidcProvider.Tokens(Secret.of("first"), 0, Secret.of("refresh"), "alice"));
  }

  private void answer(String path, int status, String json) {
    answers.put(path, Map.entry(status, json));
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      if (exchange.getRequestMethod().equals("POST")) {
        requests.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
      }
      var answer = answers.get(exchange.getRequestURI().getPath());
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(answer.getKey(), 0);
      exchange.getResponseBody().write(answer.getValue().getBytes(UTF_8));
    }
  }
}
