package barnabas.log.cache;

import java.util.ArrayDeque;

/// Tracks the flushes of a [SegmentTail] that write only whole sectors to the file, and send the
/// remaining bytes to the journal. Owned by the tail.
final class Remainders {
  private final ArrayDeque<Remainder> pending = new ArrayDeque<>(0);
  private long durableOffset;

  /// Returns the task to run once the journal has the bytes from `position` on.
  Runnable add(int position, long endOffset) {
    var added = new Remainder(position, endOffset);
    pending.addLast(added);
    return () -> added.journaled = true;
  }

  /// The offset before which the file and the journal together have all records; 0 if none.
  long durableOffset(int syncedBytes) {
    while (!pending.isEmpty() && !awaitsJournal() && !awaitsFile(syncedBytes)) {
      durableOffset = pending.removeFirst().endOffset;
    }
    return durableOffset;
  }

  private boolean awaitsJournal() {
    return !pending.getFirst().journaled;
  }

  private boolean awaitsFile(int syncedBytes) {
    return syncedBytes < pending.getFirst().position;
  }

  private static final class Remainder {
    final int position;
    final long endOffset;
    boolean journaled;

    Remainder(int position, long endOffset) {
      this.position = position;
      this.endOffset = endOffset;
    }
  }
}
