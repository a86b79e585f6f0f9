package barnabas.copy.standby;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.ToolLoop;
import barnabas.client.ClientSettings;
import barnabas.client.Connector;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.LoggedReport;
import barnabas.copy.cluster.Report;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.world.Loop;
import java.io.PrintStream;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// One run of a command on a simulated machine. Its blocking calls let the world run.
final class SimulatedCommand {
  private static final long CALL_MS_MAX = 600_000;

  final SimNode machine;
  final Report report;

  /// Runs before each blocking call, and may run other commands.
  Runnable beforeCall = () -> {};

  private final SimWorld world;
  private long crashNanos = Long.MAX_VALUE;
  private long callsLeft = Long.MAX_VALUE;

  /// Ends a command whose process was killed.
  static final class Crash extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  SimulatedCommand(SimNode machine, PrintStream log) {
    this.machine = machine;
    this.world = machine.world();
    this.report = new LoggedReport(log);
  }

  /// Kills the process during a later call, whose request may still take effect.
  void crashAfter(long calls) {
    callsLeft = calls;
  }

  Site site(SimulatedCluster cluster, String holderPrefix) {
    return new Site(
        endpoint(cluster, "command"),
        clientId -> endpoint(cluster, clientId),
        holderPrefix + machine.name(),
        report);
  }

  Endpoint endpoint(SimulatedCluster cluster, String clientId) {
    var settings =
        ClientSettings.of(
            Map.of(
                "bootstrap.servers", cluster.address(),
                "client.id", clientId,
                "request.timeout.ms", "4000",
                "socket.connection.setup.timeout.ms", "2000",
                "default.api.timeout.ms", "15000"));
    Loop loop = machine.loop("client");
    Connector connector = Connector.plain(machine.network());
    ToolLoop.Tasks tasks =
        new ToolLoop.Tasks() {
          @Override
          public <T> CompletableFuture<T> ask(Consumer<CompletableFuture<T>> task) {
            return call(loop, task);
          }
        };
    return Endpoint.over(
        () ->
            new BlockingAdmin(
                new ToolLoop(loop, machine.randomness(), tasks, connector, () -> {}), settings),
        cluster.name + ": ");
  }

  private <T> CompletableFuture<T> call(Loop loop, Consumer<CompletableFuture<T>> task) {
    if (world.nanos() >= crashNanos) {
      throw new Crash();
    }
    beforeCall.run();
    var promise = new CompletableFuture<T>();
    loop.post(() -> task.accept(promise));
    if (--callsLeft <= 0) {
      world.runFor(world.random().upTo(5));
      crashNanos = world.nanos();
      machine.kill();
      throw new Crash();
    }
    assertThat(world.runUntil(promise::isDone, CALL_MS_MAX)).as("a call ends").isTrue();
    return promise;
  }
}
