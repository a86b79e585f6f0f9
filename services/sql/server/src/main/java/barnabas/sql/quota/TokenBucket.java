package barnabas.sql.quota;

import java.util.concurrent.atomic.LongAdder;

/// One user's usage of one quota. Work is charged after it is done, so the balance can be a debt.
/// Thread-safe.
final class TokenBucket {
  private final int burstSeconds;
  private final LongAdder charged = new LongAdder();

  /// The tokens that were consumed and have not been refilled yet.
  private double used;

  private long settledNanos;

  TokenBucket(int burstSeconds, long nowNanos) {
    this.burstSeconds = burstSeconds;
    settledNanos = nowNanos;
  }

  /// Cheap enough for each record. It counts from the next [#delayNanos].
  void charge(long units) {
    charged.add(units);
  }

  /// The throttle time: the delay until usage is within the quota again.
  ///
  /// @param rate units per second; infinite without a quota
  synchronized long delayNanos(double rate, long nowNanos) {
    long more = charged.sumThenReset();
    double seconds = Math.max(0, nowNanos - settledNanos) / 1e9;
    settledNanos += Math.max(0, nowNanos - settledNanos);
    if (Double.isInfinite(rate)) {
      used = 0;
      return 0;
    }
    used = Math.max(0, used - seconds * rate) + more;
    return (long) (Math.max(0, used / rate - burstSeconds) * 1e9);
  }

  /// Whether a new bucket would behave the same.
  synchronized boolean isUnused(double rate, long nowNanos) {
    return delayNanos(rate, nowNanos) == 0 && used == 0;
  }
}
