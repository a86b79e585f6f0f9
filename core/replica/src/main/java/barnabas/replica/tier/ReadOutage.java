package barnabas.replica.tier;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The failed reads of remote storage since a reader's last successful one.
record ReadOutage(String cause, long firstNanos, long lastNanos) {
  /// A store refuses single requests now and then.
  private static final long LASTING_NANOS = 3_000_000_000L;

  /// Longer than a request's usual time limit. The consumer has then given up.
  private static final long FORGOTTEN_NANOS = 120_000_000_000L;

  /// The outage after one more failure.
  ///
  /// @param startNanos the start of the failed attempt, which may have waited for minutes
  static ReadOutage after(
      @Nullable ReadOutage before, IOException failure, long startNanos, long nowNanos) {
    long firstNanos =
        before == null || before.isForgotten(startNanos) ? nowNanos : before.firstNanos;
    return new ReadOutage(String.valueOf(failure.getMessage()), firstNanos, nowNanos);
  }

  boolean isLasting(long nowNanos) {
    return lastNanos - firstNanos >= LASTING_NANOS && !isForgotten(nowNanos);
  }

  private boolean isForgotten(long nowNanos) {
    return nowNanos - lastNanos >= FORGOTTEN_NANOS;
  }
}
