package barnabas.quorum;

import barnabas.quorum.raft.LogEntry;
import barnabas.quorum.raft.LogSnapshot;
import barnabas.quorum.raft.Operation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Delivers committed entries to the listener, and takes snapshots of the listener's state. Owned
/// by a [Driver].
///
/// A large snapshot is encoded incrementally, so that it does not delay votes and heartbeats.
final class CommittedStream {
  /// About a thousand partitions.
  private static final int STEP_BYTES = 64 << 10;

  private static final int LARGE_SNAPSHOT_BYTES = 8 << 20;

  private final QuorumSettings settings;
  private final Consensus.Listener listener;
  private long deliveredIndex;
  private long snapshotIndex;
  private long grownBytes;
  private long snapshotBytes;
  private @Nullable Unfinished unfinished;

  CommittedStream(QuorumSettings settings, Consensus.Listener listener) {
    this.settings = settings;
    this.listener = listener;
  }

  /// The index of the last entry or snapshot delivered to the listener.
  long deliveredIndex() {
    return deliveredIndex;
  }

  /// @param applied runs once the listener has the snapshot, possibly before this call returns
  void restore(LogSnapshot snapshot, Runnable applied) {
    deliveredIndex = snapshot.index();
    snapshotBytes = bytesOf(snapshot.pieces());
    unfinished = null;
    beginBehindSnapshot();
    listener.restored(
        deliveredIndex,
        snapshot.pieces().stream().map(ByteBuffer::asReadOnlyBuffer).toList(),
        applied);
  }

  /// @param applied runs once the listener has the entry, possibly before this call returns
  void apply(LogEntry entry, Runnable applied) {
    grownBytes += entry.sizeBytes();
    if (entry.operation() instanceof Operation.Proposed proposed) {
      deliveredIndex = entry.index();
      listener.committed(
          new Consensus.Entry(deliveredIndex, entry.term(), proposed.bytes().duplicate()), applied);
    } else {
      applied.run();
    }
  }

  /// Continues a snapshot, or starts one at [#deliveredIndex] if one is due, and returns whether
  /// another step is needed. A snapshot never ends at one of Raft's internal entries, so every
  /// index delivered on one node is eventually reached by all other listeners.
  ///
  /// @param finished receives the pieces and the index of the last entry that they cover
  boolean stepSnapshot(ObjLongConsumer<List<ByteBuffer>> finished) {
    if (unfinished == null && isSnapshotDue()) {
      beginBehindSnapshot();
      unfinished = new Unfinished(listener.snapshot().pieces().iterator(), new ArrayList<>());
    }
    Unfinished snapshot = unfinished;
    if (snapshot == null) {
      return false;
    }
    for (long bytes = 0; snapshot.left.hasNext(); bytes += snapshot.made.getLast().remaining()) {
      if (bytes >= STEP_BYTES) {
        return true;
      }
      snapshot.made.add(snapshot.left.next());
    }
    unfinished = null;
    snapshotBytes = bytesOf(snapshot.made);
    finished.accept(List.copyOf(snapshot.made), snapshotIndex);
    return false;
  }

  /// The log may grow to half of a large snapshot, so that a change costs the same at any size.
  private boolean isSnapshotDue() {
    long count = deliveredIndex - snapshotIndex;
    long largeHalf = snapshotBytes < LARGE_SNAPSHOT_BYTES ? 0 : snapshotBytes / 2;
    return count >= settings.snapshotAfterEntries()
        || (count > 0 && grownBytes > Math.max(settings.snapshotAfterBytes(), largeHalf));
  }

  private static long bytesOf(List<ByteBuffer> pieces) {
    long bytes = 0;
    for (ByteBuffer piece : pieces) {
      bytes += piece.remaining();
    }
    return bytes;
  }

  private void beginBehindSnapshot() {
    snapshotIndex = deliveredIndex;
    grownBytes = 0;
  }

  private record Unfinished(Iterator<ByteBuffer> left, List<ByteBuffer> made) {}
}
