package barnabas.console.oidc;

import barnabas.auth.Secret;
import barnabas.security.options.Options;
import barnabas.security.tls.TlsContext;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The `console.oidc.` settings.
///
/// @param innerUrl the address by which this broker reaches the issuer
/// @param secret empty for a public client
/// @param parameters further ones for the authorization request, as a URL's query
/// @param usesIdToken whether the cluster gets the ID token instead of the access token
/// @param tls null for the JDK's CAs
record OidcSettings(
    String issuer,
    String innerUrl,
    String clientId,
    Secret secret,
    String scope,
    String parameters,
    boolean usesIdToken,
    @Nullable TlsContext tls) {
  private static final String PREFIX = "console.oidc.";
  static final String CLIENT_ID = PREFIX + "client.id";

  /// @throws IllegalArgumentException with the setting that is wrong
  static OidcSettings of(Map<String, String> values) {
    var keys = new Options(values);
    String issuer = keys.text(PREFIX + "issuer", keys.text("sasl.oauthbearer.expected.issuer"));
    if (!issuer.matches("https?://[^@?#\\s]+")) {
      throw new IllegalArgumentException(PREFIX + "issuer must be like https://host/path");
    }
    String inner =
        keys.text(PREFIX + "discovery.url", issuer)
            .replaceFirst("/\\.well-known/openid-configuration$", "");
    if (!inner.matches("https?://[^@?#\\s]+")) {
      throw new IllegalArgumentException(PREFIX + "discovery.url must be like https://host/path");
    }
    String trusted = keys.text(PREFIX + "truststore.location");
    return new OidcSettings(
        issuer,
        inner,
        keys.text(CLIENT_ID),
        Secret.of(keys.text(PREFIX + "client.secret")),
        "openid " + keys.text(PREFIX + "scope", "profile"),
        keys.text(PREFIX + "parameters"),
        keys.text(PREFIX + "token").equalsIgnoreCase("id"),
        trusted.isEmpty()
            ? null
            : TlsContext.forClient("OpenID Connect", Map.of("ssl.truststore.location", trusted)));
  }
}
