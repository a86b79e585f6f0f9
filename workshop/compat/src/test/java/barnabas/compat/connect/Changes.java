package barnabas.compat.connect;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Scenarios;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/// Reads what was committed to a topic of Debezium's, from its beginning. Owned by one thread.
public final class Changes implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(20);
  private static final int SHOWN_MAX = 20;

  private final String topic;
  private final KafkaConsumer<String, String> consumer;
  private final List<ConsumerRecord<String, String>> records = new ArrayList<>();

  public Changes(Broker broker, String topic) {
    this.topic = topic;
    this.consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers", broker.address(),
                "isolation.level", "read_committed",
                "auto.offset.reset", "earliest",
                "allow.auto.create.topics", "false"),
            new StringDeserializer(),
            new StringDeserializer());
  }

  /// All records, once there are so many. It waits for the topic too.
  public List<ConsumerRecord<String, String>> await(int count) {
    Scenarios.await(
        count + " records in " + topic, Scenarios.RECOVERY_S, () -> read() && size() >= count);
    return List.copyOf(records);
  }

  /// All records that the topic has now.
  public List<ConsumerRecord<String, String>> toTheEnd() {
    await(0);
    Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
    Scenarios.await(
        "the end of " + topic,
        () -> read() && ends.keySet().stream().allMatch(p -> consumer.position(p) >= ends.get(p)));
    return List.copyOf(records);
  }

  /// Waits for the last of these changes, and checks that the topic has just these, in this order.
  ///
  /// @param expected operation, `id` and the new `item` of each, such as `u 7 tea`; no tombstones
  public void assertAre(List<String> expected) {
    List<String> found = summaries(expected.getLast());
    int first = Arrays.mismatch(found.toArray(), expected.toArray());
    if (first >= 0) {
      assertThat(found.stream().skip(first).limit(SHOWN_MAX).toList())
          .as("from change %d on, of %d where %d are due", first, found.size(), expected.size())
          .isEqualTo(expected.stream().skip(first).limit(SHOWN_MAX).toList());
    }
  }

  private List<String> summaries(String last) {
    List<String> summaries = new ArrayList<>();
    int read = 0;
    while (!summaries.contains(last)) {
      await(read + 1);
      for (var record : toTheEnd().subList(read, size())) {
        if (record.value() != null) {
          JsonNode change = payload(record.value());
          String op = change.get("op").asText();
          String id = payload(record.key()).get("id").asText();
          summaries.add((op + " " + id + " " + change.at("/after/item").asText()).strip());
        }
      }
      read = size();
    }
    return summaries;
  }

  /// Of a key or value that has its schema with it.
  static JsonNode payload(String json) {
    try {
      return Cli.JSON.readTree(json).get("payload");
    } catch (JsonProcessingException e) {
      throw new AssertionError("no JSON: " + json, e);
    }
  }

  @Override
  public void close() {
    consumer.close();
  }

  private int size() {
    return records.size();
  }

  /// False while the topic is not there.
  private boolean read() {
    if (consumer.assignment().isEmpty()) {
      consumer.assign(
          consumer.partitionsFor(topic).stream()
              .map(partition -> new TopicPartition(topic, partition.partition()))
              .toList());
    }
    if (consumer.assignment().isEmpty()) {
      return false;
    }
    consumer.poll(POLL).forEach(records::add);
    return true;
  }
}
