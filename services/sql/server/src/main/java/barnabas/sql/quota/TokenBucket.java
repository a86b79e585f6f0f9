package barnabas.sql.quota;

import barnabas.world.LeakyBucket;
import java.util.concurrent.atomic.LongAdder;

/// One user's usage of one quota. Work is charged after it is done, so the balance can be a debt.
/// Thread-safe.
final class TokenBucket {
  private final int burstSeconds;
  private final LongAdder charged = new LongAdder();

  private LeakyBucket used;

  /// The latest time that a thread has given. Threads read the clock before they get the lock.
  private long settledNanos;

  TokenBucket(int burstSeconds, long nowNanos) {
    this.burstSeconds = burstSeconds;
    used = new LeakyBucket(nowNanos);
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
    settledNanos += Math.max(0, nowNanos - settledNanos);
    if (Double.isInfinite(rate)) {
      used = new LeakyBucket(settledNanos);
      return 0;
    }
    used.add(settledNanos, rate, Double.POSITIVE_INFINITY, more);
    return (long) (Math.max(0, used.waitMs(settledNanos, rate, burstSeconds, 0)) * 1e6);
  }

  /// Whether a new bucket would behave the same.
  synchronized boolean isUnused(double rate, long nowNanos) {
    return delayNanos(rate, nowNanos) == 0 && used.isEmpty(settledNanos);
  }
}
