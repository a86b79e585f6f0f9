package barnabas.schemas.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import barnabas.auth.Secret;
import barnabas.schemas.client.RegistryClient;
import barnabas.schemas.client.RegistryEndpoint;
import barnabas.schemas.client.RegistryException;
import barnabas.security.ClientSecurity;
import barnabas.security.ConfigProviders;
import barnabas.security.JaasLine;
import barnabas.security.oauth.OAuth;
import barnabas.security.options.Options;
import barnabas.security.provider.CredentialCache;
import barnabas.security.tls.TlsContext;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// The settings with which Confluent's clients name a registry and authenticate to it. Each key may
/// have the prefix `schema.registry.`, and the `ssl.` keys must.
public record RegistrySettings(Map<String, String> values) {
  public static final String URL = "schema.registry.url";
  public static final String CREDENTIALS_SOURCE = "basic.auth.credentials.source";
  public static final String USER_INFO = "basic.auth.user.info";

  private static final String PREFIX = "schema.registry.";

  /// With references to files and variables replaced. Only for an operator's settings: those of a
  /// connector must not read more than Connect's own providers allow.
  public RegistrySettings resolved() {
    Map<String, String> resolved = new TreeMap<>(values);
    resolved.replaceAll(new ConfigProviders(values, System.getenv())::resolve);
    return new RegistrySettings(resolved);
  }

  /// Empty if the key is not set.
  public String text(String key) {
    return values.getOrDefault(PREFIX + key, values.getOrDefault(key, "")).strip();
  }

  /// @throws IllegalArgumentException with the setting that is wrong
  public RegistryClient client() {
    List<String> urls = new ArrayList<>();
    String userInfo = null;
    for (String text : text(URL).split("\\s*,\\s*", -1)) {
      URI url = parse(text);
      userInfo = url.getUserInfo() == null ? userInfo : url.getUserInfo();
      String host = url.getRawAuthority().replaceFirst(".*@", "");
      urls.add(url.getScheme() + "://" + host + url.getRawPath().replaceFirst("/+$", ""));
    }
    return new RegistryClient(new RegistryEndpoint(urls, tls(), authorization(userInfo)));
  }

  /// Without the secrets.
  @Override
  public String toString() {
    return values.keySet().toString();
  }

  /// The error omits the URL, which may have a password.
  private static URI parse(String text) {
    String wrong = URL + " needs URLs that begin with http:// or https://";
    try {
      var url = new URI(text);
      if (url.getRawAuthority() == null || !text.matches("(?i)https?://.*")) {
        throw new IllegalArgumentException(wrong);
      }
      return url;
    } catch (URISyntaxException _) {
      throw new IllegalArgumentException(wrong);
    }
  }

  private @Nullable Supplier<SSLSocketFactory> tls() {
    Map<String, String> ssl = Options.below(PREFIX, values);
    ssl.keySet().removeIf(key -> !key.startsWith("ssl."));
    return ssl.isEmpty() ? null : TlsContext.forClient("schema registry", ssl)::socketFactory;
  }

  private Supplier<@Nullable String> authorization(@Nullable String ofUrl) {
    String fixed = fixedAuthorization(ofUrl);
    if (fixed != null
        || !text(CREDENTIALS_SOURCE).equalsIgnoreCase("SASL_INHERIT")
        || !text("sasl.mechanism").equalsIgnoreCase(OAuth.NAME)) {
      return () -> fixed;
    }
    Map<String, String> sasl = new TreeMap<>(values);
    sasl.put("security.protocol", "SASL_PLAINTEXT");
    CredentialCache<Secret> tokens =
        requireNonNull(OAuth.tokensOf(ClientSecurity.of(sasl).login()));
    return () -> {
      try {
        return "Bearer " + tokens.renew().reveal();
      } catch (IOException e) {
        throw new RegistryException(0, 0, "no token for the schema registry: " + e.getMessage(), e);
      }
    };
  }

  private @Nullable String fixedAuthorization(@Nullable String ofUrl) {
    if (!text("bearer.auth.token").isEmpty()) {
      return "Bearer " + text("bearer.auth.token");
    } else if (!text("bearer.auth.credentials.source").isEmpty()) {
      throw new IllegalArgumentException(
          "bearer.auth.credentials.source supports only STATIC_TOKEN, with bearer.auth.token");
    }
    String userInfo =
        switch (text(CREDENTIALS_SOURCE).toUpperCase(Locale.ROOT)) {
          case "" -> text(USER_INFO).isEmpty() ? ofUrl : text(USER_INFO);
          case "URL" -> ofUrl;
          case "USER_INFO" -> text(USER_INFO);
          case "SASL_INHERIT" -> saslUserInfo();
          default ->
              throw new IllegalArgumentException(
                  CREDENTIALS_SOURCE + " must be URL, USER_INFO or SASL_INHERIT");
        };
    return userInfo == null || userInfo.isEmpty()
        ? null
        : "Basic " + Base64.getEncoder().encodeToString(userInfo.getBytes(UTF_8));
  }

  /// Null for a mechanism without a password.
  private @Nullable String saslUserInfo() {
    String line = text("sasl.jaas.config");
    String user = line.isEmpty() ? text("sasl.username") : JaasLine.user(line);
    String password = line.isEmpty() ? text("sasl.password") : JaasLine.password(line);
    return user == null || user.isEmpty() || password == null ? null : user + ":" + password;
  }
}
