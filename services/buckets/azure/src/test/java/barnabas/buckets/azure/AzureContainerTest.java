package barnabas.buckets.azure;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.ZoneOffset.UTC;
import static java.time.format.DateTimeFormatter.RFC_1123_DATE_TIME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.objects.BucketStore;
import barnabas.objects.StoreUrl;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Requests to a server on loopback.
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

    assertThat(list(Map.of())).containsExactly("a", "b");
  }

  @Test
  void anAnswerThatIsNoWholeListingFails() {
    for (String answer :
        List.of(
            page("a", "1"),
            page("a", "1").replaceFirst("</Blobs>.*", ""),
            "<html>Log in</html>",
            "")) {
      pages.clear();
      pages.add(answer);

      assertThatThrownBy(() -> list(Map.of()), "%s", answer).isInstanceOf(IOException.class);
    }
  }

  /// A request to a proxy has a whole URL.
  @Test
  void theProxyOfTheEnvironmentIsUsedExceptForNoProxy() throws IOException {
    pages.add(page("a", ""));

    list(Map.of("HTTP_PROXY", address));
    list(Map.of("HTTP_PROXY", address, "NO_PROXY", "127.0.0.1"));

    assertThat(targets).map(each -> each.startsWith(address)).containsExactly(true, false);
  }

  @Test
  void theCheckWarnsOnceOldVersionsStay() throws IOException {
    for (int days : new int[] {1, 40}) {
      String time = RFC_1123_DATE_TIME.format(OffsetDateTime.now(UTC).minusDays(days));
      pages.clear();
      pages.add(
          page("store.check-1", "")
              .replace("<Properties>", "<Properties><Last-Modified>" + time + "</Last-Modified>"));

      try (var store = open(Map.of())) {
        assertThat(BucketStore.lifecycleWarnings(store, "a")).hasSize(days / 40);
      }
    }
  }

  private Set<String> list(Map<String, String> variables) throws IOException {
    try (var store = open(variables)) {
      return store.list("").keySet();
    }
  }

  private BucketStore open(Map<String, String> variables) throws IOException {
    var url = (StoreUrl.InBucket) StoreUrl.parse("azure://test/data?endpoint=" + address + "/test");
    return new BucketStore(url, new AzureContainer(url, variables));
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
      exchange.getResponseHeaders().add("x-ms-version-id", "1");
      body = exchange.getRequestMethod().equals("HEAD") ? new byte[0] : body;
      exchange.sendResponseHeaders(200, body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
