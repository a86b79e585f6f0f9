package barnabas.console.records;

import barnabas.record.Record;
import barnabas.world.Invariant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SortedSet;
import java.util.function.Consumer;

/// One partition of a [RecordScan]: its position, and the matches that were found but not yet
/// taken. It keeps only their offsets, so that a topic with many partitions needs little memory.
final class PartitionScan {
  private static final int FIRST_FETCH_BYTES = 32 << 10;
  private static final int FETCH_BYTES_MAX = 256 << 10;

  /// A backward scan reads forward through windows of about this size.
  private static final int WINDOW_BYTES = 4 << 20;

  private static final int FIRST_WINDOW_OFFSETS = 64;

  private final PartitionReader reader;
  private final RecordCodec codec;
  private final boolean backward;
  private final int hitsMax;
  private final long start;
  private final long end;
  private final Deque<Hit> hits = new ArrayDeque<>();

  /// The boundary between the scanned offsets and the others.
  private long position;

  /// The time at that boundary. A part that was not read yet precedes all others.
  private long positionMs;

  private long windowOffsets;

  /// The start of the last window that was too large. The offsets after it are bisected.
  private long tooEarlyOffset = Long.MAX_VALUE;

  private int fetchBytes = FIRST_FETCH_BYTES;
  private long scannedBytes;
  private boolean moved;

  /// A matching record.
  record Hit(long offset, long timestampMs, long bytes) {}

  PartitionScan(
      PartitionReader reader,
      RecordCodec codec,
      boolean backward,
      int hitsMax,
      long start,
      long end,
      long position) {
    this.reader = reader;
    this.codec = codec;
    this.backward = backward;
    this.hitsMax = hitsMax;
    this.start = start;
    this.end = end;
    this.position = Math.max(start, backward ? Math.min(position, end) : position);
    this.positionMs = backward ? Long.MAX_VALUE : -Long.MAX_VALUE;
    this.windowOffsets = Math.min(hitsMax, FIRST_WINDOW_OFFSETS);
  }

  int partition() {
    return reader.source().partition().partition();
  }

  /// The part with the lowest rank continues.
  long rank() {
    long timeMs = hits.isEmpty() ? positionMs : hits.getFirst().timestampMs;
    return backward ? ~timeMs : timeMs;
  }

  boolean hasMoved() {
    return moved;
  }

  boolean hasHit() {
    return !hits.isEmpty();
  }

  Hit take() {
    return hits.removeFirst();
  }

  /// The position of the next page.
  long cursor() {
    return hits.isEmpty() ? position : hits.getFirst().offset + (backward ? 1 : 0);
  }

  long remainingOffsets() {
    return Math.max(0, backward ? cursor() - start : end - cursor());
  }

  long scannedBytes() {
    return scannedBytes;
  }

  /// Scans further offsets.
  void advance(RecordFilter filter) {
    Invariant.check(
        hits.isEmpty() && remainingOffsets() > 0,
        "a scan has hits, or is at its end",
        reader.source().partition());
    if (backward) {
      advanceBackward(filter);
      return;
    }
    PartitionReader.Progress progress =
        read(
            position,
            end,
            filter,
            record -> {
              if (hits.size() < hitsMax && filter.matches(record)) {
                hits.addLast(hit(record));
              }
            });
    moveTo(progress.nextOffset(), progress.timestampMs());
  }

  /// Reads the records of hits again. One that compaction has removed meanwhile is left out.
  void load(SortedSet<Long> offsets, Consumer<Record> visitor) {
    for (SortedSet<Long> left = offsets; !left.isEmpty(); ) {
      PartitionReader.Progress progress =
          reader.read(
              left.first(),
              left.last() + 1,
              (int) Math.min(FETCH_BYTES_MAX, (long) FIRST_FETCH_BYTES * left.size()),
              _ -> true,
              record -> {
                if (offsets.contains(record.offset())) {
                  visitor.accept(record);
                }
              });
      left = offsets.tailSet(progress.nextOffset());
    }
  }

  private void advanceBackward(RecordFilter filter) {
    if (position > tooEarlyOffset) {
      windowOffsets = Math.min(windowOffsets, Math.ceilDiv(position - tooEarlyOffset, 2));
    }
    long first = Math.max(start, position - windowOffsets);
    long bytesBefore = scannedBytes;
    long firstMs = -1;
    for (long next = first; next < position; ) {
      if (scannedBytes - bytesBefore > 2L * WINDOW_BYTES) {
        // The window has grown over a gap or over small records, and is tried again smaller.
        hits.clear();
        tooEarlyOffset = first;
        windowOffsets = Math.max(1, (position - first) / 8);
        return;
      }
      PartitionReader.Progress progress =
          read(
              next,
              position,
              filter,
              record -> {
                if (filter.matches(record)) {
                  hits.addFirst(hit(record));
                  if (hits.size() > hitsMax) {
                    hits.removeLast();
                  }
                }
              });
      firstMs = firstMs < 0 ? progress.timestampMs() : firstMs;
      next = progress.nextOffset();
    }
    moveTo(first, firstMs);
    double growth = Math.min(8, (double) WINDOW_BYTES / Math.max(1, scannedBytes - bytesBefore));
    growth = Math.min(growth, (double) hitsMax / Math.max(1, hits.size()));
    windowOffsets = Math.clamp((long) (windowOffsets * growth), 1, Integer.MAX_VALUE);
  }

  /// Records beyond the last hit are scanned again if there was no space for their hits.
  private void moveTo(long offset, long timeMs) {
    moved = true;
    if (hits.size() == hitsMax) {
      position = hits.getLast().offset + (backward ? 0 : 1);
      positionMs = hits.getLast().timestampMs;
    } else {
      position = offset;
      positionMs = timeMs < 0 ? positionMs : timeMs;
    }
  }

  private PartitionReader.Progress read(
      long from, long until, RecordFilter filter, Consumer<Record> visitor) {
    PartitionReader.Progress progress =
        reader.read(from, until, fetchBytes, filter::mayMatch, visitor);
    fetchBytes = Math.min(FETCH_BYTES_MAX, 2 * fetchBytes);
    scannedBytes += progress.bytes();
    return progress;
  }

  private Hit hit(Record record) {
    return new Hit(record.offset(), record.timestampMs(), codec.shownBytes(record));
  }
}
