package barnabas.host.disk;

import barnabas.world.Disk;
import barnabas.world.Folder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/// One call of [Folder#map], on the calling thread and those of a pool, all with the caller's
/// priority. These are platform threads, since a virtual thread blocks its carrier thread while it
/// reads a file. With virtual threads, a machine with two cores would have only two reads in
/// flight.
final class ParallelSteps<T, R> {
  /// Each has at most two files open.
  private static final int THREADS_MAX = 16;

  private final Disk.Priority priority = IoBudget.priority();
  private final List<T> items;
  private final Folder.Step<T, R> step;
  private final AtomicReferenceArray<R> results;
  private final AtomicInteger next = new AtomicInteger();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final ReadWriteLock working = new ReentrantReadWriteLock();

  ParallelSteps(List<T> items, Folder.Step<T, R> step) {
    this.items = items;
    this.step = step;
    this.results = new AtomicReferenceArray<>(items.size());
  }

  /// Runs all steps. Throws the first failure unwrapped, so that the caller can tell a full disk
  /// from a broken disk.
  List<R> run(Executor threads) throws IOException {
    try {
      for (int i = 1; i < Math.min(items.size(), THREADS_MAX); i++) {
        threads.execute(this::work);
      }
    } catch (RejectedExecutionException _) {
      // The disk is being closed. The calling thread runs all steps.
    }
    work();
    // Waits for the steps in progress. A thread that begins later finds none left.
    working.writeLock().lock();
    try {
      return outcome();
    } finally {
      working.writeLock().unlock();
    }
  }

  private List<R> outcome() throws IOException {
    Throwable cause = failure.get();
    if (cause instanceof IOException checked) {
      throw checked;
    } else if (cause instanceof RuntimeException unchecked) {
      throw unchecked;
    } else if (cause instanceof Error error) {
      throw error;
    }
    List<R> all = new ArrayList<>(items.size());
    for (int i = 0; i < items.size(); i++) {
      all.add(results.get(i));
    }
    return all;
  }

  private void work() {
    working.readLock().lock();
    try {
      while (failure.get() == null) {
        int index = next.getAndIncrement();
        if (index >= items.size()) {
          return;
        }
        results.set(index, IoBudget.with(priority, () -> step.run(items.get(index))));
      }
    } catch (IOException | RuntimeException | Error cause) {
      failure.compareAndSet(null, cause);
    } finally {
      working.readLock().unlock();
    }
  }
}
