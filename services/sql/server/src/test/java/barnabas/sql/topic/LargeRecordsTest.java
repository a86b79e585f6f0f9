package barnabas.sql.topic;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.application.Consumer;
import barnabas.application.Producer;
import barnabas.application.Received;
import barnabas.client.ProducerRecord;
import barnabas.client.TopicPartition;
import barnabas.record.BoundedRecords;
import barnabas.record.Header;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The consumer as SQL configures it reads a batch in parts.
class LargeRecordsTest extends BrokerFixture {
  private static final Duration SOON = Duration.ofSeconds(60);

  @Test
  void aProducersHeaderMakesNoPlaceholder() {
    var header = new Header(BoundedRecords.SKIPPED_HEADER, ByteBuffer.allocate(1));
    cluster.admin().createTopic("copied", 1).join();
    try (Producer producer = cluster.producer(Map.of("compression.type", "zstd"))) {
      producer
          .send(new ProducerRecord("copied", 0, ProducerRecord.NOW, null, null, List.of(header)))
          .join();
    }

    var limited = Map.of("skip.records.above.bytes", "100000", "auto.offset.reset", "earliest");
    try (Consumer consumer = cluster.consumer(limited)) {
      consumer.assign(List.of(new TopicPartition("copied", 0)));
      Received record = consumer.poll(SOON).getFirst();

      assertThat(record.headers()).containsExactly(header);
      assertThat(SkippedRecords.problem(record)).isNull();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "zstd"})
  void aRecordAboveTheLimitIsSkippedAndItsNeighboursAreRead(String codec) {
    String topic = "skip-" + codec;
    cluster.admin().createTopic(topic, 1, Map.of("max.message.bytes", "9000000")).join();
    var oneBatch =
        Map.of(
            "compression.type",
            codec,
            "batch.size",
            "8000000",
            "max.request.size",
            "8000000",
            "linger.ms",
            "60000");
    try (Producer producer = cluster.producer(oneBatch)) {
      for (int i = 0; i < 300; i++) {
        producer.send(topic, "k" + i, "v".repeat(i == 150 ? 200_000 : 10_000));
      }
    }

    List<Received> records = new ArrayList<>();
    var limited =
        Map.of(
            "skip.records.above.bytes",
            "100000",
            "auto.offset.reset",
            "earliest",
            "max.poll.records",
            "7");
    try (Consumer consumer = cluster.consumer(limited)) {
      consumer.assign(List.of(new TopicPartition(topic, 0)));
      while (records.size() < 300) {
        List<Received> some = consumer.poll(SOON);
        assertThat(some).isNotEmpty();
        records.addAll(some);
      }
    }

    Received skipped = records.remove(150);
    assertThat(skipped.offset()).isEqualTo(150);
    assertThat(skipped.keyText()).isEqualTo("k150");
    assertThat(skipped.value()).isNull();
    assertThat(BoundedRecords.skipReason(skipped.headers())).contains("100000 bytes");
    assertThat(records)
        .hasSize(299)
        .doesNotHaveDuplicates()
        .allSatisfy(
            each ->
                assertThat(each.keyText() + each.text())
                    .isEqualTo("k" + each.offset() + "v".repeat(10_000)));
  }
}
