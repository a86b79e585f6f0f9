package barnabas.compat.standby;

import barnabas.compat.harness.Broker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/// Reads a topic's values without a process, for tests that do so many times.
final class Records {
  private Records() {}

  static List<String> committed(Broker broker, String topic) {
    return read(broker, topic, "read_committed");
  }

  static List<String> uncommitted(Broker broker, String topic) {
    return read(broker, topic, "read_uncommitted");
  }

  private static List<String> read(Broker broker, String topic, String isolation) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            broker.address(),
            "isolation.level",
            isolation,
            "auto.offset.reset",
            "earliest",
            "fetch.max.wait.ms",
            10);
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(
          consumer.partitionsFor(topic).stream()
              .map(each -> new TopicPartition(topic, each.partition()))
              .toList());
      Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
      List<String> values = new ArrayList<>();
      while (ends.keySet().stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
        for (var record : consumer.poll(Duration.ofMillis(50))) {
          if (record.offset() < ends.get(new TopicPartition(topic, record.partition()))) {
            values.add(record.value());
          }
        }
      }
      return values;
    }
  }
}
