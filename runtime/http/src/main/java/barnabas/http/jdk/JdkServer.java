package barnabas.http.jdk;

import barnabas.http.Endpoint;
import barnabas.security.tls.TlsContext;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Configures the JDK's HTTP server for an endpoint: a virtual thread per request, a small
/// connection limit, and timeouts for slow clients.
public final class JdkServer {
  private static final Logger LOG = LoggerFactory.getLogger(JdkServer.class);
  private static final int BACKLOG = 50;

  /// Limits of the JDK's server, which it reads only from system properties; the user's values are
  /// kept. In seconds: the timeouts for a request, a response and an idle connection. Until its
  /// timeout, the rest of a refused request is discarded: closing the connection would hide the
  /// response from a client that is still sending.
  private static final Map<String, String> BOUNDS =
      Map.of(
          "jdk.httpserver.maxConnections", "50",
          "sun.net.httpserver.maxReqTime", "10",
          "sun.net.httpserver.drainAmount", Long.toString(Long.MAX_VALUE),
          "sun.net.httpserver.maxRspTime", "120",
          "sun.net.httpserver.idleInterval", "60",
          "sun.net.httpserver.maxIdleConnections", "10",
          "sun.net.httpserver.maxReqHeaders", "50",
          "sun.net.httpserver.maxReqHeaderSize", "16384");

  private JdkServer() {}

  /// Binds a server, which responds once it is passed to [#serve].
  ///
  /// @param tls null for plain HTTP
  /// @param certificateAtLogin whether a missing client certificate is refused at the login, not in
  ///   the handshake, so that public routes need none
  public static HttpServer listen(
      InetSocketAddress address, @Nullable TlsContext tls, boolean certificateAtLogin)
      throws IOException {
    BOUNDS.forEach(
        (name, value) -> {
          if (System.getProperty(name) == null) {
            System.setProperty(name, value);
          }
        });
    if (tls == null) {
      return HttpServer.create(address, BACKLOG);
    }
    HttpsServer server = HttpsServer.create(address, BACKLOG);
    server.setHttpsConfigurator(new Secured(tls, certificateAtLogin));
    return server;
  }

  public static void serve(HttpServer server, Endpoint<JdkExchange> endpoint) {
    server.setExecutor(exchange -> Thread.startVirtualThread(() -> run(exchange)));
    server.createContext("/", exchange -> handle(endpoint, exchange));
    server.start();
    Thread.startVirtualThread(JdkServer::loadTimeZones);
  }

  /// The JDK opens its time zone file for the first `Date` header. If the process has no file
  /// descriptor left at that moment, every response fails until a restart.
  private static void loadTimeZones() {
    var _ =
        DateTimeFormatter.ofPattern("zzz", Locale.US)
            .withZone(ZoneId.of("GMT"))
            .format(Instant.now());
  }

  /// An exchange that fails is not closed, since that would send the last chunk of a response that
  /// is cut short. The server drops the connection of a handler that throws.
  private static void handle(Endpoint<JdkExchange> endpoint, HttpExchange exchange)
      throws IOException {
    if (exchange instanceof HttpsExchange secure
        && exchange.getHttpContext().getServer() instanceof HttpsServer server
        && server.getHttpsConfigurator() instanceof Secured secured) {
      secured.tls.requireTrust(secure.getSSLSession());
    }
    try {
      endpoint.handle(new JdkExchange(exchange));
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
    exchange.close();
  }

  /// The JDK parses ASN.1 in a TLS handshake recursively, to a depth that the client controls.
  private static void run(Runnable exchange) {
    try {
      exchange.run();
    } catch (StackOverflowError _) {
      LOG.debug("TLS handshake is nested too deeply; the connection will time out");
    }
  }

  private static final class Secured extends HttpsConfigurator {
    private final TlsContext tls;
    private final boolean certificateAtLogin;

    Secured(TlsContext tls, boolean certificateAtLogin) {
      super(tls.sslContext());
      this.tls = tls;
      this.certificateAtLogin = certificateAtLogin;
    }

    @Override
    public void configure(HttpsParameters parameters) {
      SSLParameters own = tls.serverParameters();
      if (certificateAtLogin && own.getNeedClientAuth()) {
        own.setWantClientAuth(true);
      }
      parameters.setSSLParameters(own);
    }
  }
}
