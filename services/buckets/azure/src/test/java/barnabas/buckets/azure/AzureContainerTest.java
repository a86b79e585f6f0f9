package barnabas.buckets.azure;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.objects.BucketStore;
import barnabas.objects.StoreUrl;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Listings from a server on loopback.
@Timeout(60)
class AzureContainerTest {
  private static final String KEY = "AZURE_STORAGE_KEY";

  private final Queue<String> pages = new ConcurrentLinkedQueue<>();
  private final Queue<String> targets = new ConcurrentLinkedQueue<>();
  private HttpServer server;
  private String address;

  @BeforeEach
  void start() throws IOException {
    System.setProperty(KEY, "dGVzdA==");
    var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    server = HttpServer.create(anyPort, 0, "/", this::answer);
    server.start();
    address = "http://127.0.0.1:" + server.getAddress().getPort();
  }

  @AfterEach
  void stop() {
    System.clearProperty(KEY);
    server.stop(0);
  }

  @Test
  void aListingContinuesAfterAnEmptyPage() throws IOException {
    pages.addAll(List.of(page("a", "1"), page("", "2"), page("b", "")));

    assertThat(list(address)).containsExactly("a", "b");
  }

  @Test
  void anAnswerThatIsNoWholeListingFails() {
    for (String answer :
        List.of(page("a", "1"), page("a", "1").substring(0, 70), "<html>Log in</html>", "")) {
      pages.clear();
      pages.add(answer);

      assertThatThrownBy(() -> list(address), "%s", answer).isInstanceOf(IOException.class);
    }
  }

  private static Set<String> list(String endpoint) throws IOException {
    var url =
        (StoreUrl.InBucket) StoreUrl.parse("azure://test/data?endpoint=" + endpoint + "/test");
    try (var store = new BucketStore(url, new AzureContainer(url))) {
      return store.list("").keySet();
    }
  }

  private static String page(String name, String marker) {
    String blob =
        "<Blob><Name>%s</Name><Properties><Content-Length>1</Content-Length></Properties></Blob>"
            .formatted(name);
    return "<EnumerationResults><Blobs>%s</Blobs><NextMarker>%s</NextMarker></EnumerationResults>"
        .formatted(name.isEmpty() ? "" : blob, marker);
  }

  /// Repeats the last page.
  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      targets.add(exchange.getRequestURI().toString());
      byte[] body = (pages.size() > 1 ? pages.remove() : pages.element()).getBytes(UTF_8);
      exchange.getResponseHeaders().add("Content-Type", "application/xml");
      exchange.sendResponseHeaders(200, body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
