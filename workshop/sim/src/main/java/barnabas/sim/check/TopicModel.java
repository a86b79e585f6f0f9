package barnabas.sim.check;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The checkers' model of one topic: the settings, deletions and injected corruption that determine
/// which records it may lose. Owned by the simulation.
public final class TopicModel {
  private final boolean durable;
  private boolean expires;
  private boolean compacted;
  private boolean tombstonesStay;
  private boolean deletionAsked;
  private boolean transactional;
  private final Set<Integer> electedUncleanly = new TreeSet<>();
  private final Set<Integer> damagedReplicas = new TreeSet<>();
  private final Map<Integer, Long> startAsked = new TreeMap<>();
  private final Map<Integer, NavigableMap<Long, Long>> rotten = new TreeMap<>();

  /// @param durable whether acknowledged records are synced; if not, a power cut may lose them
  /// @param expires whether retention may delete its records
  public TopicModel(boolean durable, boolean expires) {
    this.durable = durable;
    this.expires = expires;
  }

  void expire() {
    expires = true;
  }

  /// Marks the topic as compacted.
  ///
  /// @param marksStay whether tombstones stay longer than a run lasts
  public void compacts(boolean marksStay) {
    compacted = true;
    tombstonesStay = marksStay;
  }

  /// Whether records may go that a later one of their key supersedes.
  public boolean compacted() {
    return compacted;
  }

  /// Whether a tombstone stays until a later record supersedes it.
  public boolean tombstonesStay() {
    return tombstonesStay;
  }

  /// Records that transactions write to the topic.
  public void takeTransactions() {
    transactional = true;
  }

  public boolean hasTransactions() {
    return transactional;
  }

  /// Whether readers may find nothing at some offsets: compacted or aborted records, or markers.
  public boolean hasGaps() {
    return compacted || transactional;
  }

  public boolean durable() {
    return durable;
  }

  public boolean deletionAsked() {
    return deletionAsked;
  }

  /// Records a request to delete the topic.
  public void askDeletion() {
    deletionAsked = true;
  }

  /// Records a request to delete a partition's records before an offset.
  public void askStart(int partition, long offset) {
    startAsked.merge(partition, offset, Math::max);
  }

  /// Whether any partition may lose unread records.
  public boolean losesFromStart() {
    return expires || !startAsked.isEmpty();
  }

  /// The largest offset that a partition may begin at.
  public long startMax(int partition) {
    return expires ? Long.MAX_VALUE : startAsked(partition);
  }

  /// The same without retention.
  public long startAsked(int partition) {
    return startAsked.getOrDefault(partition, 0L);
  }

  /// Bits flipped on disk in the batch that holds these offsets: it may be refused from now on, and
  /// its producer's next batches with it. Nothing else may be.
  ///
  /// @param to the offset after it
  public void rot(int partition, long from, long to) {
    rotten.computeIfAbsent(partition, p -> new TreeMap<>()).merge(from, to, Math::max);
  }

  /// Whether the record at an offset was damaged at rest.
  public boolean isCorrupt(int partition, long offset) {
    return corruptionEnd(partition, offset) > offset;
  }

  /// The offset after the corrupt records that start at or contain an offset; that offset itself if
  /// it is intact.
  public long corruptionEnd(int partition, long offset) {
    NavigableMap<Long, Long> all = rotten.getOrDefault(partition, new TreeMap<>());
    long end = offset;
    for (long before = -1; before < end; ) {
      before = end;
      for (long behind : all.headMap(end, true).values()) {
        end = Math.max(end, behind);
      }
    }
    return end;
  }

  /// Whether any record of the topic was damaged at rest.
  public boolean hasCorruption() {
    return !rotten.isEmpty();
  }

  /// One replica is damaged. Reads may be refused until its repair, and nothing may be lost.
  public void damageReplica(int partition) {
    damagedReplicas.add(partition);
  }

  public boolean hasDamagedReplica(int partition) {
    return damagedReplicas.contains(partition);
  }

  /// A leader was elected on request that may lack committed records.
  public void electUncleanly(int partition) {
    electedUncleanly.add(partition);
  }

  /// Whether clients may find that their position or their last batches are gone.
  public boolean wasElectedUncleanly(int partition) {
    return electedUncleanly.contains(partition);
  }
}
