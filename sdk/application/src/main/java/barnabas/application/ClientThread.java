package barnabas.application;

import barnabas.auth.ClientMechanism;
import barnabas.auth.SecurityProtocol;
import barnabas.client.ClientSettings;
import barnabas.client.Connector;
import barnabas.security.ClientSecurity;
import barnabas.sockets.ConnectionLimits;
import barnabas.sockets.HostLoop;
import barnabas.sockets.HostNetwork;
import barnabas.sockets.HostRandomness;
import barnabas.sockets.HostWork;
import barnabas.world.Loop;
import barnabas.world.Meter;
import barnabas.world.Network;
import barnabas.world.Randomness;
import barnabas.world.Work;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The event-loop thread that runs clients and their connections, and lets other threads submit
/// work to them.
public final class ClientThread implements AutoCloseable {

  private final Set<CompletableFuture<?>> open = ConcurrentHashMap.newKeySet();
  private final AtomicReference<@Nullable Throwable> ended = new AtomicReference<>();
  private final Meter meter = Meter.NONE;
  private final HostLoop loop = HostLoop.selecting("client", meter, (_, cause) -> failAll(cause));
  private final HostNetwork network =
      new HostNetwork(
          new ConnectionLimits(ConnectionLimits.PER_ADDRESS_MAX, ConnectionLimits.TOTAL_MAX),
          HostNetwork.SYSTEM_BUFFER,
          meter);
  private final HostRandomness randomness = new HostRandomness();

  /// Derives keys for authentication. It has a thread only while it is busy.
  private final Work work = new HostWork(1);

  /// The loop, for state machines that run on it.
  public Loop loop() {
    return loop;
  }

  /// Plaintext connections without authentication. [#connector] applies a client's security
  /// settings.
  public Network network() {
    return network;
  }

  /// Creates the connector for these settings, reading the files that they name.
  ///
  /// @throws IllegalArgumentException naming the invalid setting and the problem
  public Connector connector(Map<String, String> settings) {
    if (ClientSettings.of(settings).protocol() == SecurityProtocol.PLAINTEXT) {
      return Connector.plain(network);
    }
    ClientSecurity security = ClientSecurity.of(settings);
    ClientMechanism login = security.login();
    return new Connector(
        security.protocol(),
        security.network(network),
        login == null ? null : new Connector.Credentials(login, work, randomness));
  }

  public Randomness randomness() {
    return randomness;
  }

  /// Runs `task` on the thread, and returns the future that `task` completes. If the thread ends
  /// first, by [#close] or a bug, the future fails with that cause.
  public <T> CompletableFuture<T> ask(Consumer<CompletableFuture<T>> task) {
    var promise = new CompletableFuture<T>();
    open.add(promise);
    promise.whenComplete((_, _) -> open.remove(promise));
    loop.post(() -> task.accept(promise));
    // Read after adding to `open`, so that either this check or the closing thread fails the
    // future.
    Throwable cause = ended.get();
    if (cause != null) {
      promise.completeExceptionally(cause);
    }
    return promise;
  }

  /// Creates an object on the thread that will own it.
  <T> T make(Supplier<T> maker) {
    return loop.current()
        ? maker.get()
        : waitFor(this.<T>ask(promise -> promise.complete(maker.get())));
  }

  /// Waits for a future, and throws a [Refused] unwrapped.
  static <T> T waitFor(CompletableFuture<T> promise) {
    try {
      return promise.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Refused refused) {
        throw refused;
      }
      throw e;
    }
  }

  /// Stops the thread. Clients that are still open end as if their process had died.
  @Override
  public void close() {
    loop.stop();
    failAll(new IllegalStateException("the cluster's clients are closed"));
  }

  private void failAll(Throwable cause) {
    ended.compareAndSet(null, cause);
    open.forEach(promise -> promise.completeExceptionally(cause));
  }
}
