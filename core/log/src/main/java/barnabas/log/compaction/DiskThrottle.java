package barnabas.log.compaction;

import barnabas.world.Loop;

/// Throttles background I/O by pausing between chunks. Each pause is a quarter of the time that the
/// previous chunk took, or longer if the byte rate limit requires it. Owned by its loop.
public final class DiskThrottle {

  private static final long NANOS_PER_SECOND = 1_000_000_000;
  private static final int WORK_PER_PAUSE = 4;
  private static final long NANOS_PER_MS = 1_000_000;

  /// A longer pause is taken in several, so that an end is noticed in between.
  private static final long PAUSE_MS_MAX = 1_000;

  private final Loop loop;
  private final double bytesPerSecond;
  private long nextNanos;
  private long beganNanos;

  public DiskThrottle(Loop loop, double bytesPerSecond) {
    this.loop = loop;
    this.bytesPerSecond = bytesPerSecond;
    this.nextNanos = loop.nanos();
    this.beganNanos = nextNanos;
  }

  /// Records the start of a chunk.
  public void begins() {
    beganNanos = loop.nanos();
  }

  /// Records the end of a chunk, and the bytes that it transferred.
  public void moved(long bytes) {
    long tookNanos = loop.nanos() - beganNanos;
    long byTime =
        Math.max(nextNanos, beganNanos - NANOS_PER_MS) + tookNanos + tookNanos / WORK_PER_PAUSE;
    movedWithoutPause(bytes);
    nextNanos = Math.max(nextNanos, byTime);
  }

  /// Like [#moved], for a chunk that only the byte rate limits.
  void movedWithoutPause(long bytes) {
    nextNanos =
        Math.max(nextNanos, loop.nanos() - NANOS_PER_SECOND)
            + (long) (bytes / bytesPerSecond * NANOS_PER_SECOND);
  }

  /// How long to pause now, possibly 0; call again afterwards. A remainder below a millisecond is
  /// carried over.
  public long pauseMs() {
    long left = nextNanos - loop.nanos();
    return Math.clamp(left / NANOS_PER_MS, 0, PAUSE_MS_MAX);
  }
}
