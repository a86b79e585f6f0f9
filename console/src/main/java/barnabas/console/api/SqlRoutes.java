package barnabas.console.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import barnabas.client.ConfigAdmin;
import barnabas.client.NodeAdmin;
import barnabas.client.Topology;
import barnabas.console.http.Call;
import barnabas.console.http.Route.Download;
import barnabas.console.http.Route.None;
import barnabas.console.http.Routes;
import barnabas.console.user.ApiError;
import barnabas.console.user.User;
import barnabas.host.config.ListenerSetting;
import barnabas.host.os.HostNames;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.acl.Acl;
import barnabas.wire.DescribeNodeResponse.SqlServer;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The routes for SQL, which forward to a SQL server.
record SqlRoutes(ServiceClient services, boolean readOnly) {
  private static final Pattern READING =
      Pattern.compile("(?is)\\s*(show|list|describe|explain)\\s[^;]*;?\\s*");
  private static final List<String> BEST_STATES =
      List.of("running", "standby", "starting", "failed", "idle");
  private static final int BUFFERED_LINES = 64;

  /// A write is the only way to notice that a client has left.
  private static final long HEARTBEAT_MS = 1_000;

  /// @param state `running`, `standby`, `starting`, `failed`, `idle` until it is started, or
  ///   `disabled`
  record SqlStatus(String state, String reason) {}

  record Sql(String sql, @Nullable Map<String, String> properties) {}

  /// @param results as the SQL server's `POST /ksql` returns them
  record StatementResults(JsonNode results) {}

  void addTo(Routes routes) {
    routes.reads(
        "GET sql",
        "Tells whether a SQL server runs.",
        SqlStatus.class,
        call -> {
          SqlServer server = server(call.user());
          return new SqlStatus(server.state(), server.reason());
        });
    routes.changes(
        "POST sql/start",
        "Starts SQL, by setting sql.node to this broker.",
        None.class,
        (call, _) -> start(call.user()));
    routes.reads(
        "POST sql/statements",
        "Runs statements other than SELECT and PRINT. A read-only console runs one SHOW, DESCRIBE or EXPLAIN.",
        Sql.class,
        StatementResults.class,
        this::statements);
    routes.reads(
        "POST sql/query",
        "Runs a SELECT or PRINT. The response has lines of JSON as from the SQL server's /query-stream, and empty lines.",
        Sql.class,
        Download.class,
        this::query);
  }

  private static void start(User user) {
    if (server(user).state().equals("idle")) {
      var change =
          new TreeMap<String, @Nullable String>(
              Map.of("sql.node", Integer.toString(user.clients().nodeId())));
      user.admin().alterConfigs(ConfigAdmin.Resource.allBrokers(), change);
    }
  }

  private StatementResults statements(Call call, Sql sql) throws IOException, InterruptedException {
    if (readOnly && !READING.matcher(sql.sql).matches()) {
      throw ApiError.forbidden(
          "This console is read-only (console.mode). It runs one SHOW, DESCRIBE, EXPLAIN or SELECT.");
    }
    var body =
        Map.of("ksql", sql.sql, "streamsProperties", requireNonNullElse(sql.properties, Map.of()));
    return new StatementResults(
        services.call(call.user(), "POST", url(call.user()) + "/ksql", body));
  }

  private Download query(Call call, Sql sql) {
    var body = Map.of("sql", sql.sql, "properties", requireNonNullElse(sql.properties, Map.of()));
    String url = url(call.user()) + "/query-stream";
    return new Download(
        "application/jsonl",
        null,
        out -> {
          try (InputStream in = services.stream(call.user(), url, body)) {
            relay(in, out);
          }
        });
  }

  private static void relay(InputStream in, OutputStream out)
      throws IOException, InterruptedException {
    BlockingQueue<Optional<String>> lines = new ArrayBlockingQueue<>(BUFFERED_LINES);
    Thread reader = Thread.startVirtualThread(() -> read(in, lines));
    try {
      while (true) {
        Optional<String> line =
            requireNonNullElse(lines.poll(HEARTBEAT_MS, TimeUnit.MILLISECONDS), Optional.of(""));
        if (line.isEmpty()) {
          return;
        }
        out.write((line.get() + "\n").getBytes(UTF_8));
        if (lines.isEmpty()) {
          out.flush();
        }
      }
    } finally {
      reader.interrupt();
    }
  }

  /// An empty element ends the lines.
  private static void read(InputStream in, BlockingQueue<Optional<String>> lines) {
    try {
      try (var reader = new BufferedReader(new InputStreamReader(in, UTF_8))) {
        for (String line = reader.readLine(); line != null; line = reader.readLine()) {
          lines.put(Optional.of(line));
        }
      } catch (IOException _) {
        lines.offer(
            Optional.of(
                "{\"error_code\":50300,\"message\":\"The connection to the SQL server was lost.\"}"),
            1,
            TimeUnit.MINUTES);
      }
      lines.put(Optional.empty());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// The SQL server sees the broker's address, so it would misjudge ACLs that name a host.
  private static String url(User user) {
    List<String> principals = AccessPolicy.principals(user.caller().identity());
    AccessPolicy policy = AccessPolicy.of(user.clients().configs().fixed());
    if (policy != null
        && !policy.isSuperUser(user.caller().identity().principal())
        && user.image().acls().all().stream()
            .anyMatch(
                acl -> principals.contains(acl.principal()) && !acl.host().equals(Acl.ANY_HOST))) {
      throw ApiError.forbidden(
          "Your ACLs depend on your address, which the console can't pass on to SQL. Use the SQL server's own port.");
    }
    SqlServer server = server(user);
    if (server.url().isEmpty()) {
      throw ApiError.unavailable(
          ("The SQL server is " + server.state() + ". " + server.reason()).strip());
    }
    return server.url();
  }

  private static SqlServer server(User user) {
    SqlServer best = SqlServer.DEFAULT.withState("disabled");
    for (Topology.Broker broker : ServiceClient.brokers(user)) {
      SqlServer server =
          user.admin()
              .probe(broker.id(), broker.address(), NodeAdmin::describeSqlServer)
              .sqlServer();
      if (server != null && isOnOtherLoopback(server, broker, user)) {
        best =
            SqlServer.DEFAULT
                .withState("disabled")
                .withReason(
                    "It listens only on the loopback address of node "
                        + broker.id()
                        + "; use that node's console.");
      } else if (server != null && !server.url().isEmpty()) {
        return server;
      } else if (server != null
          && (rank(server) < rank(best)
              || (server.state().equals(best.state()) && best.reason().isEmpty()))) {
        best = server;
      }
    }
    return best;
  }

  /// Another program on this machine may have that port, and must not get the user's password.
  private static boolean isOnOtherLoopback(SqlServer server, Topology.Broker broker, User user) {
    return broker.id() != user.clients().nodeId()
        && !server.url().isEmpty()
        && ListenerSetting.isLoopback(URI.create(server.url()).getHost().replaceAll("[\\[\\]]", ""))
        && !HostNames.isThisMachine(broker.address().host());
  }

  private static int rank(SqlServer server) {
    return BEST_STATES.contains(server.state())
        ? BEST_STATES.indexOf(server.state())
        : BEST_STATES.size();
  }
}
