package barnabas.quorum;

import barnabas.quorum.raft.LogEntry;
import barnabas.quorum.raft.LogSnapshot;
import barnabas.quorum.raft.Operation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Tells the listener what is committed, and takes its snapshots. Owned by a [Driver].
final class CommittedStream {
  private final QuorumSettings settings;
  private final Consensus.Listener listener;
  private long heardIndex;
  private long snapshotIndex;
  private long grownBytes;

  CommittedStream(QuorumSettings settings, Consensus.Listener listener) {
    this.settings = settings;
    this.listener = listener;
  }

  /// The last entry or snapshot that the listener has heard.
  long heardIndex() {
    return heardIndex;
  }

  void restore(LogSnapshot snapshot) {
    heardIndex = snapshot.index();
    beginBehindSnapshot();
    listener.restored(
        heardIndex, snapshot.pieces().stream().map(ByteBuffer::asReadOnlyBuffer).toList());
  }

  void apply(LogEntry entry) {
    grownBytes += entry.sizeBytes();
    if (entry.operation() instanceof Operation.Proposed proposed) {
      heardIndex = entry.index();
      listener.committed(
          new Consensus.Entry(heardIndex, entry.term(), proposed.bytes().duplicate()));
    }
  }

  boolean isSnapshotDue() {
    long count = heardIndex - snapshotIndex;
    return count >= settings.snapshotAfterEntries()
        || (count > 0 && grownBytes > settings.snapshotAfterBytes());
  }

  /// The state at [#heardIndex]. A snapshot never ends at one of Raft's own entries, so each index
  /// that one node's listener has heard is reached by all others.
  List<ByteBuffer> takeSnapshot() {
    beginBehindSnapshot();
    List<ByteBuffer> pieces = new ArrayList<>();
    listener.snapshot().pieces().forEach(pieces::add);
    return List.copyOf(pieces);
  }

  private void beginBehindSnapshot() {
    snapshotIndex = heardIndex;
    grownBytes = 0;
  }
}
