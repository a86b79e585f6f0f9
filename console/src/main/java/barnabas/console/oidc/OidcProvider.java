package barnabas.console.oidc;

import barnabas.auth.Secret;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.AuthorizationResponse;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.GeneralException;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// The authorization code flow with one provider. Its calls block. Thread-safe.
///
/// The browser keeps a login's PKCE verifier, from which `state` and `nonce` are derived. So an
/// unfinished login takes no memory here.
final class OidcProvider {
  private static final int TIMEOUT_MS = 4_000;
  private static final int KEYS_BYTES_MAX = 1 << 20;
  private static final long KEYS_PAUSE_MS = 1_000;

  private final OidcSettings settings;
  private final ClientID client;
  private final OIDCProviderMetadata metadata;
  private final IDTokenValidator validator;

  /// The result of a login or a refresh.
  ///
  /// @param bearer the token for the cluster
  /// @param subject of the ID token
  record Tokens(Secret bearer, long expiresAtMs, @Nullable Secret refresh, String subject) {}

  /// Reads the provider's discovery document.
  OidcProvider(OidcSettings settings) throws IOException {
    this.settings = settings;
    client = new ClientID(settings.clientId());
    try {
      metadata =
          OIDCProviderMetadata.resolve(
              new Issuer(settings.issuer()), request -> configured(request, settings));
    } catch (GeneralException | IOException e) {
      throw new IOException("the discovery document of " + settings.issuer() + ": " + e, e);
    }
    checkEndpoint("authorization_endpoint", metadata.getAuthorizationEndpointURI());
    checkEndpoint("token_endpoint", metadata.getTokenEndpointURI());
    checkEndpoint("jwks_uri", metadata.getJWKSetURI());
    var retriever =
        new DefaultResourceRetriever(
            TIMEOUT_MS, TIMEOUT_MS, KEYS_BYTES_MAX, true, sockets(settings));
    var keys =
        JWKSourceBuilder.create(metadata.getJWKSetURI().toURL(), retriever)
            .refreshAheadCache(false)
            .rateLimited(KEYS_PAUSE_MS)
            .build();
    validator =
        new IDTokenValidator(
            metadata.getIssuer(),
            client,
            new JWSVerificationKeySelector<>(JWSAlgorithm.Family.SIGNATURE, keys),
            null);
  }

  /// Only an issuer without TLS may have endpoints without it.
  private void checkEndpoint(String name, @Nullable URI url) throws IOException {
    String schemes = settings.issuer().startsWith("https:") ? "https" : "https?";
    if (url == null || !url.toString().matches("(?i)" + schemes + "://.+")) {
      throw new IOException(
          "the discovery document of %s: %s must be an https: URL, but is %s"
              .formatted(settings.issuer(), name, url == null ? "missing" : url));
    }
  }

  static String newVerifier() {
    return new CodeVerifier().getValue();
  }

  /// @param reauthenticate whether the provider is to ignore its own session
  URI loginUrl(URI page, String verifier, boolean reauthenticate) {
    var request =
        new AuthenticationRequest.Builder(
                ResponseType.CODE, Scope.parse(settings.scope()), client, page)
            .endpointURI(metadata.getAuthorizationEndpointURI())
            .state(new State(derived("state", verifier)))
            .nonce(new Nonce(derived("nonce", verifier)))
            .codeChallenge(new CodeVerifier(verifier), CodeChallengeMethod.S256);
    Map<String, List<String>> further =
        new TreeMap<>(URLUtils.parseParameters(settings.parameters()));
    if (reauthenticate && further.containsKey("prompt")) {
      // The same as prompt=login. Entra ID refuses a prompt with two values.
      further.put("max_age", List.of("0"));
    } else if (reauthenticate) {
      further.put("prompt", List.of("login"));
    }
    further.forEach((name, values) -> request.customParameter(name, values.toArray(String[]::new)));
    return request.build().toURI();
  }

  /// @param query with which the provider has sent the browser back
  Tokens redeem(URI page, String query, String verifier) throws IOException, LoginRefusal {
    AuthorizationResponse response;
    try {
      response = AuthorizationResponse.parse(page, URLUtils.parseParameters(query));
    } catch (ParseException | IllegalArgumentException _) {
      throw new LoginRefusal("the provider's answer is malformed");
    }
    boolean ownIssuer =
        response.getIssuer() == null
            ? !metadata.supportsAuthorizationResponseIssuerParam()
            : response.getIssuer().equals(metadata.getIssuer());
    if (!ownIssuer || !new State(derived("state", verifier)).equals(response.getState())) {
      throw new LoginRefusal("the answer belongs to another login");
    } else if (!response.indicatesSuccess()) {
      throw refusal(response.toErrorResponse().getErrorObject());
    }
    AuthorizationCode code = response.toSuccessResponse().getAuthorizationCode();
    if (code == null) {
      throw new LoginRefusal("the provider's answer has no code");
    }
    OIDCTokens tokens = request(new AuthorizationCodeGrant(code, page, new CodeVerifier(verifier)));
    return chosen(tokens, subject(tokens, new Nonce(derived("nonce", verifier))), null);
  }

  Tokens refresh(Secret refresh, Tokens earlier) throws IOException, LoginRefusal {
    OIDCTokens tokens = request(new RefreshTokenGrant(new RefreshToken(refresh.reveal())));
    if (tokens.getIDToken() == null && settings.usesIdToken()) {
      // OpenID Connect Core 12.2 allows this. The session then ends with its token.
      return new Tokens(earlier.bearer, earlier.expiresAtMs, null, earlier.subject);
    } else if (tokens.getIDToken() != null && !subject(tokens, null).equals(earlier.subject)) {
      throw new LoginRefusal("the refreshed token is another user's");
    }
    return chosen(tokens, earlier.subject, refresh);
  }

  private OIDCTokens request(AuthorizationGrant grant) throws IOException, LoginRefusal {
    URI url = metadata.getTokenEndpointURI();
    var request =
        settings.secret().reveal().isEmpty()
            ? new TokenRequest.Builder(url, client, grant)
            : new TokenRequest.Builder(url, authentication(), grant);
    HTTPResponse answer = configured(request.build().toHTTPRequest(), settings).send();
    try {
      TokenResponse response = OIDCTokenResponseParser.parse(answer);
      if (response.indicatesSuccess()) {
        return response.toSuccessResponse().getTokens().toOIDCTokens();
      }
      ErrorObject error = response.toErrorResponse().getErrorObject();
      if (error.getCode() == null
          || error.getCode().equals("temporarily_unavailable")
          || answer.getStatusCode() > HTTPResponse.SC_FORBIDDEN) {
        throw new IOException(url + " answers with status " + answer.getStatusCode());
      }
      throw refusal(error);
    } catch (ParseException _) {
      // The library's message may quote a token.
      throw new IOException("the answer of " + url + " is malformed");
    }
  }

  private ClientAuthentication authentication() {
    var secret = new com.nimbusds.oauth2.sdk.auth.Secret(settings.secret().reveal());
    List<ClientAuthenticationMethod> methods = metadata.getTokenEndpointAuthMethods();
    return methods == null || methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC)
        ? new ClientSecretBasic(client, secret)
        : new ClientSecretPost(client, secret);
  }

  /// Validates the ID token.
  private String subject(OIDCTokens tokens, @Nullable Nonce nonce)
      throws IOException, LoginRefusal {
    if (tokens.getIDToken() == null) {
      throw new LoginRefusal("the provider has sent no ID token");
    }
    try {
      return validator.validate(tokens.getIDToken(), nonce).getSubject().getValue();
    } catch (KeySourceException e) {
      throw new IOException("the provider's keys: " + e.getMessage(), e);
    } catch (BadJOSEException | JOSEException e) {
      throw new LoginRefusal("the ID token is not valid: " + e.getMessage());
    }
  }

  /// The expiry only times the refresh; the broker verifies the token.
  private Tokens chosen(OIDCTokens tokens, String subject, @Nullable Secret earlierRefresh)
      throws LoginRefusal {
    String bearer =
        settings.usesIdToken() ? tokens.getIDTokenString() : tokens.getAccessToken().getValue();
    RefreshToken refresh = tokens.getRefreshToken();
    try {
      var expiry = SignedJWT.parse(bearer).getJWTClaimsSet().getExpirationTime();
      return new Tokens(
          Secret.of(bearer),
          expiry == null ? 0 : expiry.toInstant().toEpochMilli(),
          refresh == null ? earlierRefresh : Secret.of(refresh.getValue()),
          subject);
    } catch (java.text.ParseException _) {
      throw new LoginRefusal(
          "the access token is not a signed JWT; request one for the cluster's audience, or set console.oidc.token=id");
    }
  }

  private static LoginRefusal refusal(ErrorObject error) {
    return new LoginRefusal(
        "the provider answers "
            + error.getCode()
            + (error.getDescription() == null ? "" : " (" + error.getDescription() + ")"));
  }

  private static HTTPRequest configured(HTTPRequest request, OidcSettings settings) {
    request.setConnectTimeout(TIMEOUT_MS);
    request.setReadTimeout(TIMEOUT_MS);
    request.setFollowRedirects(false);
    request.setSSLSocketFactory(sockets(settings));
    return request;
  }

  private static @Nullable SSLSocketFactory sockets(OidcSettings settings) {
    return settings.tls() == null ? null : settings.tls().socketFactory();
  }

  /// A SHA-256 hash, which does not reveal the verifier.
  private static String derived(String purpose, String verifier) {
    return CodeChallenge.compute(CodeChallengeMethod.S256, new CodeVerifier(purpose + verifier))
        .getValue();
  }
}
