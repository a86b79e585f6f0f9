package barnabas.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Base64;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The rules for an HTTP endpoint's `Origin`, `Host` and `Authorization` headers. Immutable.
///
/// A web page can attack an endpoint in two ways: by a POST that needs no CORS preflight, and by
/// pointing its own host name at the endpoint's address (DNS rebinding). Every endpoint rejects the
/// first. An endpoint without authentication also checks `Host` against the second.
///
/// @param hosts the endpoint's own host names
/// @param loopback whether the endpoint is bound to a loopback address
public record HttpRules(Set<String> hosts, boolean loopback) {
  private static final String BASIC = "Basic ";
  private static final String BEARER = "Bearer ";
  private static final Pattern LOCAL_OR_ADDRESS = Pattern.compile("localhost|[\\d.]+|\\[.*]");

  /// The headers of a request.
  public interface Headers {
    @Nullable String first(String name);
  }

  /// Whether a request is a browser's POST without a JSON content type, which any page can send.
  ///
  /// @param jsonTypes prefixes of the endpoint's JSON content types, in lower case
  public static boolean isCrossSitePost(String method, Headers headers, String... jsonTypes) {
    String type = String.valueOf(headers.first("Content-Type")).toLowerCase(Locale.ROOT);
    return method.equals("POST")
        && headers.first("Origin") != null
        && Stream.of(jsonTypes).noneMatch(type::startsWith);
  }

  /// Whether a request may address the endpoint by this host. Programs use names that the node
  /// cannot know, such as those of services, so any name is accepted unless the client is a browser
  /// or the endpoint is bound to loopback.
  public boolean admitsHost(String host, boolean fromBrowser) {
    String name = host.toLowerCase(Locale.ROOT).replaceFirst(":\\d+$", "");
    return LOCAL_OR_ADDRESS.matcher(name).matches()
        || hosts.stream().anyMatch(name::equalsIgnoreCase)
        || !(fromBrowser || loopback);
  }

  /// The same by a request's headers.
  public boolean admitsHost(Headers headers) {
    String host = headers.first("Host");
    return host == null || admitsHost(host, isBrowser(headers));
  }

  /// The same for metrics, which Prometheus may request by any name, even on loopback.
  public boolean admitsScrape(Headers headers) {
    return admitsHost(headers)
        || (!isBrowser(headers) && headers.first("X-Prometheus-Scrape-Timeout-Seconds") != null);
  }

  /// Decodes Basic authentication (RFC 7617) to `name:password`, and a bearer token (RFC 6750) to
  /// `bearer:token`. Empty for a malformed header or another scheme.
  public static byte[] credentials(String authorization) {
    if (authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      return ("bearer:" + authorization.substring(BEARER.length()).strip()).getBytes(ISO_8859_1);
    }
    if (!authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
      return new byte[0];
    }
    try {
      return Base64.getDecoder().decode(authorization.substring(BASIC.length()).strip());
    } catch (IllegalArgumentException _) {
      return new byte[0];
    }
  }

  /// The [#credentials] as a message of SASL's PLAIN. A malformed header gives a malformed message.
  public static byte[] plainMessage(String authorization) {
    String pair = new String(credentials(authorization), ISO_8859_1);
    return ("\0" + pair.replaceFirst(":", "\0")).getBytes(ISO_8859_1);
  }

  /// A page can change some of these headers, but cannot remove them all.
  private static boolean isBrowser(Headers headers) {
    return Stream.of("Origin", "Referer", "Sec-Fetch-Site", "Accept-Language")
            .anyMatch(name -> headers.first(name) != null)
        || String.valueOf(headers.first("User-Agent")).startsWith("Mozilla/");
  }
}
