package barnabas.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.http.jdk.JdkServer;
import barnabas.security.pki.Authority;
import barnabas.security.pki.Identity;
import barnabas.security.tls.TlsContext;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RestClientTest {
  private final HttpServer server =
      JdkServer.listen(new InetSocketAddress("127.0.0.1", 0), null, false);
  private final String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/";
  private final RestClient client = new RestClient(null, null, Map.of());

  RestClientTest() throws IOException {
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void aPostThatIsAskedForAPasswordReturnsItsStatus() throws IOException {
    server.createContext(
        "/",
        exchange -> {
          exchange.getResponseHeaders().set("WWW-Authenticate", Admission.challenge("test"));
          exchange.sendResponseHeaders(401, -1);
        });

    assertThat(client.send("POST", url, "{}", 0).status()).isEqualTo(401);
  }

  @Test
  void aRequestUsesTheCurrentTrustStore() throws IOException {
    Authority authority = Authority.create("CN=new");
    Identity node = authority.issue("CN=node", "127.0.0.1");
    var keys =
        Map.of(
            "ssl.keystore.key",
            node.keyPem(),
            "ssl.keystore.certificate.chain",
            node.certificatePem());
    HttpServer secure =
        JdkServer.listen(
            new InetSocketAddress("127.0.0.1", 0), TlsContext.forServer("node", keys), false);
    secure.createContext("/", exchange -> exchange.sendResponseHeaders(204, -1));
    secure.start();
    try {
      String secureUrl = "https://127.0.0.1:" + secure.getAddress().getPort() + "/";
      TlsContext tls = TlsContext.forClient("client", Map.of());
      var longLived = new RestClient(tls, null, Map.of());
      assertThatThrownBy(() -> longLived.send("GET", secureUrl, "", 0))
          .isInstanceOf(SSLHandshakeException.class);

      var trust = Map.of("ssl.truststore.certificates", authority.identity().certificatePem());
      tls.replace(TlsContext.forClient("client", trust));

      assertThat(longLived.send("GET", secureUrl, "", 0).status()).isEqualTo(204);
    } finally {
      secure.stop(0);
    }
  }

  @Test
  void aStreamThatDoesNotBeginInTimeFails() {
    server.createContext("/", _ -> {});

    assertThatThrownBy(() -> client.stream(url, "{}", 1)).isInstanceOf(IOException.class);
  }
}
