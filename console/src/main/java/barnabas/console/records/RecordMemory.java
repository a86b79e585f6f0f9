package barnabas.console.records;

import barnabas.http.Permit;
import barnabas.schemas.format.PayloadLimits;
import barnabas.world.HeapBudget;
import barnabas.world.HeapBudget.Share;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/// Limits the heap of the records that the console reads, converts and sends. Thread-safe.
public final class RecordMemory {
  /// A request may hold this much without a permit.
  public static final int SMALL_BYTES = 64 << 10;

  /// Each takes a core, and holds a batch.
  private static final int SCANS_MAX = 4;

  private final HeapBudget heap;
  private final int heldBytesMax;
  private final Semaphore heldBytes;
  private final Semaphore scans = new Semaphore(SCANS_MAX, true);
  private final Semaphore conversions = new Semaphore(1, true);

  public RecordMemory(HeapBudget heap) {
    this.heap = heap;
    heldBytesMax = Math.clamp(heap.bytes(Share.CONSOLE_RECORDS), 1, Integer.MAX_VALUE);
    heldBytes = new Semaphore(heldBytesMax, true);
  }

  /// Reserves heap for the records of a request or response; all of it if they need more.
  public Permit hold(long bytes) throws InterruptedException {
    long weight = heap.bytes(Share.CONSOLE_RECORDS) / heap.bytesOfOne(Share.CONSOLE_RECORDS);
    return Permit.take(
        heldBytes, bytes <= SMALL_BYTES ? 0 : Math.clamp(bytes * weight, 0, heldBytesMax));
  }

  /// The limit on the encoded records of one request. The producer copies them, and has 32 MiB.
  public int sentBytesMax() {
    return Math.clamp(heldBytesMax / 2, 5 << 20, 32 << 20);
  }

  /// For large work beside the scans. While the heap is short, it runs alone. Take it before
  /// [#hold].
  public Permit turn() throws InterruptedException {
    return Permit.take(scans, isShort() ? SCANS_MAX : 0);
  }

  /// Whether scans run one at a time.
  boolean isShort() {
    return heap.isShort();
  }

  /// @param alone whether it takes the memory of all scans
  Permit scan(boolean alone) throws InterruptedException {
    return Permit.take(scans, alone ? SCANS_MAX : 1);
  }

  long batchBytesMax(boolean alone) {
    return heap.bytesOfOne(Share.LARGE_BATCH) / (alone ? 1 : 2 * SCANS_MAX);
  }

  /// A larger record is shown without its value.
  int recordBytesMax() {
    return Math.clamp(heap.heapBytes() / 128, 1 << 20, 16 << 20);
  }

  long pageBytesMax() {
    return Math.min(4 << 20, heap.heapBytes() / 256);
  }

  /// Runs one conversion at a time, with limits that follow the heap.
  <T> T convert(Function<PayloadLimits, T> conversion) {
    conversions.acquireUninterruptibly();
    try {
      return conversion.apply(PayloadLimits.ofHeap(heap.bytesOfOne(Share.CONSOLE_CONVERSION)));
    } finally {
      conversions.release();
    }
  }
}
