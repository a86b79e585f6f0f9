package barnabas.quorum.raft;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The log in memory: a snapshot, the entries behind it and some before it, and how much of that is
/// committed and on the disk. Owned by its [Raft].
final class RaftLog {
  private final List<LogEntry> entries = new ArrayList<>();

  /// The snapshot's voters, then those of each later change.
  private final List<VoterSet> voterSets = new ArrayList<>();

  private LogSnapshot snapshot;
  private long baseIndex;
  private int baseTerm;
  private long commitIndex;
  private long storedIndex;

  /// What [#storedIndex] becomes when the write under way is synced.
  private long writingIndex;

  RaftLog(LogSnapshot snapshot, List<LogEntry> stored) {
    this.snapshot = snapshot;
    replaceBy(snapshot);
    stored.forEach(this::append);
    storedIndex = lastIndex();
  }

  LogSnapshot snapshot() {
    return snapshot;
  }

  /// The entry before the first one in memory. Only its term is known.
  long baseIndex() {
    return baseIndex;
  }

  long lastIndex() {
    return baseIndex + entries.size();
  }

  int lastTerm() {
    return termAt(lastIndex());
  }

  long commitIndex() {
    return commitIndex;
  }

  /// The disk has this very log up to here.
  long storedIndex() {
    return storedIndex;
  }

  int termAt(long index) {
    return index == baseIndex ? baseTerm : entry(index).term();
  }

  LogEntry entry(long index) {
    return entries.get(countUpTo(index) - 1);
  }

  List<LogEntry> behind(long index) {
    return List.copyOf(entries.subList(countUpTo(index), entries.size()));
  }

  /// Whether it has a leader's entry, and so all before it (section 5.3). What is no longer in
  /// memory was committed, in no later term than the base.
  boolean holds(long index, int term) {
    return index < baseIndex ? term <= baseTerm : index <= lastIndex() && termAt(index) == term;
  }

  /// Above 0 if this log is more up to date than one that ends so, below 0 if less (section 5.4.1).
  int compareWith(long index, int term) {
    return term != lastTerm()
        ? Integer.compare(lastTerm(), term)
        : Long.compare(lastIndex(), index);
  }

  /// The newest voters, committed or not.
  VoterSet voters() {
    return voterSets.getLast();
  }

  /// The voters after an entry, from the snapshot's last one on.
  VoterSet votersAt(long index) {
    int at = voterSets.size() - 1;
    while (voterSets.get(at).index() > index) {
      at--;
    }
    return voterSets.get(at);
  }

  boolean votersAreCommitted() {
    return voters().index() <= commitIndex;
  }

  void append(LogEntry entry) {
    require(entry.index() == lastIndex() + 1, "indexes have no gaps");
    require(entry.term() >= lastTerm(), "terms never fall");
    entries.add(entry);
    if (entry.operation() instanceof Operation.Voters change) {
      voterSets.add(change.voters());
    }
  }

  void cutBehind(long index) {
    require(index >= commitIndex, "what is committed stays");
    entries.subList(countUpTo(index), entries.size()).clear();
    voterSets.removeIf(voters -> voters.index() > index);
    forgetStoredBehind(index);
  }

  LogEntry commitNext() {
    return entry(++commitIndex);
  }

  /// Drops all entries for a leader's snapshot.
  void replaceBy(LogSnapshot newer) {
    require(newer.index() >= commitIndex, "what is committed stays");
    forgetStoredBehind(commitIndex);
    entries.clear();
    voterSets.clear();
    voterSets.add(newer.voters());
    snapshot = newer;
    baseIndex = newer.index();
    baseTerm = newer.term();
    commitIndex = newer.index();
  }

  /// Takes a snapshot of this node's own state.
  ///
  /// @param keepsTail whether the entries since the last snapshot stay in memory, for nodes that
  ///   are a little behind
  void compact(long index, List<ByteBuffer> pieces, boolean keepsTail) {
    require(index > snapshot.index() && index <= commitIndex, "a snapshot is new and committed");
    long newBase = Math.max(snapshot.index(), keepsTail ? 0 : Math.min(index, storedIndex));
    snapshot = new LogSnapshot(index, termAt(index), votersAt(index), pieces);
    voterSets.removeIf(voters -> voters.index() < snapshot.voters().index());
    baseTerm = termAt(newBase);
    entries.subList(0, countUpTo(newBase)).clear();
    baseIndex = newBase;
  }

  void beginWrite() {
    writingIndex = lastIndex();
  }

  void endWrite() {
    storedIndex = writingIndex;
  }

  /// What the disk has or is getting behind that entry is no longer this log.
  private void forgetStoredBehind(long index) {
    storedIndex = Math.min(storedIndex, index);
    writingIndex = Math.min(writingIndex, index);
  }

  private int countUpTo(long index) {
    return Math.toIntExact(index - baseIndex);
  }

  private void require(boolean holds, String invariant) {
    if (!holds) {
      throw new IllegalStateException(
          "%s: base %d, committed %d, last %d"
              .formatted(invariant, baseIndex, commitIndex, lastIndex()));
    }
  }
}
