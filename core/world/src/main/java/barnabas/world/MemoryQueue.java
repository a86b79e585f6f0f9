package barnabas.world;

import java.util.ArrayDeque;

/// Starts tasks in arrival order while their memory fits a limit. A task above the limit runs
/// alone. Owned by one loop.
public final class MemoryQueue {
  private final long heldBytesMax;
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private long heldBytes;
  private boolean beginning;

  public MemoryQueue(long heldBytesMax) {
    this.heldBytesMax = heldBytesMax;
  }

  /// Reserves heap and then calls `begin`, possibly before this call returns.
  public void hold(long bytes, Runnable begin) {
    waiting.addLast(new Waiting(bytes, begin));
    beginNext();
  }

  public boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  /// Releases a reservation.
  public void release(long bytes) {
    heldBytes -= bytes;
    Invariant.ordered(0, heldBytes, "released bytes must have been reserved", this);
    beginNext();
  }

  /// Corrects a reservation to the size that its task turned out to need.
  public void resize(long reservedBytes, long bytes) {
    heldBytes += bytes;
    release(reservedBytes);
  }

  /// Not reentrant: a task that releases its reservation at once is followed up by this loop.
  private void beginNext() {
    if (beginning) {
      return;
    }
    beginning = true;
    try {
      for (Waiting first = waiting.peekFirst();
          first != null && (heldBytes == 0 || heldBytes + first.bytes <= heldBytesMax);
          first = waiting.peekFirst()) {
        waiting.removeFirst();
        heldBytes += first.bytes;
        first.begin.run();
      }
    } finally {
      beginning = false;
    }
  }

  private record Waiting(long bytes, Runnable begin) {}
}
