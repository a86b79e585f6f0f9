package barnabas.log;

/// Tracks whether a log's readers lag behind the write cache. Owned by the log's loop.
final class RecentReads {
  private static final long RECENT_NANOS = 10_000_000_000L;

  private boolean hasLagged;
  private long laggedNanos;

  /// @param fromDisk whether the read needs more than the write cache
  void record(long nowNanos, boolean fromDisk) {
    if (fromDisk) {
      hasLagged = true;
      laggedNanos = nowNanos;
    }
  }

  boolean areLagging(long nowNanos) {
    return hasLagged && nowNanos - laggedNanos < RECENT_NANOS;
  }
}
