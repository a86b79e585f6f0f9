package barnabas.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RestClientTest {
  private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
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
  void aStreamThatDoesNotBeginInTimeFails() {
    server.createContext("/", _ -> {});

    assertThatThrownBy(() -> client.stream(url, "{}", 1)).isInstanceOf(IOException.class);
  }
}
