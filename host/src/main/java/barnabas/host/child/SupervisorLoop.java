package barnabas.host.child;

import barnabas.sockets.HostLoop;
import barnabas.world.Loop;
import barnabas.world.Meter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The event loop of a supervisor. It may block, and an unexpected exception on it does not stop
/// the broker. Callable on any thread.
public final class SupervisorLoop {
  private static final Logger LOG = LoggerFactory.getLogger(SupervisorLoop.class);

  private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
  private final HostLoop loop;

  /// @param failed receives the reason if supervision ends unexpectedly
  public SupervisorLoop(String name, Consumer<String> failed) {
    this.loop =
        HostLoop.blocking(
            name,
            Meter.NONE,
            (_, bug) -> {
              LOG.error(
                  "unexpected error on {}; its processes are unsupervised until the broker"
                      + " restarts",
                  name,
                  bug);
              failed.accept("unexpected error in the broker: " + bug);
              stopped.complete(false);
            });
  }

  public Loop loop() {
    return loop;
  }

  /// Waits until the supervisor has stopped, and ends the loop.
  ///
  /// @param stop runs on the loop, and receives the task to run once no process is left
  public void stop(Consumer<Runnable> stop) {
    loop.post(() -> stop.accept(() -> stopped.complete(true)));
    stopped.completeOnTimeout(false, 2 * RestartPolicy.STOP_MS_MAX, TimeUnit.MILLISECONDS).join();
    loop.stop();
  }
}
