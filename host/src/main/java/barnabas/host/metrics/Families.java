package barnabas.host.metrics;

import barnabas.broker.counters.LatencyHistogram;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Collects the samples of one scrape by metric family. Samples with the same labels are summed.
/// Owned by the thread that builds the page.
final class Families {
  private static final double[] BOUNDS = bounds();

  private final Map<Metric, Map<Labels, Double>> values = new EnumMap<>(Metric.class);
  private final Map<Metric, Map<Labels, LatencyHistogram.Reading>> durations =
      new EnumMap<>(Metric.class);

  /// Adds to a counter or a gauge.
  ///
  /// @param labels the values of its labels, in their order
  void add(Metric metric, double value, String... labels) {
    values
        .computeIfAbsent(metric, _ -> new LinkedHashMap<>())
        .merge(labels(metric, labels), value, Double::sum);
  }

  /// Adds an integer. Above 2^53 it loses precision, as do all values in Prometheus.
  void add(Metric metric, long value, String... labels) {
    add(metric, (double) value, labels);
  }

  /// Adds to a distribution.
  void add(Metric metric, LatencyHistogram.Reading reading, String... labels) {
    durations
        .computeIfAbsent(metric, _ -> new LinkedHashMap<>())
        .merge(labels(metric, labels), reading, LatencyHistogram.Reading::plus);
  }

  private static Labels labels(Metric metric, String... values) {
    return Labels.of(metric.labels(), List.of(values));
  }

  /// All families, as the Prometheus library's snapshots.
  List<MetricSnapshot> snapshots() {
    List<MetricSnapshot> snapshots = new ArrayList<>();
    for (Metric metric : Metric.values()) {
      switch (metric.kind()) {
        case COUNTER, METER_COUNTER -> snapshots.add(counter(metric));
        case GAUGE, METER_GAUGE -> snapshots.add(gauge(metric));
        case HISTOGRAM, METER_TIMING -> snapshots.add(histogram(metric));
        case INFO -> snapshots.add(info(metric));
      }
    }
    return snapshots;
  }

  private Map<Labels, Double> of(Metric metric) {
    return values.getOrDefault(metric, Map.of());
  }

  private MetricSnapshot counter(Metric metric) {
    var snapshot = CounterSnapshot.builder().name(metric.baseName()).help(metric.help());
    of(metric)
        .forEach(
            (labels, value) ->
                snapshot.dataPoint(
                    CounterDataPointSnapshot.builder().labels(labels).value(value).build()));
    return snapshot.build();
  }

  private MetricSnapshot gauge(Metric metric) {
    var snapshot = GaugeSnapshot.builder().name(metric.baseName()).help(metric.help());
    of(metric)
        .forEach(
            (labels, value) ->
                snapshot.dataPoint(
                    GaugeDataPointSnapshot.builder().labels(labels).value(value).build()));
    return snapshot.build();
  }

  private MetricSnapshot info(Metric metric) {
    var snapshot = InfoSnapshot.builder().name(metric.baseName()).help(metric.help());
    of(metric)
        .forEach(
            (labels, _) ->
                snapshot.dataPoint(InfoDataPointSnapshot.builder().labels(labels).build()));
    return snapshot.build();
  }

  private MetricSnapshot histogram(Metric metric) {
    var snapshot = HistogramSnapshot.builder().name(metric.baseName()).help(metric.help());
    durations
        .getOrDefault(metric, Map.of())
        .forEach((labels, reading) -> snapshot.dataPoint(point(labels, reading)));
    return snapshot.build();
  }

  private static HistogramDataPointSnapshot point(Labels labels, LatencyHistogram.Reading reading) {
    long[] counts = new long[reading.buckets()];
    for (int bucket = 0; bucket < counts.length; bucket++) {
      counts[bucket] = reading.inBucket(bucket);
    }
    return HistogramDataPointSnapshot.builder()
        .labels(labels)
        .classicHistogramBuckets(ClassicHistogramBuckets.of(BOUNDS, counts))
        .sum(reading.sumSeconds())
        .build();
  }

  private static double[] bounds() {
    double[] bounds = new double[LatencyHistogram.Reading.NONE.buckets()];
    for (int bucket = 0; bucket < bounds.length; bucket++) {
      bounds[bucket] = LatencyHistogram.Reading.NONE.boundSeconds(bucket);
    }
    return bounds;
  }
}
