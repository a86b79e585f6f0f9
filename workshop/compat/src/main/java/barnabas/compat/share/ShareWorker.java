package barnabas.compat.share;

import static barnabas.compat.harness.Scenarios.await;
import static barnabas.compat.harness.Scenarios.equal;

import barnabas.compat.harness.JavaCluster;
import barnabas.compat.harness.Scenarios;
import barnabas.harness.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/// A `KafkaShareConsumer` with the records of its last poll. Deliveries are written as text: `7#2`
/// is the second delivery of the value 7.
final class ShareWorker {
  private static final Duration TURN = Duration.ofMillis(100);

  final KafkaShareConsumer<String, String> consumer;
  private final List<ConsumerRecord<String, String>> held = new ArrayList<>();

  ShareWorker(Map<String, Object> settings, String topic) {
    consumer =
        new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(topic));
  }

  /// The first deliveries of the numbers from `from` to before `to`.
  static String fresh(int from, int to) {
    return IntStream.range(from, to).mapToObj(n -> n + "#1").collect(Collectors.joining(" "));
  }

  /// Polls until it has records.
  String take() {
    await("records", () -> !poll().isEmpty());
    return deliveries();
  }

  /// Takes and accepts at least this many records.
  String accept(int count) {
    List<String> all = new ArrayList<>();
    for (int taken = 0; taken < count; taken += held.size()) {
      all.add(take());
      commit(AcknowledgeType.ACCEPT);
    }
    return String.join(" ", all);
  }

  /// Checks that no record arrives for a while.
  void staysIdle(Duration time) {
    Wait.poll(time, Duration.ZERO, () -> !poll().isEmpty());
    equal(deliveries(), "");
  }

  String poll() {
    held.clear();
    consumer.poll(TURN).forEach(held::add);
    return deliveries();
  }

  /// Whether the broker has answered a fetch.
  boolean hasFetched() {
    return consumer.metrics().values().stream()
        .filter(metric -> metric.metricName().name().equals("fetch-total"))
        .anyMatch(metric -> (Double) metric.metricValue() > 0);
  }

  List<ConsumerRecord<String, String>> held() {
    return held;
  }

  /// @param types one for each held record; the last one repeats
  void acknowledge(AcknowledgeType... types) {
    for (int i = 0; i < held.size(); i++) {
      consumer.acknowledge(held.get(i), types[Math.min(i, types.length - 1)]);
    }
  }

  /// Acknowledges, and throws the broker's error if there is one.
  void commit(AcknowledgeType... types) {
    acknowledge(types);
    var results = consumer.commitSync(JavaCluster.DEADLINE).values();
    Scenarios.check(!results.isEmpty(), "nothing was committed");
    var error = results.stream().flatMap(Optional::stream).findFirst();
    if (error.isPresent()) {
      throw error.get();
    }
  }

  void close() {
    consumer.close();
  }

  private String deliveries() {
    return held.stream()
        .map(record -> record.value() + "#" + record.deliveryCount().orElseThrow())
        .collect(Collectors.joining(" "));
  }
}
