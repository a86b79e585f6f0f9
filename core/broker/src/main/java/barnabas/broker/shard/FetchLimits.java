package barnabas.broker.shard;

/// Limits the number and size of one loop's fetch sessions and waiting fetches. Owned by that loop.
///
/// A session ends with its connection. Beyond the limit, a client is served without a session,
/// which only makes its requests longer.
public final class FetchLimits {
  private final int sessionsMax;
  private final int partitionsMax;
  private final int waitingMax;
  private int sessions;
  private int partitions;
  private int waiting;

  /// @param sessionsMax from `max.incremental.fetch.session.cache.slots`
  /// @param heap limits the waiting fetches; beyond that, a fetch returns at once with the
  ///   available data
  FetchLimits(int sessionsMax, HeapShares heap) {
    this.sessionsMax = sessionsMax;
    this.partitionsMax = heap.sessionPartitions();
    this.waitingMax = heap.waitingPartitions();
  }

  /// Counts a session that begins on this loop or moves to it, if it fits. Returns whether it does.
  public boolean admits(int itsPartitions) {
    if (sessions >= sessionsMax || partitions + Math.max(1, itsPartitions) > partitionsMax) {
      return false;
    }
    sessions++;
    partitions += itsPartitions;
    return true;
  }

  /// Counts partitions that are added to a session, or removed if negative. Returns whether they
  /// fit.
  public boolean grows(int added) {
    partitions += added;
    return partitions <= partitionsMax;
  }

  /// Counts the partitions of a fetch that is about to wait. Returns whether it may wait.
  public boolean mayWait(int itsPartitions) {
    if (waiting + itsPartitions > waitingMax) {
      return false;
    }
    waiting += itsPartitions;
    return true;
  }

  /// A fetch waits no more.
  public void waited(int itsPartitions) {
    waiting -= itsPartitions;
  }

  /// A session has ended, or has left this loop.
  public void ended(int itsPartitions) {
    sessions--;
    partitions -= itsPartitions;
  }
}
