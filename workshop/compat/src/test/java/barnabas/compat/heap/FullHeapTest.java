package barnabas.compat.heap;

import static barnabas.compat.heap.LoadedBroker.together;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.heap.LoadedBroker.Load;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Fills the limits of a broker process's heap together (ADR 34).
@Tag("slow")
class FullHeapTest {
  @Test
  @Timeout(360)
  void aProducerAndAConsumerGoOnWhileOthersFillTheLimits() throws Exception {
    run(128, 1);
  }

  @Test
  @Tag("heap")
  @Timeout(360)
  void theSameWithALargerHeap() throws Exception {
    run(512, 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {128, 512})
  @Tag("heap")
  @Timeout(480)
  void theSameInACluster(int heapMib) throws Exception {
    run(heapMib, 3);
  }

  private static void run(int heapMib, int nodes) throws Exception {
    try (var broker = new LoadedBroker(heapMib, nodes)) {
      var ended = new CountDownLatch(1);

      together(
          List.of(
              () -> exchangeRecords(broker, ended),
              () -> {
                fill(broker);
                ended.countDown();
              }));
    }
  }

  private static void fill(LoadedBroker broker) throws Exception {
    var state = new StateLoads(broker);
    List<Load> loads = new ArrayList<>(state.requests());
    loads.addAll(new QueueLoads(broker).prepare());
    loads.addAll(new RecordLoads(broker).prepare());
    try (var buffers = new BufferLoads(broker)) {
      loads.addAll(buffers.prepare());

      state.fill();
      buffers.fill();
      together(loads);
    }
  }

  /// Writes, reads and commits one record at a time.
  private static void exchangeRecords(LoadedBroker broker, CountDownLatch ended) throws Exception {
    broker.createTopic("orders", 1, Map.of());
    var settings = broker.settings(Map.of("group.id", "orders", "auto.offset.reset", "earliest"));
    try (var producer = broker.producer("none");
        var consumer =
            new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("orders"));
      for (int i = 0; !ended.await(50, TimeUnit.MILLISECONDS); i++) {
        String value = i + "x".repeat(2_000);
        producer
            .send(new ProducerRecord<>("orders", value.getBytes(UTF_8)))
            .get(20, TimeUnit.SECONDS);
        assertThat(consumer.poll(Duration.ofSeconds(20)))
            .map(ConsumerRecord::value)
            .containsExactly(value);
        consumer.commitSync(Duration.ofSeconds(20));
      }
    }
  }
}
