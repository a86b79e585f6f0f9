package barnabas.log;

/// Tracks whether a log has readers, and whether they lag behind the write cache. Owned by the
/// log's loop.
final class RecentReads {
  private static final long RECENT_NANOS = 10_000_000_000L;

  private boolean wasRead;
  private boolean hasLagged;
  private long readNanos;
  private long laggedNanos;

  /// @param fromFile whether the read needs the segment's file
  void record(long nowNanos, boolean fromFile) {
    wasRead = true;
    readNanos = nowNanos;
    if (fromFile) {
      hasLagged = true;
      laggedNanos = nowNanos;
    }
  }

  boolean areRecent(long nowNanos) {
    return wasRead && nowNanos - readNanos < RECENT_NANOS;
  }

  boolean areLagging(long nowNanos) {
    return hasLagged && nowNanos - laggedNanos < RECENT_NANOS;
  }
}
