package barnabas.testkit;

import barnabas.broker.Node;
import barnabas.broker.NodeSettings;
import barnabas.broker.Ports;
import barnabas.broker.session.Interception;
import barnabas.broker.shard.NodeProcess;
import barnabas.host.config.GivenSettings;
import barnabas.host.config.NodeConfiguration;
import barnabas.host.config.ServerSettings;
import barnabas.host.config.StartRefused;
import barnabas.host.disk.HostDisk;
import barnabas.host.disk.MemoryDisk;
import barnabas.host.node.HostRemoteStorage;
import barnabas.host.node.LazyRegistry;
import barnabas.host.node.LiveSettings;
import barnabas.host.os.HostMeter;
import barnabas.log.cache.CacheSettings;
import barnabas.log.journal.JournalSettings;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigReview;
import barnabas.metadata.image.Configs;
import barnabas.sockets.HostLoop;
import barnabas.sockets.HostNetwork;
import barnabas.sockets.HostRandomness;
import barnabas.sockets.HostWork;
import barnabas.world.LogLevels;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import barnabas.world.RemoteStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One running node of a test broker, with its loops, network and disk. Owned by the [Machine] that
/// started it; its state is guarded only by its loops.
///
/// In memory, one loop does everything. With a folder, the log directory and the metadata get their
/// own loops. In a cluster the metadata also has its own loop, which uses the system's time, since
/// an advanced clock would expire the heartbeats.
final class EmbeddedNode {
  private static final Logger LOG = LoggerFactory.getLogger(Barnabas.class);
  private static final ConfigCatalogue CATALOGUE = ConfigCatalogue.load();
  private static final AtomicInteger COUNT = new AtomicInteger();
  private static final long WAIT_MS = 30_000;
  private static final int SETTLING_ROUNDS = 4;
  private static final long POLL_MS = 2;

  /// A stopped node never finishes its tasks, so a wait for them checks this often that it runs.
  private static final Duration STOP_CHECK = Duration.ofMillis(100);

  /// All batches bypass a journal with these settings, whose ring would hold a second copy in the
  /// heap.
  private static final JournalSettings NO_JOURNAL =
      new JournalSettings(256 << 10, 256 << 10, 64 << 10, 1);

  private static final CacheSettings SMALL_CACHE = CacheSettings.DEFAULT.withBytesMax(4 << 20);

  private final String name = "barnabas-" + COUNT.incrementAndGet();
  private final HostMeter meter = new HostMeter();
  private final LazyRegistry registry = new LazyRegistry(meter);
  private final HostWork work = new HostWork(1);
  private final List<HostLoop> loops = new ArrayList<>();

  /// Completes with the reason when the node stops serving.
  private final CompletableFuture<String> over = new CompletableFuture<>();

  /// Why it did not start; null once it serves.
  private final CompletableFuture<@Nullable IOException> begun = new CompletableFuture<>();

  private final int nodeId;
  private final HostLoop loop;
  private final HostLoop quorumLoop;
  private final @Nullable HostDisk disk;
  private final Node node;
  private final @Nullable HostRemoteStorage remote;
  private final TaskTrackingStorage storage;
  private final ServerSettings settings;
  private boolean ended;

  private EmbeddedNode(
      ServerSettings settings,
      @Nullable Path folder,
      MemoryDisk memory,
      TestClock clock,
      Interception interception)
      throws IOException {
    var network = new HostNetwork(settings.connectionLimits(), HostNetwork.SHARED_BUFFERS, meter);
    NodeSettings wanted = NodeConfiguration.of(settings, CATALOGUE, 1, network, meter);
    this.nodeId = settings.nodeId();
    this.loop = kept(HostLoop.selecting(name, meter, clock, this::escaped));
    boolean alone = wanted.cluster().discovery().voters().size() < 2;
    HostLoop.Clock quorumClock = alone ? clock : new TestClock();
    this.quorumLoop =
        alone && folder == null
            ? loop
            : kept(HostLoop.selecting(name + "-quorum", meter, quorumClock, this::escaped));
    if (folder == null) {
      wanted = wanted.withLogs(wanted.logs().withSizes(NO_JOURNAL, SMALL_CACHE));
      disk = null;
    } else {
      disk = openDisk(folder);
      disk.trackOpenFiles();
    }

    this.remote = settings.store() == null ? null : new HostRemoteStorage(settings, quorumLoop);
    this.storage = new TaskTrackingStorage(remote == null ? RemoteStorage.none() : remote);
    Ports world =
        new Ports(
            List.of(loop),
            quorumLoop,
            List.of(new Ports.Directory(disk == null ? memory : disk, loop)),
            network,
            work,
            work,
            work,
            new HostRandomness(),
            meter,
            LogLevels.NONE,
            new NodeProcess.Embedded("", -1, registry),
            storage);
    this.node = new Node(world, wanted, interception, cause -> failed(cause.getMessage()));
    this.settings = settings;
    if (remote != null) {
      remote.attach(node, new Configs(CATALOGUE, nodeId, settings.fixed()));
    }
    registry.attach(node);
    LiveSettings.follow(node, quorumLoop, network, settings, CATALOGUE);
  }

  /// Starts a node, and does not wait for it.
  ///
  /// @param keys settings by Kafka's keys
  /// @param folder the data folder, or null for `memory`
  /// @throws IllegalArgumentException if a setting is wrong
  static EmbeddedNode start(
      SortedMap<String, String> keys,
      @Nullable Path folder,
      MemoryDisk memory,
      TestClock clock,
      Interception interception) {
    var unknown = ConfigReview.of(CATALOGUE, keys).unknown();
    if (!unknown.isEmpty()) {
      throw new IllegalArgumentException(unknown.get(unknown.firstKey()));
    }
    try {
      ServerSettings settings = ServerSettings.checked(keys, CATALOGUE);
      settings.warnings().forEach(LOG::warn);
      EmbeddedNode embedded = new EmbeddedNode(settings, folder, memory, clock, interception);
      embedded.node.start(Outcome.of(_ -> embedded.begun.complete(null), embedded.begun::complete));
      return embedded;
    } catch (StartRefused refused) {
      throw new IllegalArgumentException(refused.getMessage(), refused);
    } catch (IOException cause) {
      throw notStarted(cause);
    }
  }

  void awaitService() {
    IOException cause = await(begun);
    if (cause != null) {
      kill();
      throw notStarted(cause);
    }
  }

  /// Waits until one of them serves or fails: the others would wait forever for one that failed.
  static void awaitAny(List<EmbeddedNode> nodes) {
    var starts = nodes.stream().map(each -> each.begun).toArray(CompletableFuture<?>[]::new);
    nodes.getFirst().await(CompletableFuture.anyOf(starts));
    nodes.stream().filter(each -> each.begun.isDone()).forEach(EmbeddedNode::awaitService);
  }

  private static IllegalStateException notStarted(IOException cause) {
    return new IllegalStateException("the broker failed to start: " + cause.getMessage(), cause);
  }

  int nodeId() {
    return nodeId;
  }

  /// The port that it listens at.
  int port() {
    return ask(heard -> heard.complete(node.listeners().getFirst().address().port()));
  }

  /// Starts to serve the schema registry, unless it does already.
  ///
  /// @param port 0 for any
  String schemaRegistryUrl(SortedMap<String, String> keys, int port) {
    if (registry.url() == null) {
      registry.listen(settings, GivenSettings.of(keys), port);
      registry.accept();
    }
    String url = registry.url();
    if (url == null) {
      throw new IllegalStateException("there is no schema registry: " + registry.reason());
    }
    return url;
  }

  void refreshSchemas() {
    registry.catchUp();
  }

  Node node() {
    return node;
  }

  /// Asks something on the loop that owns the metadata, and waits for the answer.
  <A> A ask(Consumer<CompletableFuture<A>> question) {
    CompletableFuture<A> answer = new CompletableFuture<>();
    quorumLoop.post(() -> question.accept(answer));
    return await(answer);
  }

  /// Polls on the loop that owns the metadata until the result is not null.
  ///
  /// @param awaited describes the condition, for the timeout message
  <A> A when(String awaited, Function<Node, @Nullable A> question) {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MS);
    while (System.nanoTime() - endNanos < 0) {
      Optional<A> found = ask(answer -> answer.complete(Optional.ofNullable(question.apply(node))));
      if (found.isPresent()) {
        return found.get();
      }
      pause();
    }
    throw new IllegalStateException("timed out after " + WAIT_MS + " ms waiting for " + awaited);
  }

  /// Runs all tasks that are due by now, and those that they trigger on the loops.
  void settle() {
    for (int round = 0; round < SETTLING_ROUNDS; round++) {
      turn();
    }
  }

  /// Wakes every loop and waits until it has begun a turn. What is due runs in that turn.
  void turn() {
    for (HostLoop each : loops) {
      CompletableFuture<Boolean> woken = new CompletableFuture<>();
      each.post(() -> woken.complete(true));
      await(woken);
    }
  }

  /// Waits for the tasks in remote storage and for the metadata changes that record their results,
  /// but not beyond a deadline by [System#nanoTime].
  void awaitStore(long deadlineNanos) {
    try {
      while (remote != null && System.nanoTime() - deadlineNanos < 0) {
        storage.awaitIdle(STOP_CHECK);
        turn();
        if (this.<Boolean>ask(answer -> answer.complete(node.metadata().hasPendingRequests()))) {
          pause();
        } else if (storage.isIdle()) {
          return;
        }
      }
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  /// Stops: with a folder cleanly, so that another broker can take it over.
  void stop() {
    try {
      if (disk != null && !over.isDone()) {
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        node.stopWithCluster(() -> stopped.complete(true));
        despiteInterrupt(() -> await(stopped));
      }
    } finally {
      over.complete("it was closed");
      despiteInterrupt(this::end);
    }
  }

  /// Ends at once: its sockets close, and nothing is handed over or marked as complete.
  void kill() {
    over.complete("it was killed");
    despiteInterrupt(this::end);
  }

  /// A test that has timed out cleans up with its thread's interrupt status set.
  private static void despiteInterrupt(Runnable cleanup) {
    boolean interrupted = Thread.interrupted();
    try {
      cleanup.run();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void end() {
    if (ended) {
      return;
    }
    ended = true;
    loops.forEach(HostLoop::stop);
    registry.close();
    if (remote != null) {
      remote.close();
    }
    work.close();
    if (disk != null && !disk.close(WAIT_MS)) {
      LOG.warn("{}: the disk's threads did not end", name);
    }
  }

  private <A extends @Nullable Object> A await(CompletableFuture<A> future) {
    try {
      CompletableFuture.anyOf(future, over).get(WAIT_MS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      throw interrupted(e);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("no answer from the broker", e);
    }
    if (over.isDone()) {
      throw new IllegalStateException("the broker has stopped: " + over.join());
    }
    return future.join();
  }

  private void pause() {
    this.<Boolean>ask(later -> quorumLoop.after(POLL_MS, () -> later.complete(true)));
  }

  private static IllegalStateException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new IllegalStateException("interrupted while waiting for the broker", cause);
  }

  private HostLoop kept(HostLoop started) {
    loops.add(started);
    return started;
  }

  private HostDisk openDisk(Path folder) throws IOException {
    try {
      return HostDisk.open(folder, loop);
    } catch (IOException cause) {
      loops.forEach(HostLoop::stop);
      throw cause;
    }
  }

  private void escaped(Loop where, Throwable cause) {
    LOG.error("internal error on {}", where.name(), cause);
    over.complete("internal error on " + where.name() + ": " + cause);
  }

  private void failed(String reason) {
    over.complete(reason);
  }
}
