import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Reads a topic with Kafka's consumer and its default settings: ADDRESS TOPIC RECORDS.
void main(String[] args) {
  var bytes = new ByteArrayDeserializer();
  Map<String, Object> settings =
      Map.of("bootstrap.servers", args[0], "auto.offset.reset", "earliest");
  try (var consumer = new KafkaConsumer<>(settings, bytes, bytes)) {
    consumer.assign(
        consumer.partitionsFor(args[1]).stream()
            .map(each -> new TopicPartition(each.topic(), each.partition()))
            .toList());
    long began = System.nanoTime();
    for (long left = Long.parseLong(args[2]); left > 0; ) {
      left -= consumer.poll(Duration.ofSeconds(1)).count();
    }
    IO.println((System.nanoTime() - began) / 1e9);
  }
}
