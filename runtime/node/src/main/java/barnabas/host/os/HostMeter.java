package barnabas.host.os;

import barnabas.broker.counters.LatencyHistogram;
import barnabas.world.Meter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The in-memory [Meter], shared by all threads. Durations are counted in power-of-two buckets.
public final class HostMeter implements Meter {

  private final Map<String, Sum> counters = new ConcurrentSkipListMap<>();
  private final Map<String, Histogram> timings = new ConcurrentSkipListMap<>();

  private final Map<String, Supplier<List<CounterReading>>> gauges = new ConcurrentSkipListMap<>();

  @Override
  public Counter counter(String name, String... labels) {
    return counters.computeIfAbsent(
        key(name, labels), _ -> new Sum(name, List.of(labels), new LongAdder()));
  }

  @Override
  public Timing timing(String name, String... labels) {
    return timings.computeIfAbsent(key(name, labels), _ -> new Histogram(name, List.of(labels)));
  }

  /// Registers a value that is polled at each reading, on any thread.
  @Override
  public void gauge(String name, LongSupplier value, String... labels) {
    gauges(
        key(name, labels),
        () -> List.of(new CounterReading(name, List.of(labels), value.getAsLong())));
  }

  /// Registers a set of gauges whose members may change.
  public void gauges(String source, Supplier<List<CounterReading>> values) {
    gauges.put(source, values);
  }

  /// All counters, sorted by name, and then the gauges.
  public List<CounterReading> counters() {
    List<CounterReading> readings = new ArrayList<>();
    counters.forEach(
        (key, sum) -> readings.add(new CounterReading(sum.name, sum.labels, sum.value.sum())));
    gauges.values().forEach(gauge -> readings.addAll(gauge.get()));
    return readings;
  }

  /// All distributions of durations, sorted by name.
  public List<TimingReading> timings() {
    List<TimingReading> readings = new ArrayList<>();
    timings.forEach(
        (key, timing) ->
            readings.add(new TimingReading(timing.name, timing.labels, timing.read())));
    return readings;
  }

  /// A snapshot of a counter.
  ///
  /// @param labels pairs of name and value
  public record CounterReading(String name, List<String> labels, long value) {}

  /// A snapshot of a distribution of durations.
  ///
  /// @param labels pairs of name and value
  public record TimingReading(
      String name, List<String> labels, LatencyHistogram.Reading durations) {}

  private static String key(String name, String[] labels) {
    return name + List.of(labels);
  }

  private record Sum(String name, List<String> labels, LongAdder value) implements Counter {
    @Override
    public void add(long amount) {
      value.add(amount);
    }
  }

  private static final class Histogram implements Timing {
    private final String name;
    private final List<String> labels;
    private final AtomicLongArray byPower = new AtomicLongArray(Long.SIZE);
    private final LongAdder sumNanos = new LongAdder();

    Histogram(String name, List<String> labels) {
      this.name = name;
      this.labels = labels;
    }

    @Override
    public void record(long nanos) {
      long positive = Math.max(nanos, 1);
      sumNanos.add(positive);
      byPower.incrementAndGet(63 - Long.numberOfLeadingZeros(positive));
    }

    LatencyHistogram.Reading read() {
      long[] counts = new long[byPower.length()];
      for (int power = 0; power < counts.length; power++) {
        counts[power] = byPower.get(power);
      }
      return LatencyHistogram.Reading.ofPowers(counts, sumNanos.sum());
    }
  }
}
