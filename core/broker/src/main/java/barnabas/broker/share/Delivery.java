package barnabas.broker.share;

import static java.util.Objects.requireNonNull;

import barnabas.wire.ErrorCode;
import barnabas.wire.Payload;
import barnabas.wire.ShareFetchResponse.AcquiredRecords;
import barnabas.world.Invariant;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The records that one ShareFetch acquires in one partition. Owned by that partition until it is
/// handed to its receiver, and not changed after that until [SharePartitions#release].
public final class Delivery {
  /// The objects around a batch.
  private static final int BATCH_OVERHEAD_BYTES = 160;

  final Demand demand;
  final Consumer<Delivery> receiver;
  @Nullable Lock lock;

  /// The demand's limit, or a lower one that leaves records for other members.
  int recordsMax;

  /// The reads and the admitted batches that it has caused.
  int reads;

  int admitted;

  /// Whether its response must get no further records.
  boolean last;

  /// The offset after its last batch.
  long endOffset;

  private final List<ByteBuffer> batches = new ArrayList<>();
  private final List<AcquiredRecords> ranges = new ArrayList<>();
  private ErrorCode error = ErrorCode.NONE;
  private int records;
  private int bytes;
  private long heapBytes;
  private long rangeFirst = -1;
  private long rangeLast;
  private int rangeDeliveries;

  /// A member's request for records.
  ///
  /// @param keysMax a further limit for a partition with order per key
  /// @param strict whether `recordsMax` may not be exceeded up to a batch's end
  /// @param earlierBytes the response's records from other partitions, which count towards
  ///   `bytesMax`
  public record Demand(
      Holder holder, int recordsMax, int keysMax, int bytesMax, boolean strict, int earlierBytes) {
    /// Whether the response has no records yet, so that `bytesMax` may be exceeded.
    boolean first() {
      return earlierBytes == 0;
    }
  }

  Delivery(Demand demand, Consumer<Delivery> receiver) {
    this.demand = demand;
    this.receiver = receiver;
    this.recordsMax = demand.recordsMax;
  }

  /// A delivery without records.
  public static Delivery refused(Demand demand, ErrorCode error) {
    var delivery = new Delivery(demand, _ -> {});
    delivery.error = error;
    return delivery;
  }

  /// NONE if it has records.
  public ErrorCode error() {
    return error;
  }

  public int records() {
    return records;
  }

  public int bytes() {
    return bytes;
  }

  public boolean isLast() {
    return last;
  }

  /// Whether other members may have its records by now. It must have records.
  public boolean hasExpired(long nowMs) {
    return nowMs >= requireNonNull(lock).expiresMs;
  }

  /// Its batches. It must have records.
  ///
  /// @param sent runs when the last batch was sent or dropped
  public Payload payload(Runnable sent) {
    List<Payload> parts = new ArrayList<>(batches.size());
    batches.subList(0, batches.size() - 1).forEach(batch -> parts.add(Payload.of(batch)));
    parts.add(Payload.of(batches.getLast(), sent));
    return Payload.of(parts);
  }

  public List<AcquiredRecords> ranges() {
    return ranges;
  }

  boolean hasSpaceFor(int batchBytes, DeliveryMemory memory) {
    long responseBytes = (long) demand.earlierBytes + bytes + batchBytes;
    return (demand.first() && records == 0)
        || (responseBytes <= demand.bytesMax && memory.allows(responseBytes));
  }

  void add(long offset, int deliveries) {
    Invariant.check(records == 0 || offset > rangeLast, "offsets must rise", "a delivery");
    if (rangeFirst < 0 || offset != rangeLast + 1 || deliveries != rangeDeliveries) {
      endRange();
      rangeFirst = offset;
      rangeDeliveries = deliveries;
    }
    rangeLast = offset;
    records++;
  }

  /// A slice keeps the whole buffer of its read on the heap, so a small one is copied.
  void add(ByteBuffer batch, long batchEndOffset, DeliveryMemory memory) {
    int size = batch.remaining();
    ByteBuffer kept =
        2L * size > batch.array().length ? batch : ByteBuffer.allocate(size).put(batch).flip();
    long keptBytes = (long) kept.array().length + BATCH_OVERHEAD_BYTES;
    batches.add(kept);
    bytes += size;
    heapBytes += keptBytes;
    memory.hold(keptBytes);
    endOffset = batchEndOffset;
  }

  /// @return the heap that they took; 0 at a second call
  long dropBatches() {
    long freed = heapBytes;
    heapBytes = 0;
    batches.clear();
    return freed;
  }

  /// Hands it to its receiver.
  ///
  /// @param cause reported only if it has no records
  void finish(ErrorCode cause) {
    endRange();
    error = records == 0 ? cause : ErrorCode.NONE;
    receiver.accept(this);
  }

  private void endRange() {
    if (rangeFirst >= 0) {
      ranges.add(new AcquiredRecords(rangeFirst, rangeLast, (short) rangeDeliveries));
      rangeFirst = -1;
    }
  }
}
