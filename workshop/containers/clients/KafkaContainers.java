import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/// Runs [Application] against each of Testcontainers' three Kafka containers.
final class KafkaContainers {
  @SuppressWarnings("deprecation")
  static void main() throws Exception {
    var image = DockerImageName.parse("barnabas:latest");
    try (var kafka = new KafkaContainer(image.asCompatibleSubstituteFor("apache/kafka"))) {
      kafka.start();
      Application.main(kafka.getBootstrapServers());
    }
    var confluent = image.asCompatibleSubstituteFor("confluentinc/cp-kafka");
    try (var kafka = new ConfluentKafkaContainer(confluent)) {
      kafka.start();
      Application.main(kafka.getBootstrapServers());
    }
    try (var kafka = new org.testcontainers.containers.KafkaContainer(confluent)) {
      kafka.start();
      Application.main(kafka.getBootstrapServers());
    }
  }
}
