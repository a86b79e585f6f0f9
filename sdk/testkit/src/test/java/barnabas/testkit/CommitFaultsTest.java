package barnabas.testkit;

import static barnabas.testkit.Clients.consumer;
import static barnabas.testkit.Clients.producer;
import static barnabas.testkit.Clients.send;
import static barnabas.testkit.Clients.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.wire.ErrorCode;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Tests injected faults in the commits of Kafka's Java client.
class CommitFaultsTest {

  @AutoClose private final Barnabas broker = Barnabas.builder().topic("orders").start();

  @Test
  void aRefusedCommitCanBeAborted() throws Exception {
    try (var producer = open("refused")) {
      Fault fault = broker.onCommit().always().answer(ErrorCode.TRANSACTION_ABORTABLE);

      assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
      producer.abortTransaction();
      fault.remove();
      producer.beginTransaction();
      send(producer, "orders", "again");
      producer.commitTransaction();

      assertThat(fault.met()).isEqualTo(1);
      assertThat(committed(1)).containsExactly("again");
    }
  }

  @Test
  void aProducerThatIsToldItIsFencedIsReplaced() throws Exception {
    try (var producer = open("fenced")) {
      broker.onCommit().answer(ErrorCode.PRODUCER_FENCED);

      assertThatThrownBy(producer::commitTransaction).isInstanceOf(ProducerFencedException.class);
    }
    onlyTheNextIsRead();
  }

  @Test
  void aCommitWhoseAnswersAreLostHasHappened() throws Exception {
    try (var producer = open("once", 3_000)) {
      Fault fault = broker.onCommit().always().loseAnswer();

      Thread committing = Thread.ofPlatform().start(producer::commitTransaction);

      assertThat(committed(1)).containsExactly("once");
      assertThat(committing.isAlive()).isTrue();
      fault.remove();
      committing.join();
      producer.beginTransaction();
    }
  }

  @Test
  void aCommitThatComesAfterTheTimeoutFails() throws Exception {
    try (var producer = open("late")) {
      broker.onCommit().advance(Duration.ofMinutes(2));

      assertThatThrownBy(producer::commitTransaction).isInstanceOf(ProducerFencedException.class);
    }
    onlyTheNextIsRead();
  }

  @Test
  void turningTheClockFreesReadersOfAnOpenTransaction() throws Exception {
    try (var _ = open("forgotten");
        var plain = producer(broker)) {
      send(plain, "orders", "behind");

      broker.advance(Duration.ofSeconds(62));

      assertThat(committed(1)).containsExactly("behind");
    }
  }

  @Test
  void clearingForgetsAnOpenTransaction() throws Exception {
    open("before").close(Duration.ZERO);

    broker.clear();

    try (var admin = Clients.admin(broker)) {
      assertThat(admin.listTransactions().all().get()).isEmpty();
    }
    onlyTheNextIsRead();
  }

  private void onlyTheNextIsRead() throws Exception {
    try (var producer = open("next")) {
      producer.commitTransaction();
    }
    assertThat(committed(1)).containsExactly("next");
  }

  private KafkaProducer<String, String> open(String value) throws Exception {
    return open(value, 30_000);
  }

  private KafkaProducer<String, String> open(String value, int requestTimeoutMs) throws Exception {
    var producer =
        producer(
            broker,
            "transactional.id",
            "id",
            "retry.backoff.ms",
            "5",
            "request.timeout.ms",
            String.valueOf(requestTimeoutMs));
    producer.initTransactions();
    producer.beginTransaction();
    send(producer, "orders", value);
    return producer;
  }

  private List<String> committed(int count) {
    try (var consumer =
        consumer(
            broker, "readers", "isolation.level", "read_committed", "fetch.max.wait.ms", "10")) {
      consumer.subscribe(List.of("orders"));
      return values(consumer, count);
    }
  }
}
