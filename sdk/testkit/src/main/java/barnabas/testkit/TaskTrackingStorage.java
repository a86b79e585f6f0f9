package barnabas.testkit;

import barnabas.world.Loop;
import barnabas.world.Outcome;
import barnabas.world.RemoteStorage;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Counts a node's unfinished tasks in remote storage, so that [Barnabas#advance] can wait for
/// them. Thread-safe.
///
/// The clock advances by seconds in a millisecond. If it did so during a task, the store would seem
/// thousands of times slower than it is. Each renewal of the store's ownership would then end too
/// late, and nothing would be uploaded.
final class TaskTrackingStorage implements RemoteStorage {
  private final RemoteStorage storage;
  private int unfinished;

  TaskTrackingStorage(RemoteStorage storage) {
    this.storage = storage;
  }

  @Override
  public <T> void run(Loop owner, Pool pool, Task<T> task, Outcome<T> outcome) {
    count(1);
    storage.run(
        owner,
        pool,
        task,
        Outcome.of(
            value -> finish(() -> outcome.done(value)),
            cause -> finish(() -> outcome.failed(cause))));
  }

  synchronized boolean isIdle() {
    return unfinished == 0;
  }

  /// Waits until no task is unfinished, but at most this long.
  synchronized void awaitIdle(Duration limit) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + limit.toNanos();
    while (unfinished > 0 && deadlineNanos - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
    }
  }

  /// A task counts until its outcome is handled, since the handler may start the next task.
  private void finish(Runnable delivery) {
    try {
      delivery.run();
    } finally {
      count(-1);
    }
  }

  private synchronized void count(int change) {
    unfinished += change;
    notifyAll();
  }
}
