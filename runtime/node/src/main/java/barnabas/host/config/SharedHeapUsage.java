package barnabas.host.config;

import barnabas.world.HeapBudget;
import java.util.concurrent.atomic.AtomicLong;

/// The total of the heap accounts of a node with real threads. Thread-safe.
final class SharedHeapUsage implements HeapBudget.Usage {
  private final AtomicLong bytes = new AtomicLong();

  @Override
  public void add(long moreBytes) {
    bytes.addAndGet(moreBytes);
  }

  @Override
  public long bytes() {
    return bytes.get();
  }
}
