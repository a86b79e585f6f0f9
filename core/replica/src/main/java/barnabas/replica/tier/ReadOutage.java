package barnabas.replica.tier;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The failed reads of remote storage since a reader's last successful one.
///
/// @param attemptNanosMax how long the slowest of them took to fail
record ReadOutage(String cause, long firstNanos, long lastNanos, long attemptNanosMax) {
  /// A store refuses single requests now and then.
  private static final long LASTING_NANOS = 3_000_000_000L;

  /// After this time without another attempt, the consumer has given up.
  private static final long FORGOTTEN_NANOS = 120_000_000_000L;

  /// The outage after one more failure.
  ///
  /// @param startNanos the start of the failed attempt, which may have waited for minutes
  static ReadOutage after(
      @Nullable ReadOutage before, IOException failure, long startNanos, long nowNanos) {
    String cause = String.valueOf(failure.getMessage());
    long attemptNanos = nowNanos - startNanos;
    return before == null || startNanos - before.lastNanos >= FORGOTTEN_NANOS
        ? new ReadOutage(cause, nowNanos, nowNanos, attemptNanos)
        : new ReadOutage(
            cause, before.firstNanos, nowNanos, Math.max(attemptNanos, before.attemptNanosMax));
  }

  boolean isLasting(long nowNanos) {
    return lastNanos - firstNanos >= LASTING_NANOS && !isForgotten(nowNanos);
  }

  /// False while a further attempt may still be waiting for its timeout.
  boolean isForgotten(long nowNanos) {
    return nowNanos - lastNanos >= FORGOTTEN_NANOS + attemptNanosMax;
  }
}
