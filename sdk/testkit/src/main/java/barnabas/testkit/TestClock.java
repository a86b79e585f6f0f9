package barnabas.testkit;

import barnabas.sockets.HostLoop;
import java.util.concurrent.atomic.AtomicLong;

/// The offset of a broker's clock from the system's. Shared by its loops and the test's threads.
final class TestClock implements HostLoop.Clock {
  private final AtomicLong aheadNanos = new AtomicLong();

  @Override
  public long aheadNanos() {
    return aheadNanos.get();
  }

  /// Only while no loop runs on this clock.
  void reset() {
    aheadNanos.set(0);
  }

  void advance(long nanos) {
    aheadNanos.addAndGet(nanos);
  }
}
