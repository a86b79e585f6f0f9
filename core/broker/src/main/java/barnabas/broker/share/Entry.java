package barnabas.broker.share;

import barnabas.world.Invariant;

/// Packs what is known about an unfinished record into a `long`, which is never 0.
final class Entry {
  /// No entry: the record is finished.
  static final long NONE = 0;

  static final int DELIVERIES_MAX = 127;

  private static final RecordState[] STATES = RecordState.values();
  private static final int STATE_MASK = 7;
  private static final int FAILURE_SHIFT = 3;
  private static final int FAILURE_MASK = 3;
  private static final int DELIVERIES_SHIFT = 5;
  private static final int TIME_SHIFT = 12;

  private Entry() {}

  /// @param timeMs when it is due or, if it is acquired, when its lock expires; 0 for neither
  static long of(RecordState state, int deliveries, Failure failure, long timeMs) {
    Invariant.check(
        deliveries >= 0 && deliveries <= DELIVERIES_MAX && timeMs >= 0, "an entry must fit", state);
    return timeMs << TIME_SHIFT
        | (long) deliveries << DELIVERIES_SHIFT
        | (long) failure.code() << FAILURE_SHIFT
        | (state.ordinal() + 1);
  }

  static long withState(long entry, RecordState state) {
    return (entry & ~STATE_MASK) | (state.ordinal() + 1);
  }

  static RecordState state(long entry) {
    return STATES[(int) (entry & STATE_MASK) - 1];
  }

  static boolean is(long entry, RecordState state) {
    return (entry & STATE_MASK) == state.ordinal() + 1;
  }

  static int deliveries(long entry) {
    return (int) (entry >>> DELIVERIES_SHIFT) & DELIVERIES_MAX;
  }

  static Failure failure(long entry) {
    return Failure.of((int) (entry >>> FAILURE_SHIFT) & FAILURE_MASK);
  }

  static long timeMs(long entry) {
    return entry >>> TIME_SHIFT;
  }
}
