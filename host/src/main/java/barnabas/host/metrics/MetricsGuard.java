package barnabas.host.metrics;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import barnabas.broker.MetricsAccess;
import barnabas.broker.MetricsAccess.Verdict;
import barnabas.security.tls.TlsContext;
import barnabas.world.Network;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/// TLS and logins for the [MetricsEndpoint]. A request has a name and a password (RFC 7617), or
/// else its connection has a client certificate. Shared by the endpoint's threads.
public record MetricsGuard(TlsContext tls, MetricsAccess access) {
  private static final String BASIC = "Basic ";
  private static final long VERDICT_TIMEOUT_MS = 10_000;

  HttpServer listen(InetSocketAddress address, int backlog) throws IOException {
    HttpsServer server = HttpsServer.create(address, backlog);
    server.setHttpsConfigurator(
        new HttpsConfigurator(tls.sslContext()) {
          @Override
          public void configure(HttpsParameters parameters) {
            parameters.setSSLParameters(tls.serverParameters());
          }
        });
    return server;
  }

  /// Waits for the node's decision.
  Verdict judge(HttpsExchange exchange) {
    InetSocketAddress remote = exchange.getRemoteAddress();
    var from = new Network.Address(remote.getAddress().getHostAddress(), remote.getPort());
    String header = exchange.getRequestHeaders().getFirst("Authorization");
    String subject = subject(exchange);
    var verdict = new CompletableFuture<Verdict>();
    if (header != null) {
      access.byPassword(from, token(header), verdict::complete);
    } else if (subject != null) {
      access.byCertificate(from, subject, verdict::complete);
    } else {
      return Verdict.UNKNOWN;
    }
    return verdict
        .completeOnTimeout(Verdict.UNAVAILABLE, VERDICT_TIMEOUT_MS, TimeUnit.MILLISECONDS)
        .join();
  }

  /// `name:password` in the form of PLAIN. A malformed header gives a malformed token.
  private static byte[] token(String header) {
    boolean basic = header.regionMatches(true, 0, BASIC, 0, BASIC.length());
    try {
      byte[] pair =
          Base64.getDecoder().decode(basic ? header.substring(BASIC.length()).strip() : "");
      return ("\0" + new String(pair, ISO_8859_1).replaceFirst(":", "\0")).getBytes(ISO_8859_1);
    } catch (IllegalArgumentException _) {
      return new byte[0];
    }
  }

  private static @Nullable String subject(HttpsExchange exchange) {
    try {
      return exchange.getSSLSession().getPeerPrincipal().getName();
    } catch (SSLPeerUnverifiedException _) {
      return null;
    }
  }
}
