package barnabas.sim.scenario;

import java.util.stream.LongStream;

/// The ranges of seeds, a billion each, by the kind of story that they draw.
public enum Seeds {
  /// Nodes that are on their own.
  PLAIN(0),
  /// One node with transactions.
  TRANSACTIONS(1_000_000_000L),
  /// A cluster, for a minute or two that are full of faults.
  CLUSTERS(2_000_000_000L),
  /// A cluster for some hours, idle for most of them.
  HOURS(3_000_000_000L),
  /// A cluster that grows, moves its replicas and is upgraded while faults come.
  OPERATIONS(4_000_000_000L),

  /// A cluster with logins and changing ACLs, which strangers try while faults come.
  SECURITY(5_000_000_000L);

  public static final long RANGE = 1_000_000_000;

  /// The golden section of two ranges: what comes one after the other lies far apart, and none
  /// comes twice, since it has no divisor in common with them.
  private static final long STEP = 1_236_067_977;

  private final long first;

  Seeds(long first) {
    this.first = first;
  }

  public long first() {
    return first;
  }

  public static Seeds of(long seed) {
    return values()[Math.clamp(seed / RANGE, 0, values().length - 1)];
  }

  /// So many seeds from all over this range, which follow from one number.
  public LongStream spread(long from, int count) {
    return alone(from, count).map(seed -> first + seed % RANGE);
  }

  /// The same over both ranges of nodes that are on their own.
  public static LongStream alone(long from, int count) {
    return LongStream.range(0, count).map(index -> Math.floorMod(from + index * STEP, 2 * RANGE));
  }
}
