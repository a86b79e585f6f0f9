package barnabas.compat.connect;

import static barnabas.compat.harness.JavaCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.ClusterView;
import barnabas.compat.harness.Scenarios;
import barnabas.harness.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// MirrorMaker 2's connectors copy from an Apache Kafka, by the recipe of
/// docs/operate/mirror-maker.md.
@Tag("connectors")
final class MirrorConnectorsTest {
  private static final String PLUGIN = "org.apache.kafka:connect-mirror:4.3.1";
  private static final long DEADLINE_S = 180;
  private static final String SETTINGS =
      """
      source.cluster.alias=old
      source.cluster.bootstrap.servers=%s
      target.cluster.alias=new
      target.cluster.bootstrap.servers=%s
      topics=%s
      replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy
      key.converter=org.apache.kafka.connect.converters.ByteArrayConverter
      value.converter=org.apache.kafka.connect.converters.ByteArrayConverter
      header.converter=org.apache.kafka.connect.converters.ByteArrayConverter
      source.consumer.isolation.level=read_committed
      sync.topic.acls.enabled=false
      offset-syncs.topic.location=target
      replication.factor=-1
      offset-syncs.topic.replication.factor=-1
      checkpoints.topic.replication.factor=-1
      """;

  private static Broker kafka;

  @TempDir private Path folder;
  @AutoClose private Broker broker;
  private Cli cli;
  private ClusterView source;
  private ClusterView target;
  private int sentCount;

  @BeforeAll
  static void startKafka() throws Exception {
    kafka = Broker.startKafka();
  }

  @AfterAll
  static void stopKafka() {
    kafka.close();
  }

  @BeforeEach
  void startBroker() throws Exception {
    broker = Broker.start("connect.listener=127.0.0.1:" + Ports.free());
    cli = Cli.of(broker);
    source = new ClusterView(kafka.address(), "shop");
    target = new ClusterView(broker.address(), "shop");
  }

  @Test
  void recordsArriveUnchangedInOrderAndOnceThoughTheWorkerIsKilled() throws Exception {
    String topic = source.topics().topic("orders", MirrorRecords.PARTITIONS);
    send(topic);
    add("MirrorSource", topic, "--set exactly.once.support=required");
    awaitCopy(topic);

    // Once at whatever point the copying is, and once surely inside a transaction.
    send(topic);
    cli.killWorker();
    send(topic);
    awaitCopy(topic);
    cli.run("connect set MirrorSource --set transaction.boundary=interval");
    target.feedUntilOpen(topic, () -> send(topic));
    cli.killWorker();
    send(topic);
    awaitCopy(topic);

    assertThat(reported(target, topic)).hasSize(sentCount).isEqualTo(reported(source, topic));
    assertThat(target.abortedCount(topic)).isPositive();
  }

  @Test
  void aGroupThatHasCaughtUpGoesOnAtTheSameRecordOfTheCopy() throws Exception {
    String topic = source.topics().topic("payments", MirrorRecords.PARTITIONS);
    var partition = new TopicPartition(topic, 0);
    long readCount = MirrorRecords.COUNT / MirrorRecords.PARTITIONS;
    send(topic);
    try (Admin admin = source.topics().admin()) {
      var offsets = Map.of(partition, new OffsetAndMetadata(readCount));
      admin.alterConsumerGroupOffsets(source.topics().named("billing"), offsets).all().get();
    }

    add("MirrorSource", topic, "--set offset.lag.max=0");
    awaitCopy(topic);
    add(
        "MirrorCheckpoint",
        topic,
        "--set sync.group.offsets.enabled=true --set sync.group.offsets.interval.seconds=5"
            + " --set emit.checkpoints.interval.seconds=5");
    Scenarios.await("the group's offset", DEADLINE_S, () -> !committed(topic).isEmpty());
    send(topic);
    awaitCopy(topic);

    long offset = committed(topic).get(partition);
    long skippedCount =
        target.contents(topic).stream()
            .filter(record -> record.partition() == 0 && record.offset() < offset)
            .count();
    assertThat(skippedCount).isEqualTo(readCount);
  }

  private void add(String kind, String topic, String more) throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("mirror.properties"),
            SETTINGS.formatted(kafka.address(), broker.address(), topic));
    cli.run(
        "connect add %s --class %s --name %s %s --file".formatted(PLUGIN, kind, kind, more),
        file.toString());
  }

  private void send(String topic) throws Exception {
    MirrorRecords.produce(source, topic, sentCount);
    sentCount += MirrorRecords.COUNT;
  }

  /// Waits for the last record of each partition, so that a double can't stand in for a late one.
  private void awaitCopy(String topic) {
    Map<String, Object> settings =
        Map.of("isolation.level", "read_committed", "allow.auto.create.topics", false);
    try (var consumer = target.topics().consumer("copy", settings)) {
      Scenarios.await(topic, DEADLINE_S, () -> consumer.listTopics().containsKey(topic));
      for (int number = sentCount - MirrorRecords.PARTITIONS; number < sentCount; number++) {
        byte[] wanted = bytes(-number);
        consumer.assign(List.of(new TopicPartition(topic, number % MirrorRecords.PARTITIONS)));
        Scenarios.await(
            "record " + number,
            DEADLINE_S,
            () ->
                StreamSupport.stream(consumer.poll(Duration.ofMillis(200)).spliterator(), false)
                    .anyMatch(
                        each ->
                            Arrays.equals(each.headers().lastHeader("number").value(), wanted)));
      }
    }
  }

  private Map<TopicPartition, Long> committed(String topic) throws Exception {
    return target.committed("billing", topic);
  }

  /// All of each record but its offset, which the markers of transactions shift.
  private static List<String> reported(ClusterView cluster, String topic) throws Exception {
    return cluster.contents(topic).stream()
        .sorted(Comparator.comparingInt(ConsumerRecord::partition))
        .map(record -> MirrorRecords.describe(record).replaceFirst(" \\d+", ""))
        .toList();
  }
}
