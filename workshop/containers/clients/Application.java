import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Writes a record with Apache Kafka's client, and reads it in a group.
final class Application {
  static void main(String... arguments) throws Exception {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers", arguments[0], "group.id", "shop", "auto.offset.reset", "earliest");
    try (var producer =
            new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        var consumer =
            new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      producer.send(new ProducerRecord<>("orders", "an order")).get();
      consumer.subscribe(List.of("orders"));
      ConsumerRecords<String, String> records = consumer.poll(Duration.ofMinutes(1));
      records.forEach(record -> IO.println("received " + record.value()));
    }
  }
}
