package barnabas.wire;

/// The buckets in which DescribeActivity reports latencies.
public final class LatencyBuckets {

  /// The first bucket ends at 2^13 ns, some 8 µs; each further one ends at twice the time.
  public static final int FIRST_POWER = 13;

  private LatencyBuckets() {}
}
