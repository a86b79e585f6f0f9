package barnabas.broker.share;

import barnabas.record.IndexedBatch;
import java.util.BitSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Copies of the waiting records that are due soon, by batch. So a batch with scattered due times
/// is not read for each of its records. Owned by a [ChunkCache].
final class DueRecords {
  /// A read keeps the records that are due within this time.
  private static final long SOON_MS = 10_000;

  /// The objects around a copy.
  private static final int OVERHEAD_BYTES = 400;

  private final ShareMemory memory;
  private final PendingRecords pending;

  /// Partial chunks of one batch each, by their first offset.
  private final NavigableMap<Long, Chunk> copies = new TreeMap<>();

  DueRecords(ShareMemory memory, PendingRecords pending) {
    this.memory = memory;
    this.pending = pending;
  }

  /// The partial chunk that has a record; null if there is none.
  @Nullable Chunk with(long offset) {
    Map.Entry<Long, Chunk> floor = copies.floorEntry(offset);
    return floor != null && floor.getValue().batchOf(offset) != null ? floor.getValue() : null;
  }

  /// Copies a chunk's records that are due soon. If memory is short, lower offsets replace higher
  /// ones, since they are delivered first.
  ///
  /// @param sparseOnly whether to skip a batch if most of its records are due soon
  /// @return false if the memory is full
  boolean copyFrom(Chunk chunk, long nowMs, boolean sparseOnly) {
    for (IndexedBatch batch : chunk.batches()) {
      BitSet indexes = waiting(batch, nowMs + SOON_MS);
      boolean skips =
          indexes.isEmpty() || (sparseOnly && indexes.cardinality() > batch.count() / 2);
      IndexedBatch part = skips ? null : batch.only(indexes);
      if (part != null && !keep(Chunk.partial(batch, part, part.heapBytes() + OVERHEAD_BYTES))) {
        return false;
      }
    }
    return true;
  }

  /// Drops the copies whose records were all delivered.
  void dropUnneeded(long nowMs) {
    for (var each = copies.values().iterator(); each.hasNext(); ) {
      Chunk copy = each.next();
      if (!hasWaiting(copy.batches().getFirst(), nowMs + SOON_MS)) {
        each.remove();
        memory.copied(-copy.heapBytes());
      }
    }
  }

  void clear() {
    while (!copies.isEmpty()) {
      drop(copies.lastKey());
    }
  }

  private boolean keep(Chunk copy) {
    drop(copy.firstOffset());
    while (!memory.fitsCopy(copy.heapBytes())) {
      if (copies.higherKey(copy.firstOffset()) == null) {
        return false;
      }
      drop(copies.lastKey());
    }
    copies.put(copy.firstOffset(), copy);
    memory.copied(copy.heapBytes());
    return true;
  }

  private void drop(long firstOffset) {
    Chunk dropped = copies.remove(firstOffset);
    if (dropped != null) {
      memory.copied(-dropped.heapBytes());
    }
  }

  private BitSet waiting(IndexedBatch batch, long untilMs) {
    var indexes = new BitSet();
    for (int i = 0; i < batch.count(); i++) {
      indexes.set(i, waits(batch.offset(i), untilMs));
    }
    return indexes;
  }

  private boolean hasWaiting(IndexedBatch batch, long untilMs) {
    for (int i = 0; i < batch.count(); i++) {
      if (waits(batch.offset(i), untilMs)) {
        return true;
      }
    }
    return false;
  }

  private boolean waits(long offset, long untilMs) {
    long entry = pending.entry(offset);
    return entry != Entry.NONE
        && !Entry.is(entry, RecordState.ACQUIRED)
        && Entry.timeMs(entry) <= untilMs;
  }
}
