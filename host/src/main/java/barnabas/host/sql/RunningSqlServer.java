package barnabas.host.sql;

import barnabas.broker.Node;
import barnabas.host.child.RestartPolicy;
import barnabas.host.child.RunningService;
import barnabas.host.child.SupervisorLoop;
import barnabas.host.config.ListenerSetting;
import barnabas.host.os.HostMeter;
import barnabas.metadata.image.ClusterImage;
import barnabas.process.ServiceState;
import barnabas.wire.DescribeNodeResponse.SqlServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Runs the [SqlSupervisor] on a dedicated loop. Callable on any thread.
public final class RunningSqlServer implements RunningService<SqlServer> {
  private volatile SqlSupervisor.Status status = status(ServiceState.STARTING, "");
  private final SupervisorLoop thread =
      new SupervisorLoop("sql", reason -> status = status(ServiceState.FAILED, reason));
  private final int nodeId;
  private final SqlProgram program;
  private final SqlSupervisor supervisor;

  /// @param jars has the folders `server` and `flink`
  public RunningSqlServer(
      Path jars, int nodeId, SqlPlan.Source plans, String release, Node node, HostMeter meter) {
    this.nodeId = nodeId;
    this.program = new SqlProgram(jars, plans, release, node, thread.loop());
    this.supervisor = new SqlSupervisor(thread.loop(), program, meter, next -> status = next);
    meter.gauges("sql", () -> status.metrics());
  }

  @Override
  public void configure(boolean wanted, Map<String, String> configs, ClusterImage image) {
    SqlRole role = SqlRole.of(nodeId, configs, image);
    thread
        .loop()
        .post(
            () -> {
              program.assign(role);
              supervisor.want(wanted);
            });
  }

  @Override
  public void suspend(String reason) {
    thread.loop().post(() -> supervisor.suspend(reason));
  }

  @Override
  public SqlServer status(String listener) {
    SqlServer server = status.server();
    SqlPlan plan = program.plan();
    if (plan == null) {
      return server;
    }
    ListenerSetting postgres = Objects.requireNonNullElse(plan.postgres(), plan.rest());
    return server
        .withUrl(plan.rest().addressFor(listener, server.url()))
        .withPostgres(postgres.addressFor(listener, server.postgres()));
  }

  @Override
  public RestartPolicy.Health health() {
    return supervisor.health().downBecause(status.server().reason());
  }

  @Override
  public void stop() {
    thread.stop(supervisor::stop);
  }

  private static SqlSupervisor.Status status(ServiceState state, String reason) {
    return new SqlSupervisor.Status(
        SqlServer.DEFAULT.withState(state.word()).withReason(reason), List.of());
  }
}
