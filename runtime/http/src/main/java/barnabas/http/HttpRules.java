package barnabas.http;

import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The rules for an HTTP endpoint's `Origin` and `Host` headers. Immutable.
///
/// A web page can attack an endpoint in two ways: by a POST that needs no CORS preflight, and by
/// pointing its own host name at the endpoint's address (DNS rebinding). Every endpoint rejects the
/// first. An endpoint without authentication also checks `Host` against the second.
///
/// @param hosts the endpoint's own host names
/// @param loopback whether the endpoint is bound to a loopback address
public record HttpRules(Set<String> hosts, boolean loopback) {
  private static final Pattern LOCAL_OR_ADDRESS = Pattern.compile("localhost|[\\d.]+|\\[.*]");

  public HttpRules(Set<String> hosts, InetSocketAddress bound) {
    this(hosts, bound.getAddress().isLoopbackAddress());
  }

  /// The headers of a request.
  public interface Headers {
    @Nullable String header(String name);
  }

  /// Whether a request is a browser's POST without a JSON content type, which any page can send.
  ///
  /// @param jsonTypes prefixes of the endpoint's JSON content types, in lower case
  static boolean isCrossSitePost(String method, Headers headers, String... jsonTypes) {
    String type = String.valueOf(headers.header("Content-Type")).toLowerCase(Locale.ROOT);
    return method.equals("POST")
        && headers.header("Origin") != null
        && Stream.of(jsonTypes).noneMatch(type::startsWith);
  }

  /// Whether a request may address the endpoint by this host. Programs use names that the node
  /// cannot know, such as those of services, so any name is accepted unless the client is a browser
  /// or the endpoint is bound to loopback.
  public boolean admitsHost(@Nullable String host, boolean fromBrowser) {
    if (host == null) {
      return true;
    }
    String name = host.toLowerCase(Locale.ROOT).replaceFirst(":\\d+$", "");
    return LOCAL_OR_ADDRESS.matcher(name).matches()
        || hosts.stream().anyMatch(name::equalsIgnoreCase)
        || !(fromBrowser || loopback);
  }

  /// The same by a request's headers.
  public boolean admitsHost(Headers headers) {
    return admitsHost(headers.header("Host"), isBrowser(headers));
  }

  /// The same for metrics, which Prometheus may request by any name, even on loopback.
  public boolean admitsScrape(Headers headers) {
    return admitsHost(headers)
        || (!isBrowser(headers) && headers.header("X-Prometheus-Scrape-Timeout-Seconds") != null);
  }

  /// A page can change some of these headers, but cannot remove them all. Node's `fetch` sends a
  /// language too, and `Sec-Fetch-Mode` without `Sec-Fetch-Site`, which no page can.
  private static boolean isBrowser(Headers headers) {
    return Stream.of("Origin", "Referer", "Sec-Fetch-Site")
            .anyMatch(name -> headers.header(name) != null)
        || (headers.header("Accept-Language") != null && headers.header("Sec-Fetch-Mode") == null)
        || String.valueOf(headers.header("User-Agent")).startsWith("Mozilla/");
  }
}
