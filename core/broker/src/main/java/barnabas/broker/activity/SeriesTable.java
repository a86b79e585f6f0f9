package barnabas.broker.activity;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The time series of a bounded number of topics or groups. Immutable.
///
/// If there are too many, it keeps those that users have asked for, and then those with the highest
/// values.
record SeriesTable<K>(Map<K, Series> series) {
  /// A series takes at most some 8 KB.
  static final int SERIES_MAX = 256;

  /// The advantage of an existing series, so that similar ones don't replace each other.
  private static final int EXISTING_FACTOR = 2;

  static <K> SeriesTable<K> empty() {
    return new SeriesTable<>(Map.of());
  }

  boolean isFull() {
    return series.size() >= SERIES_MAX;
  }

  /// Adds an interval to each series. A series whose key has no values is dropped.
  ///
  /// @param start the series that precedes a new key's first interval
  SeriesTable<K> with(long untilMs, Map<K, float[]> values, Predicate<K> requested, Series start) {
    Map<K, Series> next = new LinkedHashMap<>();
    for (K key : chosen(values, requested)) {
      Series known = series.get(key);
      float[] latest = values.get(key);
      if (latest != null) {
        next.put(key, (known == null ? start : known).with(untilMs, latest));
      }
    }
    return new SeriesTable<>(Collections.unmodifiableMap(next));
  }

  private List<K> chosen(Map<K, float[]> values, Predicate<K> requested) {
    if (values.size() <= SERIES_MAX) {
      return List.copyOf(values.keySet());
    }
    return values.entrySet().stream()
        .map(
            each ->
                Map.entry(
                    each.getKey(),
                    requested.test(each.getKey())
                        ? Double.MAX_VALUE
                        : priority(each.getKey(), each.getValue())))
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .limit(SERIES_MAX)
        .map(Map.Entry::getKey)
        .toList();
  }

  /// The first two values count: bytes in and out, or the lag in records and seconds.
  private double priority(K key, float[] latest) {
    Series known = series.get(key);
    double now = (double) latest[0] + latest[1];
    if (known == null) {
      return now;
    }
    double[] day = known.recentAverages(Series.DAY_MS);
    return EXISTING_FACTOR * Math.max(now, day[0] + day[1]) + Double.MIN_NORMAL;
  }
}
