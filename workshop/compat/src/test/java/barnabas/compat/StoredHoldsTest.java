package barnabas.compat;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Scenarios;
import barnabas.compat.harness.Setup;
import barnabas.harness.Folders;
import barnabas.harness.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs retention on the folders that `workshop/releases/store-holds` has made. A consumer group
/// holds `orders`, a queue `jobs`, and a table `rows`. Each topic has the expired records a to d,
/// and its hold has read a and b.
@Tag("slow")
final class StoredHoldsTest {
  private static final Path ARCHIVES = Path.of("../releases/src/test/resources/holds");
  private static final Path WAREHOUSE = Path.of("/tmp/barnabas-stored-holds");
  private static final List<String> TOPICS = List.of("orders", "jobs", "rows");

  @TempDir Path folder;

  static String[] stored() {
    return ARCHIVES.toFile().list();
  }

  @ParameterizedTest
  @MethodSource("stored")
  void expiredRecordsStayUntilTheirHoldsHaveReadThem(String archive) throws Exception {
    Folders.unpack(ARCHIVES.resolve(archive), folder);
    try (var paths = StoredPaths.link(WAREHOUSE, folder)) {
      readWithTheGroupAndTheQueue(paths);
      continueTheTable(paths);
    }
  }

  /// Without a warehouse, the table can't advance.
  private static void readWithTheGroupAndTheQueue(StoredPaths paths) throws Exception {
    try (Broker broker = start(paths, "off")) {
      Cli cli = Cli.of(broker);
      awaitStartOffset(broker, 2, TOPICS);
      assertThat(cli.run("consume orders --format <%s>")).contains("<c><d>");
      assertThat(cli.run("consume jobs --format <%s>")).contains("<c><d>");

      assertThat(cli.run("consume orders --group billing -n 2 --format <%s>")).contains("<c><d>");
      awaitStartOffset(broker, 4, List.of("orders"));
      assertThat(cli.run("consume jobs --queue workers -n 2 --format <%s>")).contains("<c><d>");
      awaitStartOffset(broker, 4, List.of("jobs"));
      assertThat(cli.run("consume rows --format <%s>")).contains("<c><d>");
    }
  }

  private static void continueTheTable(StoredPaths paths) throws Exception {
    try (Broker broker = start(paths, paths.warehouse().toString())) {
      awaitStartOffset(broker, 4, List.of("rows"));
      Scenarios.await(
          "a table with all records",
          Scenarios.RECOVERY_S,
          () -> Cli.of(broker).json("tables list").findValuesAsText("rows").equals(List.of("4")));
    }
  }

  private static Broker start(StoredPaths paths, String warehouse) throws IOException {
    String settings =
        """
        schema.registry.listener=127.0.0.1:%d
        iceberg.warehouse=%s
        iceberg.jvm.options=-XX:TieredStopAtLevel=1
        log.retention.ms=-1
        log.initial.task.delay.ms=0
        log.retention.check.interval.ms=100
        group.initial.rebalance.delay.ms=0
        """
            .formatted(Ports.free(), warehouse);
    return Broker.start(paths.data(), Setup.of(List.of(), settings, List.of()));
  }

  /// Waits until retention has reached the offset, and fails if it has passed the offset.
  private static void awaitStartOffset(Broker broker, long offset, List<String> topics)
      throws Exception {
    var partitions = topics.stream().map(topic -> new TopicPartition(topic, 0)).toList();
    Map<String, Object> settings = Map.of("bootstrap.servers", broker.address());
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      Scenarios.await(
          "retention in " + topics + " up to offset " + offset,
          Scenarios.RECOVERY_S,
          () -> consumer.beginningOffsets(partitions).values().stream().allMatch(n -> n >= offset));
      assertThat(consumer.beginningOffsets(partitions).values()).containsOnly(offset);
    }
  }
}
