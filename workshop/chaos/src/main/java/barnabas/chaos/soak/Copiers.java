package barnabas.chaos.soak;

import barnabas.chaos.process.Pause;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;

/// Group members that copy [Source#NUMBERS] in transactions for a while, and leave.
record Copiers(SoakCluster cluster) {
  /// Each member has a new transactional id, and aborts its last transaction.
  void copy(String protocol, int transactions) throws InterruptedException {
    String topic = "copy-" + protocol;
    var producer =
        cluster.producer(
            "transactional.id=copier-" + UUID.randomUUID(),
            "transaction.timeout.ms=30000",
            "compression.type=zstd");
    try (var consumer =
        cluster.consumer(
            "group.id=" + topic, "group.protocol=" + protocol, "max.poll.interval.ms=60000")) {
      producer.initTransactions();
      consumer.subscribe(List.of(Source.NUMBERS));
      for (int committed = 0; committed < transactions; ) {
        var records = consumer.poll(Duration.ofSeconds(1));
        if (!records.isEmpty()) {
          producer.beginTransaction();
          for (var each : records) {
            var _ =
                producer.send(
                    new ProducerRecord<>(topic, each.partition(), each.key(), each.value()));
          }
          producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
          producer.commitTransaction();
          committed++;
          Pause.ms(2_000);
        }
      }
      producer.beginTransaction();
      var _ = producer.send(new ProducerRecord<>(topic, "an aborted record"));
      producer.flush();
      producer.abortTransaction();
    } finally {
      producer.close(Duration.ofSeconds(5));
    }
  }

  void stream() throws InterruptedException {
    var topology =
        new Topology()
            .addSource("in", new StringDeserializer(), new StringDeserializer(), Source.NUMBERS)
            .addSink("out", "copy-streams", new StringSerializer(), new StringSerializer(), "in");
    var streams =
        new KafkaStreams(
            topology,
            new StreamsConfig(
                cluster.client(
                    "application.id=copy-streams",
                    "group.protocol=streams",
                    "processing.guarantee=exactly_once_v2",
                    "commit.interval.ms=2000",
                    "poll.ms=500",
                    "transaction.timeout.ms=30000",
                    "state.dir=" + cluster.file("streams"))));
    try {
      streams.start();
      Pause.ms(180_000);
    } finally {
      streams.close(
          CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP)
              .withTimeout(Duration.ofSeconds(30)));
    }
  }
}
