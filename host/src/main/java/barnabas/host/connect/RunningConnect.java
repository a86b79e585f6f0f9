package barnabas.host.connect;

import barnabas.broker.Node;
import barnabas.host.child.RestartPolicy;
import barnabas.host.child.RunningService;
import barnabas.host.child.SupervisorLoop;
import barnabas.host.os.HostMeter;
import barnabas.metadata.image.ClusterImage;
import barnabas.process.ServiceState;
import barnabas.quorum.Identity;
import barnabas.security.options.Options;
import barnabas.wire.DescribeNodeResponse.ConnectWorker;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Runs the Connect [Supervisor] on a dedicated loop. Callable on any thread.
public final class RunningConnect implements RunningService<ConnectWorker> {
  public static final String PLUGINS = "connect.plugins";

  private volatile Supervisor.Status status = status(ServiceState.INSTALLING, "");
  private final SupervisorLoop thread =
      new SupervisorLoop("connect", reason -> status = status(ServiceState.FAILED, reason));
  private final JavaPrograms programs;
  private final Supervisor supervisor;
  private final boolean always;

  /// @param jars has the folders `installer` and `worker`
  /// @param always whether a worker runs without plugins too
  public RunningConnect(
      Path jars, ConnectConfig plans, boolean always, Node node, HostMeter meter) {
    this.always = always;
    this.programs = new JavaPrograms(jars, plans, node, thread.loop());
    this.supervisor = new Supervisor(thread.loop(), programs, always, meter, next -> status = next);
    meter.gauges("connect", () -> status.metrics());
  }

  @Override
  public void configure(boolean wanted, Map<String, String> configs, ClusterImage image) {
    if (!always && Identity.isRehearsal(image.clusterId())) {
      // The connectors would consume the original's replication slots, and write to its sinks.
      suspend("this cluster is a rehearsal; connect.enable=true runs its connectors");
      return;
    }
    List<String> plugins = Options.elements(configs.getOrDefault(PLUGINS, ""));
    thread.loop().post(() -> supervisor.want(plugins));
  }

  @Override
  public void suspend(String reason) {
    thread.loop().post(() -> supervisor.suspend(reason));
  }

  @Override
  public ConnectWorker status(String listener) {
    ConnectWorker worker = status.worker();
    return worker.withUrl(programs.urlFor(listener, worker.url()));
  }

  @Override
  public RestartPolicy.Health health() {
    ConnectWorker worker = status.worker();
    RestartPolicy.Health health = supervisor.health().downBecause(worker.reason());
    Stream<Problem> ofPlugins =
        worker.plugins().stream()
            .filter(each -> each.checksum().isEmpty())
            .map(
                each ->
                    new Problem(
                        ProblemKind.PLUGIN_MISSING,
                        each.plugin(),
                        "The plugin %s is not installed".formatted(each.plugin()),
                        each.reason(),
                        "The brokers keep trying. './barnabas connect plugins' shows each broker's plugins."));
    return new RestartPolicy.Health(
        health.downReason(), Stream.concat(health.problems().stream(), ofPlugins).toList());
  }

  @Override
  public void stop() {
    thread.stop(supervisor::stop);
  }

  private static Supervisor.Status status(ServiceState state, String reason) {
    return new Supervisor.Status(
        ConnectWorker.DEFAULT.withState(state.word()).withReason(reason), List.of());
  }
}
