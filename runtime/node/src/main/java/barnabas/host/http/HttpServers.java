package barnabas.host.http;

import barnabas.http.HttpRules;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Configures the JDK's HTTP server for all endpoints: a virtual thread per request, a small
/// connection limit, and timeouts for slow clients.
public final class HttpServers {
  private static final Logger LOG = LoggerFactory.getLogger(HttpServers.class);
  private static final int BACKLOG = 50;

  /// Limits of the JDK's server, which it reads only from system properties; the user's values are
  /// kept. In seconds: the timeouts for a request, a response and an idle connection.
  private static final Map<String, String> BOUNDS =
      Map.of(
          "jdk.httpserver.maxConnections", "50",
          "sun.net.httpserver.maxReqTime", "10",
          "sun.net.httpserver.maxRspTime", "120",
          "sun.net.httpserver.idleInterval", "60",
          "sun.net.httpserver.maxIdleConnections", "10",
          "sun.net.httpserver.maxReqHeaders", "50",
          "sun.net.httpserver.maxReqHeaderSize", "16384");

  private HttpServers() {}

  /// Binds a server, which responds once it is passed to [#serve].
  ///
  /// @param guard null for plain HTTP without authentication
  public static HttpServer listen(InetSocketAddress address, @Nullable HttpGuard guard)
      throws IOException {
    BOUNDS.forEach(
        (name, value) -> {
          if (System.getProperty(name) == null) {
            System.setProperty(name, value);
          }
        });
    return guard == null ? HttpServer.create(address, BACKLOG) : guard.listen(address, BACKLOG);
  }

  /// @param hosts the server's own host names
  public static HttpRules rules(HttpServer server, Set<String> hosts) {
    return new HttpRules(hosts, server.getAddress().getAddress().isLoopbackAddress());
  }

  public static void serve(HttpServer server, HttpHandler handler) {
    server.setExecutor(exchange -> Thread.startVirtualThread(() -> run(exchange)));
    server.createContext("/", handler);
    server.start();
  }

  public static void send(HttpExchange exchange, int status, byte[] body) throws IOException {
    boolean head = exchange.getRequestMethod().equals("HEAD");
    exchange.sendResponseHeaders(status, head ? -1 : body.length);
    if (!head) {
      exchange.getResponseBody().write(body);
    }
  }

  /// Adds the headers of a 401 response. As on the broker's listeners, a failed authentication
  /// closes the connection.
  public static void askForLogin(HttpExchange exchange, String realm) {
    if (exchange.getRequestHeaders().containsKey("Authorization")) {
      exchange.getResponseHeaders().set("Connection", "close");
    }
    exchange
        .getResponseHeaders()
        .set("WWW-Authenticate", "Basic realm=\"" + realm + "\", charset=\"UTF-8\"");
  }

  /// The JDK parses ASN.1 in a TLS handshake recursively, to a depth that the client controls.
  private static void run(Runnable exchange) {
    try {
      exchange.run();
    } catch (StackOverflowError _) {
      LOG.debug("TLS handshake is nested too deeply; the connection will time out");
    }
  }
}
