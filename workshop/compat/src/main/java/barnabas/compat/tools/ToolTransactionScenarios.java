package barnabas.compat.tools;

import static barnabas.compat.harness.JavaCluster.bytes;
import static barnabas.compat.harness.Scenarios.equal;

import barnabas.compat.harness.JavaCluster;
import barnabas.compat.harness.Scenarios;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Tests the tools that describe and abort transactions.
record ToolTransactionScenarios(KafkaTools tools, JavaCluster cluster) {

  void addTo(Scenarios all) {
    all.add("kafka-transactions lists and describes an open transaction", this::describes);
    all.add("kafka-transactions terminates a transaction by its id", this::terminates);
    all.add("kafka-transactions aborts a transaction in one partition", this::aborts);
    all.add("kafka-console-consumer decodes __transaction_state", this::decodes);
  }

  private void describes() throws Exception {
    String name = tools.topic("described-transaction", 1);
    try (var producer = open(name)) {
      tools.run("kafka-transactions list").has(name + " 1 … Ongoing");
      tools.run("kafka-transactions list --duration-filter 3600000").lacks(name);
      equal(
          tools.run("kafka-transactions list --transactional-id-pattern " + name).rows().size(), 2);
      tools
          .run("kafka-transactions describe --transactional-id " + name)
          .has("1 %s … 0 Ongoing 60000 … %1$s-0".formatted(name));
      tools
          .run("kafka-transactions describe-producers --partition 0 --topic " + name)
          .has("… 0 -1 0 … 0");
      // It is older than no time at all, but its coordinator knows of it.
      tools
          .run("kafka-transactions find-hanging --max-transaction-timeout 0 --topic " + name)
          .lacks(name);
      producer.commitTransaction();
    }
    firstCommitted(name).has("transactional");
  }

  private void terminates() throws Exception {
    String name = tools.topic("terminated-transaction", 1);
    try (var _ = open(name)) {
      tools.write(name, "plain\n");

      tools.run("kafka-transactions forceTerminateTransaction --transactionalId " + name);

      firstCommitted(name).has("plain");
    }
  }

  private void aborts() throws Exception {
    String name = tools.topic("aborted-transaction", 1);
    try (var _ = open(name)) {
      tools.write(name, "plain\n");

      tools.run("kafka-transactions abort --partition 0 --start-offset 0 --topic " + name);

      firstCommitted(name).has("plain");
    }
  }

  private void decodes() throws Exception {
    String name = tools.topic("decoded-transaction", 1);
    try (var producer = open(name)) {
      producer.commitTransaction();
    }
    // Clients don't rely on it, but operators look for an id in this one of the 50 partitions.
    int partition = Math.abs(name.hashCode() % 50);
    String end =
        tools
            .run("kafka-get-offsets --topic __transaction_state --partitions " + partition)
            .rows()
            .getFirst()
            .split(":")[2];

    tools
        .run(
            "kafka-console-consumer --topic __transaction_state --offset earliest --timeout-ms 20000"
                + " --formatter org.apache.kafka.tools.consumer.TransactionLogMessageFormatter"
                + " --partition %d --max-messages %s".formatted(partition, end))
        .has(
            "…\"transactionalId\":\"%s\"…\"topic\":\"%1$s\",\"partitionIds\":[0]…".formatted(name));
  }

  /// A producer whose open transaction has one record. Its transactional id is the topic's name.
  private KafkaProducer<byte[], byte[]> open(String topic) throws Exception {
    var producer = cluster.producer(Map.of("transactional.id", topic));
    producer.initTransactions();
    producer.beginTransaction();
    producer.send(new ProducerRecord<>(topic, bytes("transactional"))).get();
    return producer;
  }

  private KafkaTools.ToolOutput firstCommitted(String topic) {
    return tools.run(
        "kafka-console-consumer --isolation-level read_committed --partition 0 --offset earliest"
            + " --max-messages 1 --timeout-ms 20000 --topic "
            + topic);
  }
}
