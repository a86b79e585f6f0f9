package barnabas.host;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.host.http.HttpGuard;
import barnabas.http.Admission;
import barnabas.http.Endpoint;
import barnabas.http.HttpError;
import barnabas.http.jdk.JdkExchange;
import barnabas.http.jdk.JdkServer;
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
    var guard =
        new HttpGuard(
            TlsContext.forServer("CONNECT", ssl),
            (_, _, _) -> {
              throw new IllegalStateException("the password must not even be checked");
            });
    HttpServer server = JdkServer.listen(new InetSocketAddress("127.0.0.1", 0), guard.tls(), true);
    JdkServer.serve(
        server,
        new Endpoint<>() {
          @Override
          public void serve(JdkExchange exchange) {
            new Admission<>(_ -> true, guard).authenticate(exchange, "connect", "UNKNOWN");
          }

          @Override
          public byte[] errorBody(JdkExchange exchange, HttpError error) {
            return error.getMessage().getBytes(StandardCharsets.UTF_8);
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
