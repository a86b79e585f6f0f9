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
import com.nimbusds.openid.connect.sdk.claims.IDTokenClaimsSet;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
  private final Issuer issuer;
  private final OIDCProviderMetadata metadata;
  private final URI loginEndpoint;
  private final URI tokenEndpoint;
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
    issuer = new Issuer(settings.issuer());
    metadata = discover(settings);
    loginEndpoint =
        endpoint(
            "authorization_endpoint", metadata.getAuthorizationEndpointURI(), settings.issuer());
    tokenEndpoint = endpoint("token_endpoint", metadata.getTokenEndpointURI(), settings.innerUrl());
    URI keysEndpoint = endpoint("jwks_uri", metadata.getJWKSetURI(), settings.innerUrl());
    var retriever =
        new DefaultResourceRetriever(
            TIMEOUT_MS, TIMEOUT_MS, KEYS_BYTES_MAX, true, sockets(settings));
    var keys =
        JWKSourceBuilder.create(keysEndpoint.toURL(), retriever)
            .refreshAheadCache(false)
            .rateLimited(KEYS_PAUSE_MS)
            .build();
    validator =
        new IDTokenValidator(
            issuer,
            client,
            new JWSVerificationKeySelector<>(JWSAlgorithm.Family.SIGNATURE, keys),
            null);
  }

  /// A provider may take its issuer from the request, so the document may name either address.
  private static OIDCProviderMetadata discover(OidcSettings settings) throws IOException {
    String failure = "the discovery document of " + settings.innerUrl() + ": ";
    try {
      URL url = OIDCProviderMetadata.resolveURL(new Issuer(settings.innerUrl()));
      HTTPResponse answer =
          configured(new HTTPRequest(HTTPRequest.Method.GET, url), settings).send();
      if (answer.getStatusCode() != HTTPResponse.SC_OK) {
        throw new IOException(
            "Couldn't download OpenID Provider metadata from %s: status %d"
                .formatted(url, answer.getStatusCode()));
      }
      OIDCProviderMetadata found = OIDCProviderMetadata.parse(answer.getBodyAsJSONObject());
      if (!List.of(settings.issuer(), settings.innerUrl()).contains(found.getIssuer().getValue())) {
        throw new IOException(
            "The returned issuer doesn't match the expected: " + found.getIssuer());
      }
      return found;
    } catch (GeneralException | IOException e) {
      throw new IOException(failure + e, e);
    }
  }

  /// Moves an endpoint below either of the provider's addresses to the one that its user reaches.
  /// Only an address without TLS may have endpoints without it.
  private URI endpoint(String name, @Nullable URI given, String base) throws IOException {
    String url = Objects.toString(given, "missing");
    String other =
        (base.equals(settings.issuer()) ? settings.innerUrl() : settings.issuer())
            .replaceFirst("/?$", "/");
    String own = base.replaceFirst("/?$", "/");
    if (url.startsWith(other) && !url.startsWith(own)) {
      url = own + url.substring(other.length());
    }
    if (!url.matches("(?i)" + (base.startsWith("https:") ? "https" : "https?") + "://.+")) {
      throw new IOException(
          "the discovery document of %s: %s must be an https: URL, but is %s"
              .formatted(settings.innerUrl(), name, url));
    }
    return URI.create(url);
  }

  /// If the login asks for a recent authentication, a dot and its earliest time follow, in seconds.
  String newVerifier(boolean reauthenticate) {
    Map<String, List<String>> further = parameters(reauthenticate);
    String ageMax =
        String.join(" ", further.getOrDefault("prompt", List.of())).contains("login")
            ? "0"
            : String.join(" ", further.getOrDefault("max_age", List.of()));
    return new CodeVerifier().getValue()
        + (ageMax.matches("\\d{1,9}")
            ? "." + (Instant.now().getEpochSecond() - Long.parseLong(ageMax))
            : "");
  }

  /// @param reauthenticate whether the provider is to ignore its own session
  URI loginUrl(URI page, String verifier, boolean reauthenticate) {
    var request =
        new AuthenticationRequest.Builder(
                ResponseType.CODE, Scope.parse(settings.scope()), client, page)
            .endpointURI(loginEndpoint)
            .state(new State(derived("state", verifier)))
            .nonce(new Nonce(derived("nonce", verifier)))
            .codeChallenge(new CodeVerifier(verifier), CodeChallengeMethod.S256);
    parameters(reauthenticate)
        .forEach((name, values) -> request.customParameter(name, values.toArray(String[]::new)));
    return request.build().toURI();
  }

  private Map<String, List<String>> parameters(boolean reauthenticate) {
    Map<String, List<String>> further =
        new TreeMap<>(URLUtils.parseParameters(settings.parameters()));
    if (reauthenticate && further.containsKey("prompt")) {
      // The same as prompt=login. Entra ID refuses a prompt with two values.
      further.put("max_age", List.of("0"));
    } else if (reauthenticate) {
      further.put("prompt", List.of("login"));
    }
    return further;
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
            : response.getIssuer().equals(issuer);
    if (!ownIssuer || !new State(derived("state", verifier)).equals(response.getState())) {
      throw new LoginRefusal("the answer belongs to another login");
    } else if (!response.indicatesSuccess()) {
      throw refusal(response.toErrorResponse().getErrorObject());
    }
    AuthorizationCode code = response.toSuccessResponse().getAuthorizationCode();
    if (code == null) {
      throw new LoginRefusal("the provider's answer has no code");
    }
    OIDCTokens tokens =
        request(new AuthorizationCodeGrant(code, page, new CodeVerifier(verifier)), null);
    IDTokenClaimsSet claims = validated(tokens, new Nonce(derived("nonce", verifier)));
    requireRecent(claims, verifier);
    return chosen(tokens, claims.getSubject().getValue(), null);
  }

  /// Some providers never send `auth_time`, and their users could not log in again after a logout.
  /// So only a configured `max_age` requires that claim (OpenID Connect Core 2).
  private void requireRecent(IDTokenClaimsSet claims, String verifier) throws LoginRefusal {
    if (claims.getAuthenticationTime() == null && parameters(false).containsKey("max_age")) {
      throw new LoginRefusal("the ID token has no auth_time, which max_age requires");
    }
    int dot = verifier.indexOf('.');
    if (dot >= 0
        && claims.getAuthenticationTime() != null
        && claims.getAuthenticationTime().toInstant().getEpochSecond() + validator.getMaxClockSkew()
            < Long.parseLong(verifier.substring(dot + 1))) {
      throw new LoginRefusal("the provider has not asked for credentials again");
    }
  }

  Tokens refresh(Secret refresh, Tokens earlier) throws IOException, LoginRefusal {
    OIDCTokens tokens =
        request(
            new RefreshTokenGrant(new RefreshToken(refresh.reveal())),
            Scope.parse(settings.scope()));
    if (tokens.getIDToken() == null && settings.usesIdToken()) {
      // OpenID Connect Core 12.2 allows this. The session then ends with its token.
      return new Tokens(earlier.bearer, earlier.expiresAtMs, null, earlier.subject);
    } else if (tokens.getIDToken() != null
        && !validated(tokens, null).getSubject().getValue().equals(earlier.subject)) {
      throw new LoginRefusal("the refreshed token is another user's");
    }
    return chosen(tokens, earlier.subject, refresh);
  }

  /// @param scope which Entra ID needs in a refresh; other providers refuse more than they granted
  private OIDCTokens request(AuthorizationGrant grant, @Nullable Scope scope)
      throws IOException, LoginRefusal {
    URI url = tokenEndpoint;
    var request =
        settings.secret().reveal().isEmpty()
            ? new TokenRequest.Builder(url, client, grant)
            : new TokenRequest.Builder(url, authentication(), grant);
    HTTPResponse answer = configured(request.scope(scope).build().toHTTPRequest(), settings).send();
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
      } else if (scope != null && error.getCode().equals("invalid_scope")) {
        return request(grant, null);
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

  /// The claims of the ID token, which must be issued to this client (OpenID Connect Core 3.1.3.7).
  private IDTokenClaimsSet validated(OIDCTokens tokens, @Nullable Nonce nonce)
      throws IOException, LoginRefusal {
    if (tokens.getIDToken() == null) {
      throw new LoginRefusal("the provider has sent no ID token");
    }
    try {
      IDTokenClaimsSet claims = validator.validate(tokens.getIDToken(), nonce);
      if (claims.getAuthorizedParty() == null
          ? claims.getAudience().size() > 1
          : !claims.getAuthorizedParty().getValue().equals(client.getValue())) {
        throw new LoginRefusal("the ID token was issued to another client");
      }
      return claims;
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
