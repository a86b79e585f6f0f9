package barnabas.console;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.auth.Principal;
import barnabas.auth.UserIdentity;
import barnabas.broker.Node;
import barnabas.console.http.ApiHandler;
import barnabas.console.http.Route;
import barnabas.console.http.Routes;
import barnabas.console.user.Clients;
import barnabas.console.user.Logins;
import barnabas.host.Server;
import barnabas.host.http.HttpUser;
import barnabas.http.Admission;
import barnabas.http.Credentials;
import barnabas.http.Endpoint;
import barnabas.http.HttpError;
import barnabas.http.jetty.JettyExchange;
import barnabas.http.jetty.JettyServer;
import barnabas.world.Network;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A request that is still running when its broker stops.
@Tag("slow")
class StoppingTest {
  private static final Duration IDLE = Duration.ofMinutes(1);

  @Test
  void aRequestWhoseClientsAreClosedIsRefusedAndNotTakenForABug(@TempDir Path folder)
      throws Exception {
    try (var node = SingleNode.start(folder, Map.of());
        var clients = new Clients(nodeOf(node.server()))) {
      var routes = new Routes();
      routes.reads(
          "GET late",
          "Outlasts the clients.",
          Route.None.class,
          call -> {
            clients.close();
            call.user().topic("t");
            return new Route.None();
          });
      var logins = new Logins(new Admission<>(_ -> true, new Anyone()));

      try (var port = serve(new ApiHandler(routes, logins, clients, false))) {
        var api = new ApiClient("http://127.0.0.1:" + port.port() + "/console/");

        assertThat(api.send("GET late", "").refused(503)).isEqualTo("The broker is stopping.");
      }
    }
  }

  /// A real stop closes the connection first, so only the log would show the outcome.
  private static Node nodeOf(Server server) throws ReflectiveOperationException {
    var field = Server.class.getDeclaredField("node");
    field.setAccessible(true);
    return (Node) field.get(server);
  }

  private static JettyServer serve(ApiHandler api) throws IOException {
    return JettyServer.start(
        ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0)),
        new JettyServer.Settings("console", 4, IDLE, IDLE, false),
        null,
        new Endpoint<>() {
          @Override
          public void serve(JettyExchange exchange) throws IOException, InterruptedException {
            api.serve(exchange.path().substring(ApiHandler.ROOT.length()), exchange);
          }

          @Override
          public byte[] errorBody(JettyExchange exchange, HttpError error) {
            return ApiHandler.errorBody(exchange, error);
          }
        });
  }

  private record Anyone() implements Admission.Users<HttpUser> {
    @Override
    public boolean needsLogin() {
      return false;
    }

    @Override
    public HttpUser login(InetSocketAddress from, Credentials given, boolean audited) {
      return new HttpUser(
          new Network.Address("127.0.0.1", from.getPort()),
          UserIdentity.withoutGroups(Principal.ANONYMOUS),
          (_, _) -> true,
          null);
    }
  }
}
