package barnabas.security.oauth;

import barnabas.auth.ClientMechanism;
import barnabas.auth.Secret;
import barnabas.auth.ServerMechanism;
import barnabas.security.options.Options;
import barnabas.security.provider.CredentialCache;
import barnabas.security.provider.ProviderThread;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Creates the client and server sides of OAUTHBEARER from Kafka's settings, without starting a
/// thread or contacting the provider. Invalid settings cause an [IllegalArgumentException] with a
/// message for the user.
public final class OAuth {
  public static final String NAME = "OAUTHBEARER";

  private static final String KEYS_URL = "sasl.oauthbearer.jwks.endpoint.url";
  private static final String TOKEN_URL = "sasl.oauthbearer.token.endpoint.url";

  /// The minimum interval between reloads of the keys, which unauthenticated clients can trigger.
  private static final int READ_PAUSE_MS = 1_000;

  private OAuth() {}

  /// @param keys without the prefixes of listener and mechanism
  /// @param jaas the options of the login module
  public static ServerMechanism server(Map<String, String> keys, Map<String, String> jaas) {
    return server(keys, jaas, READ_PAUSE_MS);
  }

  static ServerMechanism server(
      Map<String, String> keys, Map<String, String> jaas, int readPauseMs) {
    requireLibrary();
    Options settings = new Options(keys);
    Endpoint endpoint = new Endpoint(KEYS_URL, settings, new Options(jaas));
    ClaimRules rules = ClaimRules.of(settings);
    int refreshMs =
        endpoint.isFile()
            ? 0
            : settings.number("sasl.oauthbearer.jwks.endpoint.refresh.ms", 3_600_000);
    try {
      return new OAuthServer(
          new ProviderKeys(endpoint, refreshMs, readPauseMs),
          rules,
          new GroupsClaim(settings.text(GroupsClaim.KEY)));
    } catch (IOException e) {
      throw new IllegalArgumentException(KEYS_URL + ": " + e.getMessage(), e);
    }
  }

  /// @param jaas the options of the login module
  public static ClientMechanism client(Map<String, String> keys, Map<String, String> jaas) {
    Options settings = new Options(keys);
    Options options = new Options(jaas);
    Endpoint endpoint = new Endpoint(TOKEN_URL, settings, options);
    double windowFactor = settings.fraction("sasl.login.refresh.window.factor", 0.8);
    return new OAuthClient(
        new CredentialCache<>(
            "OAuth token",
            windowFactor,
            InstantSource.system(),
            tokens(endpoint, settings, options)),
        BearerMessage.extensions(options));
  }

  /// The tokens of a client's mechanism; null if that is not OAUTHBEARER.
  public static @Nullable CredentialCache<Secret> tokensOf(@Nullable ClientMechanism mechanism) {
    return mechanism instanceof OAuthClient client ? client.tokens() : null;
  }

  private static ProviderThread.Task<CredentialCache.Grant<Secret>> tokens(
      Endpoint endpoint, Options settings, Options jaas) {
    if (endpoint.isFile()) {
      return () ->
          new CredentialCache.Grant<>(BearerMessage.token(endpoint.read().strip(), endpoint), 0);
    }
    requireLibrary();
    return new ClientCredentials(endpoint, settings, jaas);
  }

  /// The jars of the Java client and of the testkit come without it.
  private static void requireLibrary() {
    try {
      Class.forName("com.nimbusds.jwt.SignedJWT", false, OAuth.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new IllegalArgumentException(
          NAME + " needs com.nimbusds:nimbus-jose-jwt on the class path", e);
    }
  }
}
