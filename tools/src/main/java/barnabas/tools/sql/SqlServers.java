package barnabas.tools.sql;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.text.Durations;
import barnabas.admin.text.Progress;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ConfigAdmin.Resource;
import barnabas.client.NodeAdmin;
import barnabas.client.Topology;
import barnabas.process.ServiceState;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Json;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResourceResult;
import barnabas.wire.DescribeNodeResponse;
import barnabas.wire.DescribeNodeResponse.SqlServer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Finds a cluster's SQL server through its brokers, and starts it if necessary.
record SqlServers(BlockingAdmin admin, ConnectionOptions connecting, Terminal terminal) {
  private static final String NODE = "sql.node";
  private static final String NO_LEADER =
      "no server runs the persistent queries; if that lasts, check that sql.node names a live broker";
  private static final long POLL_MS = 40;
  private static final long START_SECONDS_MAX = 90;

  /// The most useful server comes first.
  private static final List<ServiceState> ORDER =
      List.of(
          ServiceState.RUNNING,
          ServiceState.STANDBY,
          ServiceState.STARTING,
          ServiceState.FAILED,
          ServiceState.IDLE);

  /// One broker's report on its SQL server.
  private record BrokerReport(Topology.Broker broker, SqlServer server) {
    boolean is(ServiceState state) {
      return server.state().equals(state.word());
    }

    boolean isChosen() {
      return rank() < ORDER.indexOf(ServiceState.IDLE);
    }

    boolean answers() {
      return is(ServiceState.RUNNING) || is(ServiceState.STANDBY);
    }

    int rank() {
      return (int) ORDER.stream().takeWhile(state -> !is(state)).count();
    }

    String reason() {
      return "node %d: %s"
          .formatted(broker.id(), server.reason().isEmpty() ? "its log says why" : server.reason());
    }
  }

  /// Returns a client for a running server.
  ///
  /// @param url the server's address, if the user gave one
  static SqlRest find(ConnectionOptions connecting, Terminal terminal, @Nullable String url) {
    if (url != null) {
      try (var admin = connecting.adminForSingleNodes()) {
        return new SqlRest(url, "", admin.mechanism(), connecting.given());
      }
    }
    try (var admin = connecting.admin()) {
      SqlServer server = new SqlServers(admin, connecting, terminal).running();
      return new SqlRest(server.url(), server.postgres(), admin.mechanism(), connecting.given());
    }
  }

  /// As [#find], but changes no config.
  static SqlRest findStarted(ConnectionOptions connecting, Terminal terminal) {
    try (var admin = connecting.admin()) {
      if (!new SqlServers(admin, connecting, terminal).describeAll(false).getFirst().isChosen()) {
        throw new ToolFailure("no SQL server runs; './barnabas sql --status' says why");
      }
    }
    return find(connecting, terminal, null);
  }

  /// Prints the server's status, and changes nothing.
  ///
  /// @return whether it runs
  static boolean status(
      ConnectionOptions connecting, Terminal terminal, @Nullable String url, boolean json) {
    var table = new Table("NODE", "STATE", "URL", "POSTGRES", "PID", "REASON");
    boolean runs;
    if (url != null) {
      SqlRest rest = find(connecting, terminal, url);
      String problem = rest.info().at("barnabasTrouble").text();
      runs = problem.isEmpty();
      table.add(null, runs ? "running" : "failed", rest.url(), null, null, Table.orNull(problem));
    } else {
      try (var admin = connecting.admin()) {
        runs = new SqlServers(admin, connecting, terminal).describe(table);
      }
    }
    if (json) {
      terminal.println(Json.of(table.objects().getFirst()));
    } else {
      table.print(terminal.out());
    }
    return runs;
  }

  private boolean describe(Table table) {
    List<BrokerReport> all = describeAll(true);
    BrokerReport reported = all.getFirst();
    Integer node = reported.isChosen() ? Integer.valueOf(reported.broker().id()) : chosen(reported);
    if (node != null) {
      reported = all.stream().filter(one -> one.broker().id() == node).findFirst().orElse(null);
    }
    if (reported == null) {
      table.add(node, "down", null, null, null, isDown(node));
      return false;
    }
    String reason = reported.server().reason();
    if (node == null && reported.is(ServiceState.IDLE)) {
      reason = NODE + " is not set; the first statement sets it";
    } else if (reported.is(ServiceState.STANDBY)) {
      reason = NO_LEADER;
    }
    add(table, node, reported.server(), reason);
    for (BrokerReport other : all) {
      if (other.isChosen() && !other.equals(reported)) {
        add(table, other.broker().id(), other.server(), other.server().reason());
      }
    }
    return reported.is(ServiceState.RUNNING);
  }

  private static void add(Table table, @Nullable Integer node, SqlServer server, String reason) {
    table.add(
        node,
        server.state(),
        Table.orNull(server.url()),
        Table.orNull(server.postgres()),
        server.pid() > 0 ? server.pid() : null,
        Table.orNull(reason));
  }

  private SqlServer running() {
    List<BrokerReport> all = describeAll(false);
    BrokerReport reported = all.getFirst().isChosen() ? all.getFirst() : choose(all);
    long begunNanos = System.nanoTime();
    try (Progress progress = terminal.progress()) {
      while (!reported.answers()) {
        double seconds = (System.nanoTime() - begunNanos) / 1e9;
        if (reported.is(ServiceState.FAILED) || reported.is(ServiceState.DISABLED)) {
          throw new ToolFailure("the SQL server does not start; " + reported.reason());
        } else if (seconds > START_SECONDS_MAX) {
          throw new ToolFailure(
              "the SQL server is still %s after %s; see the log of node %d"
                  .formatted(
                      reported.server().state(),
                      Durations.format(seconds),
                      reported.broker().id()));
        } else if (progress.due()) {
          progress.show("the SQL server starts, " + Durations.format(seconds));
        }
        admin.pause(POLL_MS);
        reported = ask(reported.broker());
      }
    }
    return reported.server();
  }

  /// The broker named by `sql.node`, which is set first if necessary.
  private BrokerReport choose(List<BrokerReport> all) {
    BrokerReport first = all.getFirst();
    if (first.is(ServiceState.DISABLED)) {
      throw new ToolFailure("no broker can run the SQL server; " + first.reason());
    }
    Integer node = chosen(first);
    if (node != null) {
      return all.stream()
          .filter(one -> one.broker().id() == node)
          .findFirst()
          .orElseThrow(() -> new ToolFailure(isDown(node)));
    }
    SortedMap<String, @Nullable String> change = new TreeMap<>();
    change.put(NODE, String.valueOf(first.broker().id()));
    try {
      admin.alterConfigs(Resource.allBrokers(), change);
    } catch (ToolFailure refused) {
      throw new ToolFailure(
          "no broker runs the SQL server, and " + NODE + " can't be set: " + refused.getMessage());
    }
    terminal.message(
        "node %d runs the SQL server from now on (%s=%1$d)".formatted(first.broker().id(), NODE));
    return first;
  }

  /// The value of the setting; null if it is unset.
  private @Nullable Integer chosen(BrokerReport at) {
    List<DescribeConfigsResourceResult> configs;
    try {
      configs = admin.configs(Resource.broker(at.broker().id()));
    } catch (ToolFailure refused) {
      throw new ToolFailure(
          "no broker that is up runs the SQL server; an administrator can start it with './barnabas sql'. "
              + NODE
              + " can't be read: "
              + refused.getMessage());
    }
    return configs.stream()
        .filter(one -> one.name().equals(NODE))
        .map(one -> String.valueOf(one.value()))
        .filter(value -> value.matches("\\d+"))
        .map(Integer::valueOf)
        .findFirst()
        .orElse(null);
  }

  private static String isDown(@Nullable Integer node) {
    return ("%s names node %d, which is not up, and no other broker stands by; start that node again. Only if it is gone"
            + " permanently, copy its sql.dir to another broker's machine and then name that one"
            + " in %1$s: persistent queries can't resume without their checkpoints"
            + " (docs/operate/sql.md)")
        .formatted(NODE, node);
  }

  /// The brokers' reports, best first: in the [#ORDER] of their states. Among equals, the broker
  /// that the user named comes first.
  ///
  /// @param whole whether to go on after the server that runs the persistent queries is found
  private List<BrokerReport> describeAll(boolean whole) {
    Topology cluster = admin.ask((one, reply) -> one.describe(List.of(), reply));
    List<BrokerReport> all = new ArrayList<>();
    var failure = new ToolFailure("no broker is up");
    for (Topology.Broker broker : connecting.namedFirst(cluster)) {
      try {
        all.add(ask(broker));
        if (!whole && all.getLast().is(ServiceState.RUNNING)) {
          return List.of(all.getLast());
        }
      } catch (ToolFailure silent) {
        failure = silent;
      }
    }
    if (all.isEmpty()) {
      throw new ToolFailure(
          "no broker reports where the SQL server is (%s); that needs authentication or DESCRIBE on the cluster, or give its address with --url"
              .formatted(failure.getMessage()));
    }
    all.sort(Comparator.comparingInt(BrokerReport::rank));
    return all;
  }

  private BrokerReport ask(Topology.Broker broker) {
    DescribeNodeResponse node =
        admin.probe(broker.id(), broker.address(), NodeAdmin::describeSqlServer);
    SqlServer server = node.sqlServer();
    return new BrokerReport(
        broker,
        server != null
            ? server
            : SqlServer.DEFAULT
                .withState(ServiceState.DISABLED.word())
                .withReason("it runs an earlier release, or is embedded in a test"));
  }
}
