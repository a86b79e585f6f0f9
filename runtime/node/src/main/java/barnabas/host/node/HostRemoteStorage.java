package barnabas.host.node;

import barnabas.broker.Node;
import barnabas.host.config.ServerSettings;
import barnabas.host.disk.IoBudget;
import barnabas.metadata.command.ClaimStore;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.objects.StoreCheck;
import barnabas.objects.TierStore;
import barnabas.wire.ErrorCode;
import barnabas.world.Disk;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import barnabas.world.RemoteStorage;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs store tasks on thread pools, whose idle threads exit. Callable on any loop.
///
/// No thread is ever interrupted, since that would close the segment that it reads.
public final class HostRemoteStorage implements RemoteStorage {
  private static final Logger LOG = LoggerFactory.getLogger(HostRemoteStorage.class);
  private static final int THREAD_IDLE_SECONDS = 60;
  private static final int CLAIM_TIMEOUT_MS = 10_000;
  private static final int CLOSE_TIMEOUT_MS = 1_000;

  private final ThreadPoolExecutor readers = threads("remote-reader-");
  private final ThreadPoolExecutor copiers = threads("remote-copier-");
  private final ThreadPoolExecutor owners = threads("remote-owner-");
  private final CompletableFuture<Node> node = new CompletableFuture<>();
  private final Loop quorumLoop;
  private final int brokerId;
  private final TierStore store;
  private @Nullable CompletableFuture<StoreCheck> check;

  public HostRemoteStorage(ServerSettings settings, Loop quorumLoop) {
    this.quorumLoop = quorumLoop;
    this.store = new TierStore(Objects.requireNonNull(settings.store()), this::refusal);
    this.brokerId = settings.nodeId();
  }

  /// Subscribes to a node's config changes. Call before the node starts.
  public void attach(Node owner, Configs configs) {
    node.complete(owner);
    configure(configs, ClusterImage.EMPTY);
    owner.onConfigs(image -> configure(configs, image));
  }

  @Override
  public <T> void run(Loop owner, Pool pool, Task<T> task, Outcome<T> outcome) {
    ThreadPoolExecutor threads =
        switch (pool) {
          case READER -> readers;
          case COPIER, LATE_COPIER -> copiers;
          case OWNER -> owners;
        };
    threads.execute(() -> owner.post(attempt(pool, task, outcome)));
  }

  /// Tests the store. Concurrent callers share one test.
  public synchronized CompletableFuture<StoreCheck> check() {
    if (check == null || check.isDone()) {
      check = StoreCheck.start(store);
    }
    return check;
  }

  /// Drops the queued tasks, and waits briefly for running writes, so that a test can delete a
  /// folder store. Call after the loops stop.
  public void close() {
    for (ThreadPoolExecutor pool : List.of(readers, copiers, owners)) {
      pool.getQueue().clear();
      pool.shutdown();
    }
    try {
      if (!copiers.awaitTermination(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
          || !owners.awaitTermination(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
        LOG.debug("stopping while a write to remote storage is running");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    Thread.ofPlatform().daemon().name("remote-close").start(store::close);
  }

  /// Returns the delivery of the outcome.
  private <T> Runnable attempt(Pool pool, Task<T> task, Outcome<T> outcome) {
    try {
      T value =
          IoBudget.with(
              pool == Pool.LATE_COPIER ? Disk.Priority.FLUSH : Disk.Priority.BACKGROUND,
              () -> pool == Pool.READER ? store.read(task) : store.run(task));
      return () -> outcome.done(value);
    } catch (AccessDeniedException e) {
      return () -> outcome.failed(new IOException(e.getFile() + ": permission denied", e));
    } catch (IOException e) {
      return () -> outcome.failed(e);
    } catch (RuntimeException | Error e) {
      if (!copiers.isShutdown()) {
        LOG.error("unexpected error in a task of remote storage; this is a bug", e);
      }
      return () -> outcome.failed(new IOException("unexpected error: " + e, e));
    }
  }

  /// See [TierStore.Cluster].
  private @Nullable String refusal(String storeId, boolean writes) throws IOException {
    var answer = new CompletableFuture<Verdict>();
    quorumLoop.post(() -> claim(storeId, writes, answer::complete));
    Verdict verdict =
        answer
            .completeOnTimeout(
                Verdict.of(ErrorCode.REQUEST_TIMED_OUT, "no answer"),
                CLAIM_TIMEOUT_MS,
                TimeUnit.MILLISECONDS)
            .join();
    if (verdict.refused() && verdict.code() != ErrorCode.INVALID_CONFIG) {
      throw new IOException("the controller has not confirmed the store's id: " + verdict.code());
    }
    return verdict.refused() ? verdict.message() : null;
  }

  /// Only the first write of a broker epoch needs the controller.
  private void claim(String storeId, boolean writes, Consumer<Verdict> answer) {
    ClusterImage image = node.join().image();
    var claim =
        new ClaimStore(
            image.brokers().get(brokerId) instanceof Broker own ? own.epoch() : -1, storeId);
    if (writes && !claim.isGranted(image)) {
      node.join().submit(claim, CLAIM_TIMEOUT_MS, answer);
    } else {
      answer.accept(ClaimStore.checkReading(image, storeId));
    }
  }

  private void configure(Configs configs, ClusterImage image) {
    resize(readers, (int) configs.brokerNumber(image, "remote.log.reader.threads"));
    resize(
        copiers, (int) configs.brokerNumber(image, "remote.log.manager.copier.thread.pool.size"));
  }

  private static void resize(ThreadPoolExecutor pool, int threads) {
    pool.setMaximumPoolSize(Math.max(threads, pool.getCorePoolSize()));
    pool.setCorePoolSize(threads);
    pool.setMaximumPoolSize(threads);
  }

  /// The callers bound the queue.
  private static ThreadPoolExecutor threads(String name) {
    var threads =
        new ThreadPoolExecutor(
            1,
            1,
            THREAD_IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name(name, 0).factory(),
            new ThreadPoolExecutor.DiscardPolicy());
    threads.allowCoreThreadTimeOut(true);
    return threads;
  }
}
