package barnabas.console.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.security.pki.Authority;
import barnabas.security.tls.TlsContext;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The discovery document of a provider with TLS.
class DiscoveryTest {
  private static final String DOCUMENT =
      """
      {"issuer": "https:URL", "authorization_endpoint": "https:URL", "token_endpoint": "https:URL",
       "jwks_uri": "https:URL", "subject_types_supported": ["public"]}
      """;

  private volatile String document = DOCUMENT;

  @Test
  void everyEndpointMustBePresentAndHaveTls(@TempDir Path folder) throws IOException {
    Authority authority = Authority.create("CN=test");
    Path keys = authority.issue("CN=provider", "127.0.0.1").write(folder.resolve("keys.pem"));
    var tls =
        TlsContext.forServer(
            "test", Map.of("ssl.keystore.type", "PEM", "ssl.keystore.location", keys.toString()));
    var server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", this::answer);
    server.setHttpsConfigurator(new HttpsConfigurator(tls.sslContext()));
    server.start();
    try {
      var settings =
          OidcSettings.of(
              Map.of(
                  OidcSettings.CLIENT_ID,
                  "console",
                  "console.oidc.issuer",
                  "https://127.0.0.1:" + server.getAddress().getPort(),
                  "console.oidc.truststore.location",
                  authority.writeCertificate(folder.resolve("ca.pem")).toString()));
      var _ = new OidcProvider(settings);

      for (String name : new String[] {"authorization_endpoint", "token_endpoint", "jwks_uri"}) {
        document = DOCUMENT.replace(name + "\": \"https", name + "\": \"http");
        assertThatThrownBy(() -> new OidcProvider(settings))
            .isInstanceOf(IOException.class)
            .hasMessageContaining(name + " must be an https: URL");
        document = DOCUMENT.replace(name, "other");
        assertThatThrownBy(() -> new OidcProvider(settings)).isInstanceOf(IOException.class);
      }
    } finally {
      server.stop(0);
    }
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      String url = "//127.0.0.1:" + exchange.getLocalAddress().getPort();
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(document.replace("URL", url).getBytes(UTF_8));
    }
  }
}
