package barnabas.host.connect;

import barnabas.broker.Node;
import barnabas.connect.WorkerState;
import barnabas.host.HostMeter;
import barnabas.sockets.HostLoop;
import barnabas.wire.DescribeNodeResponse.ConnectWorker;
import barnabas.world.Loop;
import barnabas.world.Meter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The [Supervisor] on a loop of its own. Callable on any thread.
public final class ConnectService {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectService.class);

  private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
  private final HostLoop loop = HostLoop.blocking("connect", Meter.NONE, this::escaped);
  private final Supervisor supervisor;
  private volatile Supervisor.Status status = status(WorkerState.INSTALLING, "");

  /// @param jars has the folders `installer` and `worker`
  /// @param always whether a worker runs without plugins too
  public ConnectService(Path jars, Plans plans, boolean always, Node node, HostMeter meter) {
    var programs = new JavaPrograms(jars, plans, node, loop);
    this.supervisor = new Supervisor(loop, programs, always, meter, next -> status = next);
    meter.gauges("connect", () -> status.metrics());
  }

  /// @param plugins the elements of `connect.plugins`
  public void want(List<String> plugins) {
    loop.post(() -> supervisor.want(plugins));
  }

  public ConnectWorker status() {
    return status.worker();
  }

  /// Waits until the worker has ended.
  public void stop() {
    loop.post(() -> supervisor.stop(() -> stopped.complete(true)));
    stopped.completeOnTimeout(false, 2 * WorkerRun.STOP_MS_MAX, TimeUnit.MILLISECONDS).join();
    loop.stop();
  }

  /// The broker goes on without it.
  private void escaped(Loop failed, Throwable bug) {
    LOG.error("a bug on {}; Kafka Connect is not watched until a restart", failed.name(), bug);
    status = status(WorkerState.FAILED, "a bug in the broker: " + bug);
    stopped.complete(false);
  }

  private static Supervisor.Status status(WorkerState state, String reason) {
    return new Supervisor.Status(
        ConnectWorker.DEFAULT.withState(state.word()).withReason(reason), List.of());
  }
}
