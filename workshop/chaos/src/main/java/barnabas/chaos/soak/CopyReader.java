package barnabas.chaos.soak;

import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;

/// Checks a topic with one consumer for the whole run. Owned by its workload's thread.
final class CopyReader {
  private final Sequence sequence = new Sequence();
  private final KafkaConsumer<String, String> consumer;
  private final Source source;
  private final Turnovers turnovers;
  private final String topic;

  CopyReader(
      KafkaConsumer<String, String> consumer, Source source, Turnovers turnovers, String topic) {
    this.consumer = consumer;
    this.source = source;
    this.turnovers = turnovers;
    this.topic = topic;
  }

  static double metric(Map<MetricName, ? extends Metric> metrics, String name) {
    return metrics.values().stream()
        .filter(each -> each.metricName().name().equals(name))
        .mapToDouble(each -> (Double) each.metricValue())
        .sum();
  }

  void catchUp() throws Exception {
    if (consumer.assignment().isEmpty()) {
      Replays.assign(consumer, topic);
    }
    int end = Math.max(1, source.sent());
    Replays.read(
        consumer,
        record -> sequence.add(Numbered.parse(record.value())),
        () -> sequence.hasReached(end));
    turnovers.raise(
        Turnovers.Kind.REAUTHENTICATIONS,
        (long) metric(consumer.metrics(), "successful-reauthentication-total"));
  }
}
