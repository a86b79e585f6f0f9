package barnabas.world;

import java.util.function.LongSupplier;

/// Records counters and timings. Metric names have `_` between words and the unit last, such as
/// `loop_turn_seconds`; labels are pairs of name and value.
///
/// Use it for events that are rare or occur once per loop iteration. Per-request events are counted
/// in plain fields of their loop, and collected by a message. The `host` module lists all names
/// with their meanings.
public interface Meter {
  /// Discards all measurements.
  Meter NONE = new None();

  /// A count that only grows. The same name and labels give the same counter.
  Counter counter(String name, String... labels);

  /// A distribution of durations.
  Timing timing(String name, String... labels);

  /// A value that is read when it is needed, on any thread. Only a real node reads it.
  default void gauge(String name, LongSupplier value, String... labels) {}

  /// A count that only grows. Callable on any loop.
  interface Counter {
    /// Adds `amount`, 0 or more.
    void add(long amount);
  }

  /// A distribution of durations. Callable on any loop.
  interface Timing {
    /// Adds one duration.
    void record(long nanos);
  }

  /// The no-op implementation, for a process without metrics.
  record None() implements Meter {
    @Override
    public Counter counter(String name, String... labels) {
      return _ -> {};
    }

    @Override
    public Timing timing(String name, String... labels) {
      return _ -> {};
    }
  }
}
