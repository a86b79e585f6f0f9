package barnabas.host;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.HttpAccess.RequiredPermission;
import barnabas.host.http.HttpGuard;
import barnabas.host.http.HttpServers;
import barnabas.security.tls.TlsContext;
import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HttpGuardTest {
  @Test
  void aClientWithoutTheRequiredCertificateConnectsButCannotLogIn() throws Exception {
    Map<String, String> ssl = new TreeMap<>(Certificates.KEY);
    ssl.putAll(Certificates.TRUST);
    ssl.put("ssl.client.auth", "required");
    // No node: the password must not even be checked.
    var guard = new HttpGuard(TlsContext.forServer("CONNECT", ssl), null, true);
    HttpServer server = HttpServers.listen(new InetSocketAddress("127.0.0.1", 0), guard);
    HttpServers.serve(
        server,
        exchange -> {
          try (exchange) {
            String verdict = guard.judge(exchange, RequiredPermission.METRICS).verdict().name();
            HttpServers.send(exchange, 200, verdict.getBytes(StandardCharsets.UTF_8));
          }
        });
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + server.getAddress().getPort()))
            .header("Authorization", "Basic YTpi")
            .build();

    try (HttpClient client =
        HttpClient.newBuilder()
            .proxy(HttpClient.Builder.NO_PROXY)
            .sslContext(TlsContext.forClient("worker", Certificates.TRUST).sslContext())
            .build()) {
      assertThat(client.send(request, HttpResponse.BodyHandlers.ofString()).body())
          .isEqualTo("UNKNOWN");
    } finally {
      server.stop(0);
    }
  }
}
