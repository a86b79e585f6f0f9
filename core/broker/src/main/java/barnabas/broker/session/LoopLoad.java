package barnabas.broker.session;

import barnabas.world.Loop;

/// Measures how busy a loop is, and decides which connections it takes and gives up. Owned by that
/// loop.
///
/// A connection costs least on the loop of its partitions. But once that loop is saturated, it is
/// better that idle loops read, decrypt and decode the requests.
public final class LoopLoad {
  private static final long PERIOD_NANOS = 100_000_000;

  /// Below this load, a loop takes every connection that uses its partitions.
  private static final int BUSY_PERCENT = 75;

  /// Above this load, a loop sends connections back to where they were accepted.
  private static final int SATURATED_PERCENT = 90;

  /// Below this load, a loop takes a connection back.
  private static final int IDLE_PERCENT = 50;

  /// The assumed load of a connection until it is measured. It also bounds the rate of moves.
  private static final int CONNECTION_PERCENT = 5;

  private final Loop loop;
  private long periodBeganNanos;
  private long busyBeforeNanos;
  private int percent;
  private int admitted;
  private boolean gaveUp;
  private long requests;

  public LoopLoad(Loop loop) {
    this.loop = loop;
    this.periodBeganNanos = loop.nanos();
  }

  /// Counts a request of one of this loop's connections.
  void requestBegins() {
    requests++;
  }

  /// The requests so far.
  long requests() {
    return requests;
  }

  /// The share of the last period in which the loop was busy, 0 to 100.
  int percent() {
    long nowNanos = loop.nanos();
    if (nowNanos - periodBeganNanos >= PERIOD_NANOS) {
      long busyNanos = loop.busyNanos();
      percent =
          Math.clamp((busyNanos - busyBeforeNanos) / ((nowNanos - periodBeganNanos) / 100), 0, 100);
      periodBeganNanos = nowNanos;
      busyBeforeNanos = busyNanos;
      admitted = 0;
      gaveUp = false;
    }
    return percent;
  }

  /// Whether a connection may come to its partitions. If all loops are equally busy it may, since
  /// the move saves work.
  ///
  /// @param sourcePercent the load of the loop that it is on
  boolean admits(int sourcePercent) {
    return admitsBelow(Math.max(BUSY_PERCENT, sourcePercent + CONNECTION_PERCENT));
  }

  /// Whether a connection may come back from a saturated loop.
  boolean takesBack() {
    return admitsBelow(IDLE_PERCENT);
  }

  /// Whether a connection should go back. True once in a period at most.
  boolean givesUp() {
    if (percent() <= SATURATED_PERCENT || gaveUp) {
      return false;
    }
    gaveUp = true;
    return true;
  }

  private boolean admitsBelow(int limitPercent) {
    if (percent() + admitted * CONNECTION_PERCENT >= limitPercent) {
      return false;
    }
    admitted++;
    return true;
  }
}
