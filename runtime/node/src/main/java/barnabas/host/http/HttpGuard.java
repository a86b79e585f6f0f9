package barnabas.host.http;

import barnabas.broker.HttpAccess;
import barnabas.broker.HttpAccess.RequiredPermission;
import barnabas.broker.HttpAccess.Verdict;
import barnabas.broker.Node;
import barnabas.host.config.ListenerSetting;
import barnabas.security.ServerSecurity;
import barnabas.http.HttpRules;
import barnabas.security.tls.CertificateNames;
import barnabas.security.tls.TlsContext;
import barnabas.world.Certificate;
import barnabas.world.Network;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/// TLS and authentication for one of the broker's HTTP endpoints. A client authenticates with a
/// name and password (RFC 7617), or else with a certificate. Shared by the endpoint's threads.
///
/// @param tls null for authentication without encryption
/// @param certificateAtLogin whether a missing client certificate is rejected by [#judge], not in
///   the handshake, so that public routes need none
public record HttpGuard(@Nullable TlsContext tls, HttpAccess access, boolean certificateAtLogin) {
  private static final long VERDICT_TIMEOUT_MS = 10_000;

  /// Null for a listener without authentication.
  public static @Nullable HttpGuard of(ListenerSetting listener, Node node) {
    return of(listener, node, false);
  }

  /// Null for a listener without authentication.
  public static @Nullable HttpGuard of(
      ListenerSetting listener, Node node, boolean certificateAtLogin) {
    ServerSecurity security = listener.security();
    return security == null
        ? null
        : new HttpGuard(
            security.tls(),
            new HttpAccess(node, listener.name(), security.sessions()),
            certificateAtLogin);
  }

  HttpServer listen(InetSocketAddress address, int backlog) throws IOException {
    if (tls == null) {
      return HttpServer.create(address, backlog);
    }
    HttpsServer server = HttpsServer.create(address, backlog);
    TlsContext context = tls;
    server.setHttpsConfigurator(
        new HttpsConfigurator(tls.sslContext()) {
          @Override
          public void configure(HttpsParameters parameters) {
            SSLParameters own = context.serverParameters();
            if (certificateAtLogin && own.getNeedClientAuth()) {
              own.setWantClientAuth(true);
            }
            parameters.setSSLParameters(own);
          }
        });
    return server;
  }

  /// The node's access decision for a request.
  ///
  /// @param principal empty unless the sender is authenticated
  public record Decision(Verdict verdict, String principal) {}

  public boolean requiresCertificate() {
    return tls != null && tls.requiresClientCertificate();
  }

  /// Where a request comes from.
  public static Network.Address sender(HttpExchange exchange) {
    InetSocketAddress remote = exchange.getRemoteAddress();
    return new Network.Address(remote.getAddress().getHostAddress(), remote.getPort());
  }

  /// Waits for the node's decision.
  public Decision judge(HttpExchange exchange, RequiredPermission need) {
    Network.Address from = sender(exchange);
    String header = exchange.getRequestHeaders().getFirst("Authorization");
    Certificate certificate =
        exchange instanceof HttpsExchange secure
            ? CertificateNames.ofPeer(secure.getSSLSession())
            : null;
    if (certificate == null && requiresCertificate()) {
      return new Decision(Verdict.UNKNOWN, "");
    }
    var decision = new CompletableFuture<Decision>();
    BiConsumer<Verdict, String> decided =
        (verdict, principal) -> decision.complete(new Decision(verdict, principal));
    if (header != null) {
      access.byPassword(from, HttpRules.plainMessage(header), need, decided);
    } else if (certificate != null) {
      access.byCertificate(from, certificate, need, decided);
    } else {
      return new Decision(Verdict.UNKNOWN, "");
    }
    var undecided = new Decision(Verdict.UNAVAILABLE, "");
    return decision.completeOnTimeout(undecided, VERDICT_TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
  }
}
