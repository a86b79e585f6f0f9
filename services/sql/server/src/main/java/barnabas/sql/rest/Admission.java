package barnabas.sql.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.sql.service.Caller;
import barnabas.sql.service.Gate;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Authenticates REST requests and rejects cross-site ones. Callable on any thread.
final class Admission {
  private static final String BASIC = "Basic ";
  private static final String BEARER = "Bearer ";
  private static final Pattern NO_NAME = Pattern.compile("localhost|[\\d.]+|\\[.*]");

  private final InetSocketAddress bound;
  private final Gate gate;

  Admission(InetSocketAddress bound, Gate gate) {
    this.bound = bound;
    this.gate = gate;
  }

  /// Refuses what any web page can make a browser send: a POST that needs no leave of the server
  /// (CORS), and anything under the page's own name, pointed at this address (DNS rebinding).
  void refuseWebPages(Exchange exchange) {
    boolean ofPage = exchange.header("Origin") != null;
    if (ofPage && exchange.method().equals("POST") && !isJson(exchange.header("Content-Type"))) {
      throw new HttpRefusal(403, "A POST from a web page needs the content type application/json.");
    }
    boolean loopback = !bound.isUnresolved() && bound.getAddress().isLoopbackAddress();
    if (!gate.needsLogin() && (loopback || ofPage) && isForeign(exchange.host())) {
      throw new HttpRefusal(
          403, "Without logins, this API answers only as localhost or by address.");
    }
  }

  /// By Basic authentication (RFC 7617), a bearer token (RFC 6750) or the client's certificate.
  ///
  /// @throws HttpRefusal 401
  Caller caller(Exchange exchange) {
    String header = exchange.header("Authorization");
    SSLSession tls = exchange.tlsSession();
    Caller caller;
    if (!gate.needsLogin()) {
      caller = gate.login(exchange.peer(), "", "");
    } else if (header == null) {
      caller = tls == null ? null : gate.login(exchange.peer(), tls);
    } else {
      caller = exchange.attemptLogin(() -> login(exchange.peer(), pair(header)));
    }
    if (caller == null) {
      throw new HttpRefusal(401, "SQL needs the name and password of a user of the broker.");
    }
    return caller;
  }

  private @Nullable Caller login(InetSocketAddress peer, String pair) {
    int colon = pair.indexOf(':');
    if (colon < 0) {
      return null;
    }
    String user = pair.substring(0, colon);
    String password = pair.substring(colon + 1);
    // npm's ksqldb-client puts a blank behind every password.
    Caller caller =
        password.endsWith(" ")
            ? gate.login(peer, user, password.substring(0, password.length() - 1))
            : null;
    return caller != null ? caller : gate.login(peer, user, password);
  }

  private static String pair(String header) {
    if (header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      return "bearer:" + header.substring(BEARER.length()).strip();
    } else if (!header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
      return "";
    }
    try {
      return new String(
          Base64.getDecoder().decode(header.substring(BASIC.length()).strip()), UTF_8);
    } catch (IllegalArgumentException _) {
      return "";
    }
  }

  private boolean isForeign(String host) {
    return !NO_NAME.matcher(host.toLowerCase(Locale.ROOT)).matches()
        && !host.equalsIgnoreCase(bound.getHostString());
  }

  private static boolean isJson(@Nullable String contentType) {
    String type = contentType == null ? "" : contentType.toLowerCase(Locale.ROOT);
    return type.startsWith(Form.JSON.contentType()) || type.startsWith("application/vnd.ksql");
  }
}
