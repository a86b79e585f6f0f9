package barnabas.bench.load;

import java.util.Arrays;

/// Collects latency samples and computes percentiles. Owned by the thread that adds to it.
public final class Latencies {
  private long[] nanos = new long[1 << 10];
  private int count;

  public void add(long took) {
    if (count == nanos.length) {
      nanos = Arrays.copyOf(nanos, count * 2);
    }
    nanos[count++] = took;
  }

  public void addAll(Latencies others) {
    for (int i = 0; i < others.count; i++) {
      add(others.nanos[i]);
    }
  }

  public void clear() {
    count = 0;
  }

  public int count() {
    return count;
  }

  /// Microseconds that this share of them took at most.
  ///
  /// @param share from 0 to 1: 0.99 for the 99th percentile
  public double micros(double share) {
    if (count == 0) {
      return Double.NaN;
    }
    Arrays.sort(nanos, 0, count);
    return nanos[Math.min(count - 1, (int) (count * share))] / 1e3;
  }
}
