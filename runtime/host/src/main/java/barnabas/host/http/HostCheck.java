package barnabas.host.http;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Protects an endpoint without logins from DNS rebinding: a web page can point its own name at
/// this address, and then send requests and read the answers.
///
/// Scrapers and other programs use names that the node can't know, such as those of services. So an
/// unknown `Host` is accepted unless the request is a browser's, or the endpoint is bound to
/// loopback and the request is no scrape.
///
/// @param known the node's own host names
public record HostCheck(Set<String> known) {
  private static final Pattern NO_NAME = Pattern.compile("localhost|[\\d.]+|\\[.*]");

  public boolean admit(HttpExchange exchange) {
    return admit(
        exchange.getRequestHeaders(),
        exchange.getHttpContext().getServer().getAddress().getAddress().isLoopbackAddress());
  }

  public boolean admit(Headers headers, boolean toLoopback) {
    String header = headers.getFirst("Host");
    if (header == null) {
      return true;
    }
    String host = header.toLowerCase(Locale.ROOT).replaceFirst(":\\d+$", "");
    if (NO_NAME.matcher(host).matches() || known.stream().anyMatch(host::equalsIgnoreCase)) {
      return true;
    }
    return !isBrowser(headers)
        && (!toLoopback || headers.containsKey("X-Prometheus-Scrape-Timeout-Seconds"));
  }

  /// A page can change some of these headers, but can't remove all.
  private static boolean isBrowser(Headers headers) {
    return Stream.of("Origin", "Referer", "Sec-Fetch-Site", "Accept-Language")
            .anyMatch(headers::containsKey)
        || String.valueOf(headers.getFirst("User-Agent")).startsWith("Mozilla/");
  }
}
