package barnabas.connect.worker;

import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.common.metrics.Metrics;
import org.jspecify.annotations.Nullable;

/// A snapshot of Connect's and Debezium's metrics for this worker's tasks.
final class TaskMeters {
  private static final Set<String> TOTALS =
      Set.of("source-record-write-total", "sink-record-send-total");
  private static final Set<String> RATES =
      Set.of("source-record-write-rate", "sink-record-send-rate");

  private static final Set<String> READ =
      Set.of("source-record-poll-total", "sink-record-read-total");
  private static final Set<String> ERRORS = Set.of("total-record-errors");

  private final Map<Task, Double> read = new HashMap<>();
  private final Map<Task, Double> errors = new HashMap<>();
  private final Map<Task, Double> totals = new HashMap<>();
  private final Map<Task, Double> rates = new HashMap<>();

  private record Task(@Nullable String connector, @Nullable String number) {}

  TaskMeters(Metrics metrics) {
    collect(metrics, TOTALS, totals);
    collect(metrics, RATES, rates);
    collect(metrics, READ, read);
    collect(metrics, ERRORS, errors);
  }

  SkippedRecords.Totals skipped(String connector, int task) {
    var key = new Task(connector, "" + task);
    return new SkippedRecords.Totals(
        read.getOrDefault(key, 0.0).longValue(), errors.getOrDefault(key, 0.0).longValue());
  }

  long records(String connector, int task) {
    return totals.getOrDefault(new Task(connector, "" + task), 0.0).longValue();
  }

  double rate(String connector, int task) {
    return rates.getOrDefault(new Task(connector, "" + task), 0.0);
  }

  /// Null unless these are the settings of a Debezium source that has read a change here.
  static @Nullable Long lagMs(Map<String, String> settings) {
    return ofDebezium(settings, "streaming", "MilliSecondsBehindSource") instanceof Long ms
            && ms >= 0
        ? ms
        : null;
  }

  /// Whether these are the settings of a Debezium source whose snapshot runs here. An incremental
  /// snapshot has the same metric, but continues after a restart.
  static boolean takesSnapshot(Map<String, String> settings) {
    return Boolean.TRUE.equals(ofDebezium(settings, "snapshot", "SnapshotRunning"))
        && !Boolean.TRUE.equals(ofDebezium(settings, "streaming", "Connected"));
  }

  private static @Nullable Object ofDebezium(
      Map<String, String> settings, String context, String attribute) {
    String prefix = settings.getOrDefault("topic.prefix", "");
    if (!prefix.matches("[\\w.-]+")) {
      return null;
    }
    MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
    try {
      var names =
          new ObjectName(
              "debezium.*:type=connector-metrics,context=%s,server=%s,*"
                  .formatted(context, prefix));
      ObjectName name = beans.queryNames(names, null).stream().findFirst().orElse(null);
      return name == null ? null : beans.getAttribute(name, attribute);
    } catch (JMException _) {
      // Its task has just ended.
      return null;
    }
  }

  private static void collect(Metrics metrics, Set<String> names, Map<Task, Double> values) {
    metrics
        .metrics()
        .forEach(
            (name, metric) -> {
              if (names.contains(name.name())
                  && metric.metricValue() instanceof Double value
                  && Double.isFinite(value)) {
                values.put(new Task(name.tags().get("connector"), name.tags().get("task")), value);
              }
            });
  }
}
