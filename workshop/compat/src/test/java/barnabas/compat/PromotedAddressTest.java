package barnabas.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.compat.harness.Broker;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Kafka's Java clients keep running while the primary's address passes to the promoted standby, as
/// after a change of a DNS name.
@Tag("slow")
@Timeout(120)
final class PromotedAddressTest {
  @Test
  void aConsumerSkipsNoRecordAndATransactionFails() throws Exception {
    try (Broker east = Broker.start();
        Broker west = Broker.start()) {
      Cli.of(east).run("topics create orders --partitions 1");
      Cli.of(east).run("topics create audit --partitions 1");
      // Both clusters then have the same leader epoch, unless the promotion raises it.
      east.killAndRestart();
      Cli.of(east).runWithInput("copied\n", "produce orders");
      Cli.of(west).run("standby follow --once --from " + east.address());
      Cli.of(east).runWithInput("lost 1\nlost 2\n", "produce orders");
      try (var consumer = consumer(east);
          var producer = producer(east)) {
        consumer.assign(List.of(new TopicPartition("orders", 0)));
        assertThat(readUntil(consumer, "lost 2")).containsExactly("copied", "lost 1", "lost 2");
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("audit", "first half")).get();

        east.stop();
        Cli.of(west).run("standby promote --execute");
        Cli.of(west).runWithInput("new 1\nnew 2\nnew 3\n", "produce orders");
        west.stop();
        Files.move(east.data(), east.data().resolveSibling(east.data().getFileName() + "-lost"));
        Files.move(west.data(), east.data());
        east.killAndRestart();

        assertThat(readUntil(consumer, "new 3")).containsExactly("new 1", "new 2", "new 3");
        assertThatThrownBy(
                () -> {
                  producer.send(new ProducerRecord<>("audit", "second half"));
                  producer.commitTransaction();
                })
            .isInstanceOf(KafkaException.class)
            .hasStackTraceContaining(InvalidPidMappingException.class.getName());
        producer.close(Duration.ZERO);
      }
      assertThat(Cli.of(east).run("consume audit")).doesNotContain("half");
    }
  }

  private static List<String> readUntil(KafkaConsumer<String, String> consumer, String last) {
    List<String> values = new ArrayList<>();
    while (!values.contains(last)) {
      consumer.poll(Duration.ofMillis(100)).forEach(each -> values.add(each.value()));
    }
    return values;
  }

  private static KafkaConsumer<String, String> consumer(Broker broker) {
    return new KafkaConsumer<>(
        Map.of("bootstrap.servers", broker.address(), "auto.offset.reset", "earliest"),
        new StringDeserializer(),
        new StringDeserializer());
  }

  private static KafkaProducer<String, String> producer(Broker broker) {
    return new KafkaProducer<>(
        Map.of(
            "bootstrap.servers", broker.address(), "transactional.id", "t", "max.block.ms", 20_000),
        new StringSerializer(),
        new StringSerializer());
  }
}
