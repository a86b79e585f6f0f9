package barnabas.tools.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.auth.PlainClient;
import barnabas.auth.Scram;
import barnabas.auth.ScramClient;
import barnabas.auth.Secret;
import barnabas.http.RestClient;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class RestEndpointTest {
  private static final PlainClient ALICE = new PlainClient("alice", Secret.of("pencil"));
  private static final Map<String, String> TLS = Map.of("security.protocol", "SASL_SSL");

  @Test
  void aRequestCarriesThePasswordAndIsNotRedirected() throws IOException {
    var seen = new CopyOnWriteArrayList<String>();
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          seen.add(exchange.getRequestHeaders().getFirst("Authorization"));
          seen.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
          exchange.getResponseHeaders().add("Location", "/elsewhere");
          exchange.sendResponseHeaders(302, -1);
          exchange.close();
        });
    server.start();
    try {
      String url = "http://127.0.0.1:" + server.getAddress().getPort();

      RestClient client = new RestEndpoint(url, ALICE, TLS).client(Map.of());

      assertThat(client.send("POST", url + "/connectors", "{}", 0).status()).isEqualTo(302);
      assertThat(seen).containsExactly("Basic YWxpY2U6cGVuY2ls", "{}");
    } finally {
      server.stop(0);
    }
  }

  @Test
  void aClientWithTlsRefusesPlainHttpBeyondLoopback() {
    assertThatThrownBy(() -> new RestEndpoint("http://worker.invalid:8083", ALICE, TLS))
        .hasMessageContaining("lacks the TLS");
  }

  @Test
  void aScramPasswordLeavesTheMachineOnlyWithTlsOrConsent() {
    var scram = new ScramClient(Scram.SHA_512, "alice", Secret.of("pencil"));
    String url = "http://worker.invalid:8083";
    String consent = "http.cleartext.password.enable";

    assertThatThrownBy(() -> new RestEndpoint(url, scram, Map.of())).hasMessageContaining(consent);
    assertThat(new RestEndpoint(url, scram, Map.of(consent, "true")).authorization()).isNotNull();
    assertThat(new RestEndpoint("http://127.0.0.1:1", scram, Map.of()).authorization()).isNotNull();
  }
}
