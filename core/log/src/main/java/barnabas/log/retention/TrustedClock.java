package barnabas.log.retention;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A wall clock that is safe for irreversible actions such as retention. After the system clock
/// jumps, it returns the earlier of the new time and the extrapolated old time, until the new time
/// has been stable for an hour. So nothing is deleted when the clock jumps a year ahead and back,
/// or is corrected after starting a year ahead. Owned by a loop.
public final class TrustedClock {

  private static final Logger LOG = LoggerFactory.getLogger(TrustedClock.class);
  private static final long JUMP_MS = 5 * 60_000;
  private static final long BELIEVED_AFTER_MS = 60 * 60_000;

  private long trustedMs;
  private long atNanos;
  private long jumpedAtNanos;
  private long jumpMs;

  public TrustedClock(long wallMs, long nanos) {
    this.trustedMs = wallMs;
    this.atNanos = nanos;
  }

  /// Returns the trusted time.
  public long wallMs(long wallMs, long nanos) {
    long expectedMs = expectedMs(nanos);
    long aheadMs = wallMs - expectedMs;
    if (Math.abs(aheadMs) <= JUMP_MS) {
      jumpMs = 0;
      return trust(wallMs, nanos);
    }
    if (Math.abs(aheadMs - jumpMs) > JUMP_MS) {
      LOG.warn("the wall clock jumped by {} ms; retention will not follow it yet", aheadMs);
      jumpMs = aheadMs;
      jumpedAtNanos = nanos;
      return Math.min(wallMs, expectedMs);
    }
    boolean believed = (nanos - jumpedAtNanos) / 1_000_000 >= BELIEVED_AFTER_MS;
    return believed ? trust(wallMs, nanos) : Math.min(wallMs, expectedMs);
  }

  /// The time for a record's timestamp. After a jump it is the later time, so that the record does
  /// not expire when the clock is corrected.
  public long timestampMs(long wallMs, long nanos) {
    wallMs(wallMs, nanos);
    return Math.max(wallMs, expectedMs(nanos));
  }

  private long expectedMs(long nanos) {
    return trustedMs + (nanos - atNanos) / 1_000_000;
  }

  private long trust(long wallMs, long nanos) {
    trustedMs = wallMs;
    atNanos = nanos;
    return wallMs;
  }
}
