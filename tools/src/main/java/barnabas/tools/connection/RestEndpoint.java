package barnabas.tools.connection;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.text.ToolFailure;
import barnabas.auth.ClientMechanism;
import barnabas.auth.PlainClient;
import barnabas.auth.ScramClient;
import barnabas.auth.Secret;
import barnabas.http.Credentials;
import barnabas.http.RestClient;
import barnabas.security.ClientSecurity;
import barnabas.security.oauth.OAuth;
import barnabas.security.provider.CredentialCache;
import barnabas.security.tls.TlsContext;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// The REST API of Connect, SQL or a schema registry, with the trust store and the credentials of
/// the Kafka client's properties. Thread-safe.
public final class RestEndpoint {
  private static final String HOST = "([\\w.-]+|\\[[\\p{XDigit}:.]+])(:\\d{1,5})?";

  private static final String LOOPBACK = "http://(localhost|127(\\.\\d+){3}|\\[::1])([:/].*)?";

  /// The client property that lets a SCRAM password be sent without TLS.
  static final String CLEARTEXT = "http.cleartext.password.enable";

  private final String url;
  private final @Nullable PlainClient login;
  private final @Nullable CredentialCache<Secret> tokens;
  private final @Nullable TlsContext tls;

  /// @throws ToolFailure if the properties require TLS or have a SCRAM password, and the URL is
  ///   plain HTTP beyond loopback
  public RestEndpoint(String url, @Nullable ClientMechanism mechanism, Map<String, String> client) {
    this.url = url;
    this.login = BlockingAdmin.passwordLogin(mechanism);
    this.tokens = OAuth.tokensOf(mechanism);
    if (url.startsWith("https:")) {
      var secure = new TreeMap<>(client);
      secure.put("security.protocol", "SSL");
      this.tls = ClientSecurity.of(secure).tls();
    } else if (client.getOrDefault("security.protocol", "").matches("(?i).*SSL")
        && !url.matches(LOOPBACK)) {
      throw new ToolFailure(url + " lacks the TLS that the client's properties ask for");
    } else if (mechanism instanceof ScramClient
        && !url.matches(LOOPBACK)
        && !Boolean.parseBoolean(client.get(CLEARTEXT))) {
      throw new ToolFailure(
          "%s has no TLS, so the SCRAM password would be sent in clear text; -X %s=true allows that"
              .formatted(url, CLEARTEXT));
    } else {
      this.tls = null;
    }
  }

  /// A URL that the user typed, with a scheme and without a trailing slash.
  ///
  /// @throws ToolFailure if it is malformed; the message does not show it, since it may have a
  ///   password
  public static String checkedUrl(String option, String typed) {
    String url = (typed.contains("://") ? typed : "http://" + typed).replaceFirst("/+$", "");
    if (!url.matches("https?://" + HOST + "(/[\\w./-]*)?")) {
      throw ToolFailure.usage(option + " has the form http://HOST:PORT or https://HOST:PORT");
    }
    return url;
  }

  public String url() {
    return url;
  }

  /// Null for plain HTTP.
  public @Nullable Supplier<SSLSocketFactory> socketFactory() {
    return tls == null ? null : tls::socketFactory;
  }

  /// The value of the `Authorization` header; null without a password or a token.
  public @Nullable String authorization() {
    if (tokens != null) {
      try {
        return "Bearer " + tokens.renew().reveal();
      } catch (IOException e) {
        throw new ToolFailure("no token for " + url + ": " + e.getMessage());
      }
    }

    return login == null ? null : Credentials.basic(login.user(), login.password().reveal());
  }

  /// A client for one request, since a token expires.
  public RestClient client(Map<String, String> headers) {
    String header = authorization();
    return new RestClient(tls, header == null ? null : Secret.of(header), headers);
  }

  /// The message for status 401.
  public String unauthorized() {
    if (tokens != null) {
      return url + " refuses the OAuth token";
    }
    return login == null
        ? url + " needs a user with a password (SCRAM) in " + ConnectionOptions.CONFIG
        : url + " refuses the password of " + login.user();
  }
}
