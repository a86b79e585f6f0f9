package barnabas.chaos.process;

import java.util.concurrent.locks.LockSupport;

/// Sleeps in real time. Faults of real processes are timed by the clock, so there is no condition
/// to wait for.
public final class Pause {
  private Pause() {}

  /// @throws InterruptedException if the thread was asked to end
  public static void ms(long ms) throws InterruptedException {
    long end = System.nanoTime() + ms * 1_000_000;
    for (long left; (left = end - System.nanoTime()) > 0; ) {
      LockSupport.parkNanos(left);
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
  }
}
