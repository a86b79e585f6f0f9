package barnabas.broker.activity;

/// A counter's value and its rates per second, as of one sample. Immutable.
///
/// @param latest the rate since the previous sample
/// @param current the rate over the last few seconds, for display
/// @param sustained the exponential moving average over about a minute
/// @param idleMs how long the counter has not changed, up to [#IDLE_MS]
record Rate(long total, float latest, float current, float sustained, int idleMs) {
  static final double SUSTAINED_MS = 60_000;

  private static final double CURRENT_MS = 6_000;

  /// After this time without a change, the current rate is 0.
  private static final int IDLE_MS = 10_000;

  /// A shorter interval is too noisy to be a first rate.
  private static final long RELIABLE_MS = 1_000;

  static final Rate ZERO = new Rate(0, 0, 0, 0, IDLE_MS);

  /// @param newTotal a lower one than before belongs to a counter that has started again
  Rate next(long newTotal, long elapsedMs) {
    if (newTotal == 0) {
      return ZERO;
    }
    long added = newTotal < total ? newTotal : newTotal - total;
    double rate = added * 1_000.0 / elapsedMs;
    int idle = added > 0 ? 0 : (int) Math.min(IDLE_MS, idleMs + elapsedMs);
    boolean first = current == 0 && elapsedMs >= RELIABLE_MS;
    double part = first ? 1 : Math.min(1, elapsedMs / CURRENT_MS);
    return new Rate(
        newTotal,
        (float) rate,
        idle == IDLE_MS ? 0 : (float) (current + (rate - current) * part),
        (float) (rate + (sustained - rate) * decay(elapsedMs)),
        idle);
  }

  /// The weight that remains of what was counted this long ago.
  static double decay(long elapsedMs) {
    return StrictMath.exp(-elapsedMs / SUSTAINED_MS);
  }
}
