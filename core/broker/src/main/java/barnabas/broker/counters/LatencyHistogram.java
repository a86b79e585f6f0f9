package barnabas.broker.counters;

import static barnabas.wire.LatencyBuckets.FIRST_POWER;

/// A latency histogram. Owned by the loop that records into it.
///
/// The buckets' bounds are powers of two, so that finding one takes an instruction or two.
public final class LatencyHistogram {

  /// The last bound is 2^35 ns, some 34 s; a longer duration counts only in the sum.
  private static final int BUCKETS = 23;

  private final long[] counts = new long[BUCKETS + 1];
  private long sumNanos;

  /// Adds one that took so long.
  public void add(long nanos) {
    long positive = Math.max(nanos, 0);
    counts[bucketOf(positive)]++;
    sumNanos += positive;
  }

  private static int bucketOf(long nanos) {
    int power = Long.SIZE - Long.numberOfLeadingZeros(Math.max(nanos - 1, 0));
    return Math.clamp(power - FIRST_POWER, 0, BUCKETS);
  }

  /// Returns a snapshot.
  public Reading read() {
    return new Reading(counts.clone(), sumNanos);
  }

  /// A snapshot of the histogram. Immutable.
  public static final class Reading {
    /// None.
    public static final Reading NONE = new Reading(new long[BUCKETS + 1], 0);

    private final long[] counts;
    private final long sumNanos;

    /// Wraps counts that another component recorded in power-of-two buckets.
    ///
    /// @param byPower how many durations took from 2^i to less than 2^(i+1) ns, for each i
    public static Reading ofPowers(long[] byPower, long sumNanos) {
      long[] counts = new long[BUCKETS + 1];
      for (int power = 0; power < byPower.length; power++) {
        counts[Math.clamp(power + 1 - FIRST_POWER, 0, BUCKETS)] += byPower[power];
      }
      return new Reading(counts, sumNanos);
    }

    private Reading(long[] counts, long sumNanos) {
      this.counts = counts;
      this.sumNanos = sumNanos;
    }

    /// The number of buckets; the last one has no upper bound.
    public int buckets() {
      return counts.length;
    }

    /// A bucket's upper bound; infinite for the last one.
    public double boundSeconds(int bucket) {
      return bucket == BUCKETS
          ? Double.POSITIVE_INFINITY
          : (1L << (FIRST_POWER + bucket)) / 1_000_000_000.0;
    }

    /// The number of durations in one bucket, not cumulative.
    public long inBucket(int bucket) {
      return counts[bucket];
    }

    /// All of them.
    public long count() {
      long count = 0;
      for (long inBucket : counts) {
        count += inBucket;
      }
      return count;
    }

    /// The sum of all durations.
    public double sumSeconds() {
      return sumNanos / 1_000_000_000.0;
    }

    /// These and others.
    public Reading plus(Reading other) {
      long[] sums = counts.clone();
      for (int bucket = 0; bucket < sums.length; bucket++) {
        sums[bucket] += other.counts[bucket];
      }
      return new Reading(sums, sumNanos + other.sumNanos);
    }
  }
}
