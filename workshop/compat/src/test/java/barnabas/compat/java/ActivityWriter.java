package barnabas.compat.java;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.harness.ThreeNodes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/// The site of [ActivityTest]: a producer with its defaults. The users take turns, and each record
/// begins with its number among those of its user.
final class ActivityWriter implements AutoCloseable {
  static final String TOPIC = "activity";
  static final int PARTITIONS = 32;
  static final int USERS = 1_000;
  static final int VALUE_BYTES = 100;

  private final KafkaProducer<Integer, byte[]> producer;
  private final AtomicReference<Exception> failure = new AtomicReference<>();
  private int sent;

  ActivityWriter(ThreeNodes nodes) throws ExecutionException, InterruptedException {
    nodes.create(TOPIC, PARTITIONS);
    producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", nodes.bootstrap()),
            new IntegerSerializer(),
            new ByteArraySerializer());
  }

  /// As fast as the producer takes them. The last ones are still under way when this returns.
  void send(int records, LongSupplier timestampMs) {
    for (int end = sent + records; sent < end; sent++) {
      byte[] value = ByteBuffer.allocate(VALUE_BYTES).putInt(sent / USERS).array();
      var _ =
          producer.send(
              new ProducerRecord<>(TOPIC, null, timestampMs.getAsLong(), sent % USERS, value),
              (_, failed) -> failure.compareAndSet(null, failed));
    }
  }

  int sent() {
    return sent;
  }

  void awaitAcknowledged() {
    producer.flush();
    assertThat(failure.get()).isNull();
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}
