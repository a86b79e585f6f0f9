package barnabas.compat.java;

import static barnabas.compat.harness.JavaCluster.bytes;
import static barnabas.compat.harness.JavaCluster.read;
import static barnabas.compat.harness.JavaCluster.text;
import static barnabas.compat.harness.Scenarios.check;
import static barnabas.compat.harness.Scenarios.equal;

import barnabas.compat.harness.JavaCluster;
import barnabas.compat.harness.Scenarios;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;

/// Tests transactions with the Java client. It uses the protocol of KIP-890 from version 4.0 on,
/// and the older protocol before that.
record JavaTransactionScenarios(JavaCluster cluster) {

  private static final int TIMEOUT_MS = 60_000;

  void isolation() throws Exception {
    var first = new TopicPartition(cluster.topic("isolation", 2), 0);
    var second = new TopicPartition(first.topic(), 1);
    try (var producer = producer(first.topic(), TIMEOUT_MS);
        var reader = reader(first, "read_committed")) {
      begin(producer, "one", first, second);
      producer.commitTransaction();
      equal(values(reader, 1), List.of("one"));

      begin(producer, "aborted", first, second);
      cluster.produce(List.of(record(first, bytes("plain"))), Map.of());
      equal(reader.endOffsets(List.of(first)), Map.of(first, 2L));
      equal(reader.poll(Duration.ofMillis(200)).count(), 0);
      producer.abortTransaction();
      begin(producer, "two", first, second);
      producer.commitTransaction();

      equal(values(reader, 2), List.of("plain", "two"));
    }
    holds(second, "read_committed", "one", "two");
    holds(second, "read_uncommitted", "one", "aborted", "two");
  }

  /// @param protocol of the group
  void offsets(String protocol) throws Exception {
    var input = new TopicPartition(cluster.topic("offsets-in-" + protocol, 1), 0);
    var output = new TopicPartition(cluster.topic("offsets-out-" + protocol, 1), 0);
    cluster.produce(List.of(record(input, bytes("a")), record(input, bytes("b"))), Map.of());
    try (var producer = producer(output.topic(), TIMEOUT_MS);
        var member = cluster.consumer(input.topic(), Map.of("group.protocol", protocol))) {
      member.subscribe(List.of(input.topic()));
      read(member, 2);

      begin(producer, "A", output);
      producer.sendOffsetsToTransaction(at(input, 1), member.groupMetadata());
      producer.commitTransaction();
      equal(member.committed(Set.of(input)), at(input, 1));

      begin(producer, "aborted", output);
      producer.sendOffsetsToTransaction(at(input, 2), member.groupMetadata());
      fails(() -> member.committed(Set.of(input), Duration.ofMillis(200)), TimeoutException.class);
      producer.abortTransaction();
      equal(member.committed(Set.of(input)), at(input, 1));

      begin(producer, "B", output);
      producer.sendOffsetsToTransaction(at(input, 2), member.groupMetadata());
      producer.commitTransaction();
      equal(member.committed(Set.of(input)), at(input, 2));
    }
    holds(output, "read_committed", "A", "B");
  }

  /// KIP-447.
  void formerMember(String protocol) throws Exception {
    var input = new TopicPartition(cluster.topic("former-" + protocol, 1), 0);
    cluster.produce(List.of(record(input, bytes("a"))), Map.of());
    ConsumerGroupMetadata former;
    try (var member = cluster.consumer(input.topic(), Map.of("group.protocol", protocol))) {
      member.subscribe(List.of(input.topic()));
      read(member, 1);
      former = member.groupMetadata();
    }

    try (var producer = producer(input.topic(), TIMEOUT_MS);
        var next = cluster.consumer(input.topic(), Map.of("group.protocol", protocol))) {
      next.subscribe(List.of(input.topic()));
      read(next, 1);
      producer.beginTransaction();
      fails(
          () -> producer.sendOffsetsToTransaction(at(input, 1), former),
          CommitFailedException.class);
      producer.abortTransaction();

      check(next.committed(Set.of(input)).get(input) == null, "the offset was committed");
    }
  }

  void fencing() throws Exception {
    var partition = new TopicPartition(cluster.topic("fencing", 1), 0);
    try (var older = producer(partition.topic(), TIMEOUT_MS)) {
      begin(older, "older", partition);

      try (var newer = producer(partition.topic(), TIMEOUT_MS)) {
        begin(newer, "newer", partition);
        fails(older::commitTransaction, ProducerFencedException.class);
        newer.commitTransaction();
      }
    }
    holds(partition, "read_committed", "newer");
  }

  void timeout() throws Exception {
    var partition = new TopicPartition(cluster.topic("timeout", 1), 0);
    try (var producer = producer(partition.topic(), 2_000)) {
      begin(producer, "late", partition);
      cluster.produce(List.of(record(partition, bytes("plain"))), Map.of());

      holds(partition, "read_committed", "plain");
      fails(
          producer::commitTransaction,
          ProducerFencedException.class,
          InvalidProducerEpochException.class,
          InvalidTxnStateException.class);
    }
  }

  /// The refused batch leaves a gap in the sequence, so the producer needs a new epoch (KIP-360).
  void refusedRecord() throws Exception {
    var partition = new TopicPartition(cluster.topic("refused-record", 1), 0);
    try (var producer = producer(partition.topic(), TIMEOUT_MS)) {
      begin(producer, "aborted", partition);
      fails(
          () -> producer.send(record(partition, new byte[1_500_000])).get(),
          RecordTooLargeException.class);
      producer.abortTransaction();

      begin(producer, "next", partition);
      producer.commitTransaction();
    }
    holds(partition, "read_committed", "next");
  }

  private KafkaProducer<byte[], byte[]> producer(String id, int timeoutMs) {
    var producer =
        cluster.producer(
            Map.of(
                "transactional.id", id,
                "transaction.timeout.ms", timeoutMs,
                "max.request.size", 2_000_000));
    producer.initTransactions();
    return producer;
  }

  /// Begins a transaction, and waits until each of the partitions has its value.
  private static void begin(
      KafkaProducer<byte[], byte[]> producer, String value, TopicPartition... partitions)
      throws Exception {
    producer.beginTransaction();
    for (TopicPartition partition : partitions) {
      producer.send(record(partition, bytes(value))).get();
    }
  }

  private static ProducerRecord<byte[], byte[]> record(TopicPartition partition, byte[] value) {
    return new ProducerRecord<>(partition.topic(), partition.partition(), null, value);
  }

  private static Map<TopicPartition, OffsetAndMetadata> at(TopicPartition partition, long offset) {
    return Map.of(partition, new OffsetAndMetadata(offset));
  }

  private KafkaConsumer<byte[], byte[]> reader(TopicPartition partition, String isolation) {
    var reader = cluster.consumer("isolated", Map.of("isolation.level", isolation));
    reader.assign(List.of(partition));
    return reader;
  }

  private void holds(TopicPartition partition, String isolation, String... values) {
    try (var reader = reader(partition, isolation)) {
      equal(values(reader, values.length), List.of(values));
    }
  }

  private static List<String> values(KafkaConsumer<byte[], byte[]> reader, int count) {
    return read(reader, count).stream().map(record -> text(record.value())).toList();
  }

  /// Checks that a step throws one of these exceptions, or one that is caused by it.
  private static void fails(Scenarios.Scenario step, Class<?>... expected) throws Exception {
    try {
      step.run();
    } catch (Exception e) {
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        if (List.of(expected).contains(cause.getClass())) {
          return;
        }
      }
      throw e;
    }
    check(false, "it succeeded, expected " + List.of(expected));
  }
}
