package barnabas.sql.topic;

import barnabas.client.MemoryLimit;
import barnabas.sql.type.SqlRefusal;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// One reader's share of the heap that all readers of this process have for records: a quarter.
/// Shared by the reader and its consumer's thread, and guarded by this object.
final class ReaderMemory implements MemoryLimit, AutoCloseable {
  static final Budget PROCESS =
      new Budget(Runtime.getRuntime().maxMemory() / 4, Duration.ofSeconds(20), new AtomicLong());

  /// Never refused, so that small records flow while other readers hold the whole budget.
  private static final long GUARANTEED_BYTES = 256 << 10;

  /// Larger records get half of the budget, because their readers make several copies of them.
  private static final long LARGE_BYTES = 4 << 20;

  private final Budget budget;
  private long consumerBytes;
  private long polledBytes;
  private boolean waiting;
  private long waitingSinceNanos;
  private boolean closed;

  /// @param waitMax how long a reader waits for memory before it fails
  record Budget(long bytesMax, Duration waitMax, AtomicLong usedBytes) {
    boolean isHalfUsed() {
      return usedBytes.get() > bytesMax / 2;
    }

    boolean isExceeded() {
      return usedBytes.get() > bytesMax;
    }
  }

  ReaderMemory(Budget budget) {
    this.budget = budget;
  }

  @Override
  public synchronized boolean allows(long heldBytes, long moreBytes) {
    if (closed) {
      return true;
    }
    budget.usedBytes.addAndGet(heldBytes - consumerBytes);
    consumerBytes = heldBytes;
    if (moreBytes > 0 && !fits(moreBytes)) {
      waitingSinceNanos = waiting ? waitingSinceNanos : System.nanoTime();
      waiting = true;
      return false;
    }
    waiting = false;
    consumerBytes += moreBytes;
    budget.usedBytes.addAndGet(moreBytes);
    return true;
  }

  /// Counts records that the reader has polled.
  ///
  /// @param more negative for those that it is done with
  synchronized void addPolled(long more) {
    if (!closed) {
      polledBytes += more;
      assert polledBytes >= 0 : polledBytes;
      budget.usedBytes.addAndGet(more);
    }
  }

  /// Whether the consumer can't fetch for lack of memory.
  synchronized boolean isWaiting() {
    return waiting;
  }

  /// @throws SqlRefusal if the consumer has waited too long
  synchronized void requireProgress() {
    if (waiting && System.nanoTime() - waitingSinceNanos > budget.waitMax.toNanos()) {
      throw SqlRefusal.limit(
          ("No memory for the next records for %d s: all queries together may hold %d MiB of"
                  + " records. Close queries whose clients don't read, or raise -Xmx.")
              .formatted(budget.waitMax.toSeconds(), budget.bytesMax >> 20));
    }
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      budget.usedBytes.addAndGet(-consumerBytes - polledBytes);
    }
  }

  private boolean fits(long more) {
    long own = consumerBytes + polledBytes;
    long used = budget.usedBytes.get();
    boolean othersHoldLittle = used - own <= budget.bytesMax / 8;
    long bytesMax = more > LARGE_BYTES && !othersHoldLittle ? budget.bytesMax / 2 : budget.bytesMax;
    return own + more <= GUARANTEED_BYTES || used + more <= bytesMax;
  }
}
