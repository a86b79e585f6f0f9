package barnabas.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Kafka's share consumer with the testkit's clock.
@Tag("slow")
class QueueTest {
  @Test
  void theClockTurnsThroughARetrySchedule() throws Exception {
    try (var broker = Barnabas.builder().topic("mails", 1).start();
        var producer = Clients.producer(broker);
        var admin = Clients.admin(broker)) {
      broker.configureGroup(
          "mailers",
          Map.of("share.auto.offset.reset", "earliest", "share.retry.backoff", "10m,1h"));
      Clients.send(producer, "mails", "hello");
      assertThat(attempt(broker)).isEqualTo(1);

      broker.advance(Duration.ofMinutes(10));
      assertThat(attempt(broker)).isEqualTo(2);

      broker.advance(Duration.ofMinutes(59));
      Clients.send(producer, "mails", "later");
      assertThat(attempt(broker)).as("the later record's").isEqualTo(1);

      broker.advance(Duration.ofMinutes(1));
      assertThat(attempt(broker)).isEqualTo(3);

      broker.clear();
      var group = new ConfigResource(ConfigResource.Type.GROUP, "mailers");
      assertThat(
              admin
                  .describeConfigs(List.of(group))
                  .all()
                  .get()
                  .get(group)
                  .get("share.retry.backoff")
                  .value())
          .isEmpty();
    }
  }

  /// Releases the one record that is available, and returns its delivery count.
  private static int attempt(Barnabas broker) {
    var configs = new HashMap<>(broker.clientProperties());
    configs.put("group.id", "mailers");
    configs.put("share.acknowledgement.mode", "explicit");
    configs.put("fetch.max.wait.ms", 10);
    try (var worker =
        new KafkaShareConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
      worker.subscribe(List.of("mails"));
      ConsumerRecords<String, String> records = worker.poll(Duration.ofSeconds(40));
      assertThat(records).hasSize(1);
      ConsumerRecord<String, String> record = records.iterator().next();
      worker.acknowledge(record, AcknowledgeType.RELEASE);
      assertThat(worker.commitSync().values()).containsExactly(Optional.empty());
      return record.deliveryCount().orElseThrow();
    }
  }
}
