package barnabas.host.jmx;

import barnabas.broker.counters.LatencyHistogram;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.AttributeNotFoundException;
import javax.management.DynamicMBean;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;
import javax.management.ReflectionException;
import org.jspecify.annotations.Nullable;

/// A read-only MBean with the attributes of Kafka's gauges, meters or histograms. Updated by the
/// JMX thread, and read by any.
final class Bean implements DynamicMBean {
  private static final Map<String, Integer> RATE_SECONDS =
      Map.of("OneMinuteRate", 60, "FiveMinuteRate", 300, "FifteenMinuteRate", 900);
  private static final List<String> PERCENTILES = List.of("50", "75", "95", "98", "99", "999");

  /// The time in which a request's weight in the percentiles falls to 1/e.
  private static final double DECAY_SECONDS = 60;

  private volatile Map<String, Object> attributes = Map.of();
  private volatile boolean stale;
  private @Nullable Sample last;
  private double ageSeconds;
  private double[] weights = {};

  /// The values of a bean in one collection.
  sealed interface Sample {}

  /// Attributes that are served as they are.
  record Values(Map<String, Object> byName) implements Sample {}

  /// @param bySource counters that may vanish or restart, as those of a deleted topic do
  record Counts(String eventType, Map<String, Long> bySource, TimeUnit rateUnit) implements Sample {
    Counts(String eventType, Map<String, Long> bySource) {
      this(eventType, bySource, TimeUnit.SECONDS);
    }
  }

  record Durations(LatencyHistogram.Reading reading) implements Sample {}

  /// @param seconds since the previous collection
  void update(Sample sample, double seconds) {
    ageSeconds += seconds;
    attributes =
        switch (sample) {
          case Values values -> values.byName();
          case Counts counts -> meter(counts, seconds);
          case Durations durations -> histogram(durations.reading(), seconds);
        };
    last = sample;
    stale = false;
  }

  /// Hides the attributes until the next update.
  void expire() {
    stale = true;
  }

  private Map<String, Object> meter(Counts counts, double seconds) {
    Map<String, Long> before = last instanceof Counts known ? known.bySource() : Map.of();
    long added = 0;
    for (var source : counts.bySource().entrySet()) {
      added += Math.max(0, source.getValue() - before.getOrDefault(source.getKey(), 0L));
    }
    long count = (Long) attributes.getOrDefault("Count", 0L) + added;
    long unitsPerSecond = counts.rateUnit().convert(Duration.ofSeconds(1));
    double rate = added / seconds / unitsPerSecond;
    Map<String, Object> next =
        new HashMap<>(
            Map.of(
                "Count",
                count,
                "MeanRate",
                count / ageSeconds / unitsPerSecond,
                "EventType",
                counts.eventType(),
                "RateUnit",
                counts.rateUnit()));
    RATE_SECONDS.forEach(
        (name, window) -> {
          double average = (Double) attributes.getOrDefault(name, rate);
          next.put(name, rate + (average - rate) * Math.exp(-seconds / window));
        });
    return Map.copyOf(next);
  }

  private Map<String, Object> histogram(LatencyHistogram.Reading now, double seconds) {
    var before = last instanceof Durations known ? known.reading() : LatencyHistogram.Reading.NONE;
    if (last == null) {
      weights = new double[now.buckets()];
    }
    for (int i = 0; i < weights.length; i++) {
      weights[i] =
          weights[i] * Math.exp(-seconds / DECAY_SECONDS)
              + (double) (now.inBucket(i) - before.inBucket(i));
    }
    if (last != null && now.count() == before.count()) {
      return attributes;
    }
    Map<String, Object> next = new HashMap<>();
    next.put("Count", now.count());
    next.put("Mean", 1_000 * now.sumSeconds() / Math.max(1, now.count()));
    for (String digits : PERCENTILES) {
      next.put(
          digits + "thPercentile", 1_000 * quantileSeconds(now, Double.parseDouble("0." + digits)));
    }
    return Map.copyOf(next);
  }

  /// Interpolates within a bucket, as Prometheus' `histogram_quantile` does.
  private double quantileSeconds(LatencyHistogram.Reading bounds, double quantile) {
    double rank = quantile * DoubleStream.of(weights).sum();
    double lower = 0;
    for (int i = 0; rank > 0 && i < weights.length - 1; i++) {
      if (rank <= weights[i]) {
        return lower + (bounds.boundSeconds(i) - lower) * rank / weights[i];
      }
      rank -= weights[i];
      lower = bounds.boundSeconds(i);
    }
    return lower;
  }

  @Override
  public Object getAttribute(String name) throws AttributeNotFoundException {
    Object value = attributes.get(name);
    if (value == null || stale) {
      throw new AttributeNotFoundException(name);
    }
    return value;
  }

  @Override
  public AttributeList getAttributes(String[] names) {
    Map<String, Object> now = stale ? Map.of() : attributes;
    return new AttributeList(
        Stream.of(names)
            .filter(now::containsKey)
            .map(name -> new Attribute(name, now.get(name)))
            .toList());
  }

  @Override
  public MBeanInfo getMBeanInfo() {
    var infos =
        attributes.entrySet().stream()
            .map(
                each ->
                    new MBeanAttributeInfo(
                        each.getKey(),
                        each.getValue().getClass().getName(),
                        each.getKey(),
                        true,
                        false,
                        false))
            .toArray(MBeanAttributeInfo[]::new);
    return new MBeanInfo(Bean.class.getName(), "A broker metric", infos, null, null, null);
  }

  @Override
  public void setAttribute(Attribute attribute) throws AttributeNotFoundException {
    throw new AttributeNotFoundException(attribute.getName() + " is read-only");
  }

  @Override
  public AttributeList setAttributes(AttributeList ignored) {
    return new AttributeList();
  }

  @Override
  public Object invoke(String name, Object[] arguments, String[] signature)
      throws ReflectionException {
    throw new ReflectionException(new NoSuchMethodException(name));
  }
}
