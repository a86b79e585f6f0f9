package barnabas.sim;

import java.util.stream.LongStream;

/// The seeds of a long run: from all over their range, so that each run plays others.
public final class Seeds {
  /// Seeds from this one on draw stories with transactions.
  public static final long TRANSACTIONAL = 1_000_000_000;

  /// Seeds that are drawn are smaller.
  static final long BOUND = 2 * TRANSACTIONAL;

  /// The golden section of the range: what comes one after the other lies far apart, and none comes
  /// twice, since it has no divisor in common with the range.
  private static final long STEP = 1_236_067_977;

  private Seeds() {}

  /// So many seeds, the first of them given.
  static LongStream spread(long first, int count) {
    return LongStream.range(0, count).map(index -> Math.floorMod(first + index * STEP, BOUND));
  }

  /// The same, all with transactions.
  static LongStream transactional(long first, int count) {
    return spread(first, count).map(seed -> TRANSACTIONAL + seed % TRANSACTIONAL);
  }
}
