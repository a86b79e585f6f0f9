package barnabas.sql.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.http.HttpRules;
import barnabas.sql.service.Authenticator;
import barnabas.sql.service.Caller;
import java.net.InetSocketAddress;
import java.util.Set;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Authenticates REST requests and rejects cross-site ones. Callable on any thread.
final class Admission {
  private final HttpRules rules;
  private final Authenticator gate;

  Admission(InetSocketAddress bound, Authenticator gate) {
    boolean loopback = !bound.isUnresolved() && bound.getAddress().isLoopbackAddress();
    this.rules = new HttpRules(Set.of(bound.getHostString()), loopback);
    this.gate = gate;
  }

  /// Applies the [HttpRules] for origin and host. Only `Origin` marks a browser here: this server
  /// knows none of its advertised names, and PowerShell's `User-Agent` is that of a browser.
  void refuseWebPages(Exchange exchange) {
    if (HttpRules.isCrossSitePost(
        exchange.method(),
        exchange::header,
        ResponseFormat.JSON.contentType(),
        "application/vnd.ksql")) {
      throw new HttpRefusal(403, "A POST from a web page needs the content type application/json.");
    }
    boolean fromBrowser = exchange.header("Origin") != null;
    if (!gate.needsLogin() && !rules.admitsHost(exchange.host(), fromBrowser)) {
      throw new HttpRefusal(
          403, "Without authentication, this API answers only as localhost or by address.");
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
      String pair = new String(HttpRules.credentials(header), UTF_8);
      caller = exchange.attemptLogin(() -> login(exchange.peer(), pair));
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
    // npm's ksqldb-client appends a space to every password.
    Caller caller =
        password.endsWith(" ")
            ? gate.login(peer, user, password.substring(0, password.length() - 1))
            : null;
    return caller != null ? caller : gate.login(peer, user, password);
  }
}
