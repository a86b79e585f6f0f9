package barnabas.buckets.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.objects.ProxyVariables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpConfigurationOption;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.SystemPropertyTlsKeyManagersProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionFactory;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.utils.AttributeMap;

/// Builds HTTP clients with the environment's [CaBundle] and [ProxyVariables]. As a service of the
/// SDK, it also serves the clients that fetch credentials.
public final class HttpClients implements SdkHttpService, SdkHttpClient.Builder<HttpClients> {
  private final Map<String, String> variables;

  public HttpClients() {
    this(System.getenv());
  }

  HttpClients(Map<String, String> variables) {
    this.variables = variables;
  }

  @Override
  public HttpClients createHttpClientBuilder() {
    return this;
  }

  @Override
  public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
    try {
      TrustManager[] trusted =
          CaBundle.configured(variables).orElse(null) instanceof CaBundle bundle
              ? bundle.trustManagers()
              : null;
      if (!(ProxyVariables.of(variables).orElse(null) instanceof ProxyVariables proxies)) {
        return UrlConnectionHttpClient.builder()
            .tlsTrustManagersProvider(() -> trusted)
            .buildWithDefaults(defaults);
      }
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(SystemPropertyTlsKeyManagersProvider.create().keyManagers(), trusted, null);
      // The SDK by itself reads only HTTP_PROXY, and uses that for HTTPS too.
      ProxyVariables both = proxies.withHttpAsDefault();
      return UrlConnectionHttpClient.create(
          new ProxiedConnections(
              both,
              both.authenticator().orElse(null),
              tls.getSocketFactory(),
              defaults.merge(SdkHttpConfigurationOption.GLOBAL_HTTP_DEFAULTS)));
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /// The JDK reuses a connection only with the same authenticator and socket factory.
  private record ProxiedConnections(
      ProxyVariables proxies,
      @Nullable Authenticator authenticator,
      SSLSocketFactory sockets,
      AttributeMap options)
      implements UrlConnectionFactory {

    @Override
    public HttpURLConnection createConnection(URI uri) {
      HttpURLConnection connection;
      try {
        connection = (HttpURLConnection) uri.toURL().openConnection(proxies.select(uri).getFirst());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      connection.setConnectTimeout(
          (int) options.get(SdkHttpConfigurationOption.CONNECTION_TIMEOUT).toMillis());
      connection.setReadTimeout(
          (int) options.get(SdkHttpConfigurationOption.READ_TIMEOUT).toMillis());
      if (connection instanceof HttpsURLConnection secure) {
        secure.setSSLSocketFactory(sockets);
        if (authenticator != null) {
          secure.setAuthenticator(authenticator);
        }
      } else if (proxies.login(uri) instanceof PasswordAuthentication login) {
        // An upload can't be repeated after the proxy's challenge.
        String pair = login.getUserName() + ":" + new String(login.getPassword());
        connection.setRequestProperty(
            "Proxy-Authorization",
            "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8)));
      }
      return connection;
    }
  }
}
