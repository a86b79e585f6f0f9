package barnabas.quorum;

import barnabas.quorum.raft.NodeKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reveals a disk that was put back from an older copy. Owned by its [VoterState].
///
/// A node counts its writes, and tells its peers the count once it is synced. They remember it. If
/// one of them has heard more from an earlier process than this one found at its start, the disk
/// has gone back in time.
final class WriteCounts {
  /// So many disks are remembered. The one that was heard of longest ago goes first.
  private static final int SEEN_MAX = 4096;

  /// Takes the count past what any other peer may remember, so that one loss is noticed only once.
  private static final long LEAP = 1L << 32;

  private final Map<NodeKey, Seen> seen = new LinkedHashMap<>();
  private final Map<NodeKey, Seen> unwritten = new TreeMap<>();
  private long atStart;
  private long own;
  private long synced;
  private boolean lossIsKnown;
  private boolean olderCopy;
  private boolean reported;

  /// The highest count that was heard of a peer's disk.
  ///
  /// @param life the process that told it
  record Seen(NodeKey key, long life, long writeCount) {}

  void recover(long writeCount, boolean outdated, boolean wasOlderCopy) {
    atStart = writeCount;
    own = writeCount;
    synced = writeCount;
    lossIsKnown = outdated;
    olderCopy = wasOlderCopy;
  }

  void recover(Seen peer) {
    seen.remove(peer.key());
    seen.put(peer.key(), peer);
    if (seen.size() > SEEN_MAX) {
      NodeKey oldest = seen.keySet().iterator().next();
      seen.remove(oldest);
      unwritten.remove(oldest);
    }
  }

  long own() {
    return own;
  }

  /// Counts a write, unless this node has never met another.
  boolean countWrite() {
    boolean counts = own > 0 || !seen.isEmpty();
    own += counts ? 1 : 0;
    return counts;
  }

  /// The count that peers may be told.
  long synced() {
    return synced;
  }

  void markSynced(long writeCount) {
    synced = writeCount;
  }

  boolean isOlderCopy() {
    return olderCopy;
  }

  /// The controller knows what the node may have lost.
  void markReported() {
    reported = true;
  }

  /// Whether the next start has to know too that the disk is an older copy.
  boolean staysOlderCopy(boolean outdated) {
    return olderCopy && (outdated || !reported);
  }

  /// Takes what a peer has heard from an earlier process on this disk.
  ///
  /// @return whether that reveals a loss which was not known
  boolean revealsLoss(long remembered) {
    if (remembered <= atStart) {
      return false;
    }
    boolean news = !lossIsKnown;
    own = Math.max(own, remembered + LEAP);
    lossIsKnown = true;
    olderCopy |= news;
    return news;
  }

  void heard(Seen peer) {
    Seen before = seen.get(peer.key());
    if (before == null || before.writeCount() < peer.writeCount()) {
      recover(peer);
      unwritten.put(peer.key(), peer);
    }
  }

  List<Seen> seen() {
    return List.copyOf(seen.values());
  }

  boolean hasUnwritten() {
    return !unwritten.isEmpty();
  }

  List<Seen> takeUnwritten() {
    List<Seen> taken = List.copyOf(unwritten.values());
    unwritten.clear();
    return taken;
  }
}
