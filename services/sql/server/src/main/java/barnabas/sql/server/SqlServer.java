package barnabas.sql.server;

import barnabas.application.Cluster;
import barnabas.http.jetty.JettyServer;
import barnabas.process.SqlStartup;
import barnabas.sql.engine.Engine;
import barnabas.sql.failover.Peers;
import barnabas.sql.failover.ServerGroup;
import barnabas.sql.format.Registry;
import barnabas.sql.postgres.PostgresServer;
import barnabas.sql.rest.RestServer;
import barnabas.sql.service.SqlService;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The SQL service together with its REST and PostgreSQL listeners. Any thread may close it.
record SqlServer(
    Cluster cluster,
    Engine engine,
    SqlService service,
    JettyServer rest,
    @Nullable PostgresServer postgres)
    implements AutoCloseable {

  /// The server's settings.
  ///
  /// @param tables the directory for the tables of pull queries
  /// @param postgres null if that protocol is off
  /// @param group null if this is the cluster's only server
  record Settings(
      Map<String, String> client,
      String release,
      Path tables,
      InetSocketAddress rest,
      @Nullable InetSocketAddress postgres,
      ServerGroup.@Nullable Settings group) {}

  /// Waits until the catalogue is read. After a failure the process must end.
  static SqlServer open(Settings settings, BrokerGate gate, Engine engine) throws IOException {
    Cluster cluster = Cluster.of(SqlStartup.ofCluster(settings.client()));
    var registry = new Registry(SqlStartup.ofRegistry(settings.client()));
    ServerGroup.Settings group = settings.group();
    Peers peers = group == null ? Peers.NONE : new ServerGroup(cluster, group);
    SqlService service =
        SqlService.open(
            cluster, registry, engine, gate, peers, settings.release(), settings.tables());
    InetSocketAddress postgres = settings.postgres();
    return new SqlServer(
        cluster,
        engine,
        service,
        RestServer.open(settings.rest(), gate, service),
        postgres == null ? null : PostgresServer.open(postgres, gate, service));
  }

  int restPort() {
    return rest.port();
  }

  /// 0 if that protocol is off.
  int postgresPort() {
    return postgres == null ? 0 : postgres.port();
  }

  @Override
  public void close() {
    // They are closed in reverse: no statement comes in while queries stop.
    try (cluster;
        engine;
        service;
        rest) {
      if (postgres != null) {
        postgres.close();
      }
    }
  }
}
