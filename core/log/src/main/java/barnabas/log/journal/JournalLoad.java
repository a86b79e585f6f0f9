package barnabas.log.journal;

/// Tells whether the journal is *busy*: the device transfers its groups, or reads them for
/// consumers, for so much of the time that sorting would slow the clients down. Owned by the
/// journal's loop.
///
/// Sorting from a backlog reads and writes each byte, so it keeps up only while the journal takes
/// less than a third of the bandwidth. A wrong answer costs only time.
final class JournalLoad {
  /// The journal is busy while its time, divided by the share, is so far ahead of the clock. Short
  /// bursts don't reach that.
  private static final long BUSY_NANOS = 500_000_000;

  /// It stays busy for a second, since producers pause for moments, as for a garbage collection.
  private static final long AHEAD_NANOS_MAX = BUSY_NANOS + 1_000_000_000;

  /// One stall says little, so a write counts as at most this much longer than the one before.
  private static final long STALL_NANOS = 25_000_000;

  private final double busyShare;
  private long usedUntilNanos;
  private long lastEndNanos;
  private long lastWriteNanos;
  private int reads;
  private long readingSinceNanos;

  JournalLoad(double busyShare, long nowNanos) {
    this.busyShare = busyShare;
    this.usedUntilNanos = nowNanos;
    this.lastEndNanos = nowNanos;
  }

  /// Notes a write that has just ended. Writes may overlap.
  ///
  /// @param nanos its duration less the device's latency
  void transferred(long nanos, long nowNanos) {
    lastWriteNanos =
        Math.clamp(nanos, 0, Math.min(nowNanos - lastEndNanos, lastWriteNanos + STALL_NANOS));
    used(lastWriteNanos, nowNanos);
    lastEndNanos = nowNanos;
  }

  /// Notes that a client's read of unsorted batches begins.
  void readBegins(long nowNanos) {
    readingSinceNanos = reads++ == 0 ? nowNanos : readingSinceNanos;
  }

  void readEnded(long nowNanos) {
    if (--reads == 0) {
      used(nowNanos - readingSinceNanos, nowNanos);
    }
  }

  boolean isBusy(long nowNanos) {
    return busyShare == 0 || reads > 0 || usedUntilNanos - nowNanos > BUSY_NANOS;
  }

  private void used(long nanos, long nowNanos) {
    double aheadNanos = Math.max(usedUntilNanos - nowNanos, -nanos) + nanos / busyShare;
    usedUntilNanos = nowNanos + (long) Math.min(aheadNanos, AHEAD_NANOS_MAX);
  }
}
