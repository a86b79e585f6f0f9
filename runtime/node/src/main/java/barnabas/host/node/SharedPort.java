package barnabas.host.node;

import barnabas.broker.Node;
import barnabas.host.config.ListenerSetting;
import barnabas.host.http.HttpGuard;
import barnabas.host.http.HttpUser;
import barnabas.http.Admission;
import barnabas.http.Endpoint;
import barnabas.http.HttpError;
import barnabas.http.HttpRules;
import barnabas.http.jetty.JettyExchange;
import barnabas.http.jetty.JettyServer;
import barnabas.security.tls.TlsContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/// Serves the schema registry, the catalog of tables and the web console on one port, with one
/// admission. The console is loaded with its first request. Thread-safe.
final class SharedPort implements Endpoint<JettyExchange> {
  private static final Duration IDLE_MAX = Duration.ofSeconds(30);
  private static final JettyServer.Settings SETTINGS =
      new JettyServer.Settings("schema-registry", 4, IDLE_MAX, IDLE_MAX, false);

  private final Endpoint<JettyExchange> registry;
  private final ConsoleProvider.@Nullable Context context;
  private final Admission<HttpUser> admission;
  private final @Nullable CatalogProvider tables;
  private final JettyServer server;
  private ConsoleProvider.@Nullable Console console;

  /// @param settings null if the console is off
  SharedPort(
      ServerSocketChannel socket,
      ListenerSetting listener,
      Node node,
      RegistryService schemas,
      @Nullable CatalogProvider tables,
      @Nullable ConsoleSettings settings)
      throws IOException {
    var rules = new HttpRules(listener.hostNames(), (InetSocketAddress) socket.getLocalAddress());
    this.tables = tables;
    admission = new Admission<>(rules::admitsHost, HttpGuard.caching(listener, node));
    TlsContext tls = listener.tls();
    registry = schemas.restApi(admission);
    context =
        settings == null
            ? null
            : new ConsoleProvider.Context(settings, admission, listener, registry, tables);
    server = JettyServer.start(socket, SETTINGS, tls, this);
  }

  @Override
  public void serve(JettyExchange exchange) throws IOException, InterruptedException {
    String path = exchange.path();
    boolean wantsPage = String.valueOf(exchange.header("Accept")).startsWith("text/html");
    String root = context == null ? null : context.settings().rootOf(path);
    if (context != null && root != null && !path.equals(root)) {
      console(context).handle(exchange);
    } else if (context != null && (root != null || (path.equals("/") && wantsPage))) {
      // Relative, since a proxy may have removed the start of the path.
      String target = root == null ? ConsoleProvider.PATH : root;
      exchange.setHeader("Location", target.substring(target.lastIndexOf('/') + 1) + "/");
      exchange.send(302, new byte[0]);
    } else if (tables != null && path.startsWith(CatalogProvider.PATH + "/")) {
      tables.catalog(admission).handle(exchange);
    } else {
      registry.handle(exchange);
    }
  }

  /// For a request that has reached neither of the two.
  @Override
  public byte[] errorBody(JettyExchange exchange, HttpError error) {
    return registry.errorBody(exchange, error);
  }

  void close() {
    server.close();
    closeConsole();
  }

  private synchronized void closeConsole() {
    if (console != null) {
      console.close();
      console = null;
    }
  }

  private synchronized ConsoleProvider.Console console(ConsoleProvider.Context shared)
      throws IOException {
    if (console != null && console.hasFailed()) {
      closeConsole();
    }
    if (console == null) {
      console =
          ServiceLoader.load(ConsoleProvider.class, SharedPort.class.getClassLoader())
              .findFirst()
              .orElseThrow()
              .open(shared);
    }
    return console;
  }
}
