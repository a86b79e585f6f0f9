package barnabas.copy.cluster;

import barnabas.admin.text.ToolFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Hands items to a few threads, and stops them all when one fails. Thread-safe.
public final class WorkQueue<T> {
  /// Enough to keep a disk and a network busy.
  public static final int THREADS = 4;

  private static final int STORE_THREADS = 32;
  private static final long TICK_MS = 100;

  private final Queue<T> items;
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private volatile boolean stopped;

  public WorkQueue(Collection<T> items) {
    this.items = new ConcurrentLinkedQueue<>(items);
  }

  /// Work on one item.
  public interface Task<T> {
    void run(T item) throws IOException;
  }

  /// Runs a task that mostly waits for an object store, for all items.
  public static <T> void forEach(Collection<T> items, Task<T> task) {
    var queue = new WorkQueue<>(items);
    queue.run(
        STORE_THREADS,
        () -> {
          for (T item = queue.next(); item != null; item = queue.next()) {
            try {
              task.run(item);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          }
        },
        () -> {});
  }

  /// Work on one item, over the connections of its thread.
  public interface ClusterTask<T> {
    /// @param stopped whether it should return without finishing
    void run(Endpoint own, T item, BooleanSupplier stopped);
  }

  /// Runs a task for all items on the threads of a cluster.
  public static <T> void forEach(
      Collection<T> items, Endpoint cluster, ClusterTask<T> task, Runnable tick) {
    var queue = new WorkQueue<>(items);
    queue.run(
        cluster.threads(),
        () -> {
          try (Endpoint own = cluster.another()) {
            for (T item = queue.next(); item != null; item = queue.next()) {
              task.run(own, item, queue::isStopped);
            }
          }
        },
        tick);
  }

  /// Runs `worker` on each thread, and waits until all have returned.
  ///
  /// @param threadsMax 1 runs it on the calling thread, as the simulator needs
  /// @param tick runs on the calling thread first, and then several times a second
  /// @throws RuntimeException the first one of a worker or of `tick`
  public void run(int threadsMax, Runnable worker, Runnable tick) {
    tick.run();
    if (threadsMax == 1) {
      worker.run();
      return;
    }
    List<Thread> threads =
        IntStream.range(0, Math.min(threadsMax, items.size()))
            .mapToObj(
                _ ->
                    Thread.ofPlatform()
                        .daemon()
                        .uncaughtExceptionHandler((_, thrown) -> fail(thrown))
                        .start(worker))
            .toList();
    try {
      for (Thread thread : threads) {
        while (!thread.join(Duration.ofMillis(TICK_MS))) {
          tick(tick);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      fail(new ToolFailure("interrupted"));
    }
    switch (failure.get()) {
      case null -> {}
      case RuntimeException thrown -> throw thrown;
      case Error thrown -> throw thrown;
      case Throwable thrown -> throw new IllegalStateException(thrown);
    }
  }

  /// Null if none is left, or the work has stopped.
  public @Nullable T next() {
    return stopped ? null : items.poll();
  }

  /// Whether workers should return without finishing their items.
  public boolean isStopped() {
    return stopped;
  }

  public void stop() {
    stopped = true;
  }

  private void tick(Runnable tick) {
    try {
      if (!stopped) {
        tick.run();
      }
    } catch (ToolFailure | UncheckedIOException e) {
      fail(e);
    }
  }

  private void fail(Throwable thrown) {
    failure.compareAndSet(null, thrown);
    stop();
  }
}
