package barnabas.log.journal;

/// Tells whether the journal is *busy*: the device transfers its groups, or reads them for
/// consumers, for so much of the time that sorting would slow the clients down. Owned by the
/// journal's loop.
///
/// Sorting from a backlog reads and writes each byte, so it keeps up only while the journal takes
/// less than a third of the bandwidth. A wrong answer costs only time.
final class JournalLoad {
  private static final long PERIOD_NANOS = 100_000_000;

  /// Producers pause for moments, as for a garbage collection.
  private static final long BUSY_NANOS = 1_000_000_000;

  private final double busyShare;
  private long periodNanos;
  private long lastEndNanos;
  private int reads;
  private long readingSinceNanos;
  private long transferNanos;
  private long busyUntilNanos;

  JournalLoad(double busyShare, long nowNanos) {
    this.busyShare = busyShare;
    this.periodNanos = nowNanos;
    this.lastEndNanos = nowNanos;
    this.busyUntilNanos = nowNanos;
  }

  /// Notes a write that has just ended.
  ///
  /// @param nanos its duration less the device's latency
  void transferred(long nanos, long nowNanos) {
    if (nowNanos - periodNanos >= PERIOD_NANOS) {
      periodNanos = nowNanos;
      transferNanos = 0;
    }
    // Writes overlap, and one stall says little.
    transferNanos += Math.clamp(nanos, 0, Math.min(nowNanos - lastEndNanos, PERIOD_NANOS / 8));
    lastEndNanos = nowNanos;
    if (transferNanos >= PERIOD_NANOS * busyShare) {
      busyUntilNanos = nowNanos + BUSY_NANOS;
    }
  }

  /// Notes that a client's read of unsorted batches begins.
  void readBegins(long nowNanos) {
    readingSinceNanos = reads++ == 0 ? nowNanos : readingSinceNanos;
  }

  /// Reads may last for many periods, so the journal stays busy for a multiple of their time.
  void readEnded(long nowNanos) {
    if (--reads == 0) {
      double aheadNanos =
          Math.max(0, busyUntilNanos - nowNanos)
              + (nowNanos - readingSinceNanos) * Math.max(0, 1 / busyShare - 1);
      busyUntilNanos = nowNanos + (long) Math.min(aheadNanos, BUSY_NANOS);
    }
  }

  boolean isBusy(long nowNanos) {
    return busyShare == 0 || reads > 0 || nowNanos - busyUntilNanos < 0;
  }
}
