package barnabas.harness;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Bounded waits for what another process does.
public final class Wait {
  public static final Duration PAUSE = Duration.ofMillis(20);

  /// Polls until a condition holds or the timeout has passed, and returns whether it holds.
  public static <E extends Exception> boolean poll(
      Duration timeout, Duration pause, Condition<E> condition) throws E {
    long startNanos = System.nanoTime();
    while (!condition.holds()) {
      if (System.nanoTime() - startNanos > timeout.toNanos()) {
        return false;
      }
      LockSupport.parkNanos(pause.toNanos());
      if (Thread.currentThread().isInterrupted()) {
        throw new IllegalStateException("interrupted while waiting");
      }
    }
    return true;
  }

  /// @throws AssertionError if the condition does not hold in time
  public static <E extends Exception> void until(
      String what, Duration timeout, Condition<E> condition) throws E {
    if (!poll(timeout, PAUSE, condition)) {
      throw new AssertionError("timed out waiting for " + what);
    }
  }

  private Wait() {}

  /// A condition to wait for. An exception ends the wait.
  public interface Condition<E extends Exception> {
    boolean holds() throws E;
  }
}
