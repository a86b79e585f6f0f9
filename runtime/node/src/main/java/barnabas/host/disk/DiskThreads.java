package barnabas.host.disk;

import barnabas.world.Disk.Priority;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// The thread pools of one [HostDisk]. Each kind of task has its own, so that it never queues
/// behind a slower kind. Thread-safe.
final class DiskThreads {
  private static final int STEP_THREADS = 32;
  private static final int READ_AHEAD_THREADS = 2;

  private final ThreadGroup group;
  private final Map<Priority, ThreadPoolExecutor> byPriority = new EnumMap<>(Priority.class);

  /// For the journal's urgent writes, apart from the metadata log's. One thread keeps its processor
  /// caches warm, while several would take turns.
  final ThreadPoolExecutor journalWrites;

  /// For [HostDisk#readAhead], which must not delay flushes.
  final ThreadPoolExecutor readAheads;

  /// For [HostFolder#map], whose steps may take seconds.
  final ThreadPoolExecutor steps;

  /// For the checks of each second, and for the tasks of a pool that can't start a thread.
  final ScheduledThreadPoolExecutor timer;

  DiskThreads(String name) {
    this.group = new ThreadGroup(name);
    ThreadFactory factory = named(group);
    this.timer = new ScheduledThreadPoolExecutor(1, factory);
    Executor fallback = task -> timer.execute(reportingFailure(task));
    for (Priority priority : Priority.values()) {
      byPriority.put(priority, new OnDemandPool(threadCount(priority), factory, fallback));
    }
    this.journalWrites = new OnDemandPool(1, factory, fallback);
    this.readAheads = new OnDemandPool(READ_AHEAD_THREADS, factory, fallback);
    // Without a thread of this pool, the caller of `map` runs all steps itself.
    this.steps = new OnDemandPool(STEP_THREADS, factory, _ -> {});
  }

  ThreadPoolExecutor of(Priority priority) {
    return Objects.requireNonNull(byPriority.get(priority));
  }

  /// Whether the calling thread is one of these.
  boolean current() {
    return Thread.currentThread().getThreadGroup() == group;
  }

  /// Lets the queued tasks end, and returns whether each pool has ended in time.
  boolean stop(long timeoutMs) throws InterruptedException {
    List<ThreadPoolExecutor> pools = new ArrayList<>(byPriority.values());
    pools.addAll(List.of(journalWrites, readAheads, steps, timer));
    pools.forEach(ThreadPoolExecutor::shutdown);
    for (ThreadPoolExecutor pool : pools) {
      if (!pool.awaitTermination(timeoutMs, TimeUnit.MILLISECONDS)) {
        return false;
      }
    }
    return true;
  }

  /// More than there are cores: they mostly wait for syncs, and a device flushes for many of them
  /// at once.
  private static int threadCount(Priority priority) {
    return switch (priority) {
      case FOREGROUND, FLUSH, BACKGROUND -> 16;
      // They are all busy for seconds, and compete with the loops for the cores.
      case BULK -> 8;
      case OVERLAPPING -> 3;
      case URGENT -> 1;
    };
  }

  /// The timer would keep a task's exception in a future that nobody reads.
  private static Runnable reportingFailure(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException | Error thrown) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, thrown);
      }
    };
  }

  private static ThreadFactory named(ThreadGroup group) {
    var count = new AtomicInteger();
    return work -> {
      // The builder's own numbering links method handles, which would cost each start 5 ms.
      var thread = new Thread(group, work, group.getName() + " " + count.getAndIncrement());
      thread.setDaemon(true);
      return thread;
    };
  }
}
