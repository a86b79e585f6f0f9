package barnabas.sql.service;

import barnabas.sql.type.Cancellation;
import barnabas.sql.type.SqlRefusal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Runs work that evaluates expressions on a platform thread. Virtual threads are not preempted, so
/// a few long expressions on them would block all connections. Thread-safe.
public final class Task<T> {
  private static final Executor THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().name("query-", 0).daemon().factory());

  /// A cancelled task counts until its work has ended.
  private static final int RUNNING_MAX = 1_024;

  private static final Semaphore RUNNING = new Semaphore(RUNNING_MAX);

  /// The time within which a waiting caller notices a cancellation.
  static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

  private final CompletableFuture<T> result = new CompletableFuture<>();
  private final long startNanos = System.nanoTime();
  private final Cancellation cancellation = new Cancellation();

  /// @throws SqlRefusal LIMIT if too many run
  Task(Supplier<T> work) {
    this(work, RUNNING);
  }

  Task(Supplier<T> work, Semaphore running) {
    if (!running.tryAcquire()) {
      throw SqlRefusal.limit("The server is working on too many statements. Try again later.");
    }
    try {
      THREADS.execute(() -> run(work, running));
    } catch (RuntimeException | Error noThread) {
      running.release();
      throw noThread;
    }
  }

  /// Waits for the work, until the session's timeout or its cancellation.
  ///
  /// @param discard gets a result that comes too late
  public static <T> T call(Session session, Supplier<T> work, Consumer<T> discard) {
    Duration timeout = Settings.timeout(session);
    var task = new Task<>(work);
    try {
      while (!task.await(CHECK_INTERVAL)) {
        session.checkCancelled();
        if (task.age().compareTo(timeout) > 0) {
          throw timedOut(timeout);
        }
      }
    } catch (RuntimeException e) {
      task.cancel();
      var _ = task.result.thenAccept(discard);
      throw e;
    }
    return task.result();
  }

  static SqlRefusal timedOut(Duration timeout) {
    String remedy =
        timeout.equals(Settings.LONGEST_TIMEOUT)
            ? "-D" + Settings.TIMEOUT_MAX + " in sql.jvm.options"
            : "SET '" + Settings.TIMEOUT + "'";
    return SqlRefusal.limit(
        "The query was cancelled after %d ms. Raise the limit with %s."
            .formatted(timeout.toMillis(), remedy));
  }

  /// @return whether it has ended
  boolean await(Duration wait) {
    return result
        .handle((_, _) -> true)
        .completeOnTimeout(false, wait.toNanos(), TimeUnit.NANOSECONDS)
        .join();
  }

  /// The result of a finished task. Rethrows the work's exception.
  T result() {
    try {
      return result.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /// Runs an action once the work has ended in any way.
  void atEnd(Runnable action) {
    var _ = result.whenComplete((_, _) -> action.run());
  }

  Duration age() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  void cancel() {
    cancellation.cancel();
  }

  private void run(Supplier<T> work, Semaphore running) {
    T value;
    try {
      cancellation.attach();
      try {
        value = work.get();
      } finally {
        cancellation.detach();
        running.release();
      }
    } catch (RuntimeException | Error e) {
      result.completeExceptionally(e);
      return;
    }
    result.complete(value);
  }
}
