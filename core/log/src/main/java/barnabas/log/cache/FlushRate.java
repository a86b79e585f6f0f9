package barnabas.log.cache;

/// Measures how fast all loops flush to one log directory, to decide whether the page cache would
/// keep their flushes for long. Thread-safe; it is used about once per flush.
public final class FlushRate {
  private static final long WINDOW_NANOS = 2_000_000_000L;

  private final long slowBytesPerSecond;

  /// The bytes flushed since `windowNanos`, and the rate in the window before that.
  private long windowBytes;

  private long windowNanos;
  private double bytesPerSecond;

  public FlushRate(CacheSettings settings, long nowNanos) {
    this.slowBytesPerSecond = settings.pageCacheBytesPerSecond();
    this.windowNanos = nowNanos;
  }

  synchronized void add(int bytes, long nowNanos) {
    endWindowIfDue(nowNanos);
    windowBytes += bytes;
  }

  /// Whether the rate is below [CacheSettings#pageCacheBytesPerSecond].
  synchronized boolean isSlow(long nowNanos) {
    endWindowIfDue(nowNanos);
    return bytesPerSecond < slowBytesPerSecond;
  }

  private void endWindowIfDue(long nowNanos) {
    long nanos = nowNanos - windowNanos;
    if (nanos >= WINDOW_NANOS) {
      bytesPerSecond = windowBytes * 1e9 / nanos;
      windowBytes = 0;
      windowNanos = nowNanos;
    }
  }
}
