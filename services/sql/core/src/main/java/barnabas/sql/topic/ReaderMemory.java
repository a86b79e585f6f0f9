package barnabas.sql.topic;

import barnabas.client.MemoryLimit;
import barnabas.sql.type.SqlRefusal;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// One reader's share of the record buffer budget, which is a quarter of the heap for all readers
/// of the process. Shared by the reader and its consumer's thread, and guarded by this object.
final class ReaderMemory implements MemoryLimit, AutoCloseable {
  private static final long PROCESS_BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;
  private static final AtomicLong PROCESS_BYTES = new AtomicLong();

  /// For queries of the SQL server's clients. They may be many, and their clients may stall.
  static final Budget CLIENTS =
      new Budget(PROCESS_BYTES_MAX, 256 << 10, Duration.ofSeconds(20), PROCESS_BYTES);

  /// For the catalogue, table views and queries on Flink: a usual response and its first records
  /// are never refused, and a wait fails nothing.
  static final Budget INTERNAL = new Budget(PROCESS_BYTES_MAX, 4 << 20, null, PROCESS_BYTES);

  /// After this long without memory, a reader stops enforcing the order across partitions.
  private static final long ORDER_WAIT_NANOS = 1_000_000_000;

  /// Larger records get half of the budget, because their readers make several copies of them.
  private static final long LARGE_BYTES = 4 << 20;

  private final Budget budget;
  private long consumerBytes;
  private long polledBytes;

  /// 0 unless the consumer waits for memory.
  private long refusedBytes;

  private long refusedSinceNanos;
  private long releasedNanos = System.nanoTime();
  private boolean closed;

  /// A memory budget shared by readers.
  ///
  /// @param guaranteedBytes a reader gets this much even while others hold the whole budget
  /// @param waitMax how long a reader waits for memory before it fails; null to wait forever
  record Budget(
      long bytesMax, long guaranteedBytes, @Nullable Duration waitMax, AtomicLong usedBytes) {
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
      refusedSinceNanos = refusedBytes > 0 ? refusedSinceNanos : System.nanoTime();
      refusedBytes = moreBytes;
      return false;
    }
    refusedBytes = 0;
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
      if (polledBytes < 0) {
        throw new IllegalStateException("more bytes released than polled: " + polledBytes);
      } else if (more < 0 && refusedBytes > 0) {
        releasedNanos = System.nanoTime();
      }
      budget.usedBytes.addAndGet(more);
    }
  }

  /// Whether the consumer has been unable to fetch for a while.
  synchronized boolean isStarved() {
    return refusedBytes > 0 && System.nanoTime() - refusedSinceNanos > ORDER_WAIT_NANOS;
  }

  /// The wait counts from the reader's last release, which may have freed enough.
  ///
  /// @throws SqlRefusal if the consumer has waited too long, or can never get its memory
  synchronized void requireProgress() {
    Duration waitMax = budget.waitMax;
    if (refusedBytes > budget.bytesMax) {
      throw SqlRefusal.limit(
          "The next batch needs %d MiB, and all queries together may hold %d MiB of records. Raise -Xmx."
              .formatted(refusedBytes >> 20, budget.bytesMax >> 20));
    } else if (refusedBytes > 0 && waitMax != null && waitedNanos() > waitMax.toNanos()) {
      throw SqlRefusal.limit(
          ("No memory for the next records for %d s: all queries together may hold %d MiB of"
                  + " records. Close queries whose clients don't read, or raise -Xmx.")
              .formatted(waitMax.toSeconds(), budget.bytesMax >> 20));
    }
  }

  private long waitedNanos() {
    long now = System.nanoTime();
    return Math.min(now - refusedSinceNanos, now - releasedNanos);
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
    return own + more <= budget.guaranteedBytes || used + more <= bytesMax;
  }
}
