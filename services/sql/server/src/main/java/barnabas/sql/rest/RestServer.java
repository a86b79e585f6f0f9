package barnabas.sql.rest;

import barnabas.http.Admission;
import barnabas.http.HttpRules;
import barnabas.http.jetty.JettyServer;
import barnabas.process.SqlStartup;
import barnabas.sql.service.Authenticator;
import barnabas.sql.service.Sql;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/// Starts the server of the SQL REST API, for HTTP/1.1 and HTTP/2.
public final class RestServer {
  private static final int THREADS_MAX = 8;
  private static final Duration IDLE_MAX = Duration.ofSeconds(60);

  /// A client that neither sends its body nor reads its response gets this many idle timeouts.
  private static final int STALLED_IDLE_TIMES = 10;

  private RestServer() {}

  /// Listens and serves. Closing the server ends the queries of its connections.
  public static JettyServer open(InetSocketAddress address, Authenticator gate, Sql sql)
      throws IOException {
    return open(address, gate, sql, IDLE_MAX);
  }

  static JettyServer open(InetSocketAddress address, Authenticator gate, Sql sql, Duration idleMax)
      throws IOException {
    ServerSocketChannel socket = ServerSocketChannel.open();
    try {
      socket.socket().bind(address, JettyServer.CONNECTIONS_MAX);
    } catch (IOException e) {
      socket.close();
      throw new IOException("Failed to bind to " + address, e);
    }
    String hosts = address.getHostString() + "," + System.getProperty(SqlStartup.ALLOWED_HOSTS, "");
    var rules = new HttpRules(Set.copyOf(List.of(hosts.split(","))), address);
    // Only Origin marks a browser here: this server knows none of its advertised names, and
    // PowerShell's User-Agent is that of a browser.
    var admission =
        new Admission<>(
            request -> rules.admitsHost(request.header("Host"), request.header("Origin") != null),
            new RestUsers(gate));
    Duration stalledMax = idleMax.multipliedBy(STALLED_IDLE_TIMES);
    var settings = new JettyServer.Settings("sql-rest", THREADS_MAX, idleMax, stalledMax, true);
    return JettyServer.start(socket, settings, gate.tls(), new Routes(admission, sql));
  }
}
