package barnabas.log.cache;

import barnabas.world.Loop;

/// Measures how fast all loops flush to one log directory, to decide whether the page cache would
/// keep their flushes for long. Owned by the directory's loop; each cache uses a [Reporter].
public final class FlushRate {
  private static final long WINDOW_NANOS = 2_000_000_000L;
  private static final long REPORT_NANOS = 100_000_000L;

  private final Loop loop;
  private final long slowBytesPerSecond;

  /// The bytes flushed since `windowNanos`, and the rate in the window before that.
  private long windowBytes;

  private long windowNanos;
  private double bytesPerSecond;

  public FlushRate(Loop loop, CacheSettings settings) {
    this.loop = loop;
    this.slowBytesPerSecond = settings.pageCacheBytesPerSecond();
    this.windowNanos = loop.nanos();
  }

  /// Callable on any loop.
  Reporter reporter(Loop owner) {
    return new Reporter(owner);
  }

  /// @return whether the rate is below [CacheSettings#pageCacheBytesPerSecond]
  private boolean count(long bytes) {
    windowBytes += bytes;
    long nanos = loop.nanos() - windowNanos;
    if (nanos >= WINDOW_NANOS) {
      bytesPerSecond = windowBytes * 1e9 / nanos;
      windowBytes = 0;
      windowNanos += nanos;
    }
    return bytesPerSecond < slowBytesPerSecond;
  }

  /// Reports one loop's flushes, and keeps the last response. Owned by that loop.
  final class Reporter {
    private final Loop owner;
    private long unreportedBytes;
    private long reportedNanos;
    private boolean slow = slowBytesPerSecond > 0;

    private Reporter(Loop owner) {
      this.owner = owner;
      this.reportedNanos = owner.nanos();
    }

    void add(int flushedBytes) {
      unreportedBytes += flushedBytes;
      if (slowBytesPerSecond > 0 && owner.nanos() - reportedNanos >= REPORT_NANOS) {
        long bytes = unreportedBytes;
        unreportedBytes = 0;
        reportedNanos = owner.nanos();
        loop.post(
            () -> {
              boolean response = count(bytes);
              owner.post(() -> slow = response);
            });
      }
    }

    boolean isSlow() {
      return slow;
    }
  }
}
