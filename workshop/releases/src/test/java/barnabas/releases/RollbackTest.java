package barnabas.releases;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.harness.Folders;
import barnabas.harness.Node;
import barnabas.harness.Wait;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Starts release 0.5 on the folders of its cluster after today's code has written to them, before
/// the upgrade is finalized. A single node finalizes at its first start.
@Tag("long")
@Timeout(1200)
class RollbackTest {
  private static final String RELEASE_05 = "e28843334";
  private static final TopicPartition PARTITION =
      new TopicPartition(StoredClusterWorkload.TOPIC, 0);

  @TempDir Path folder;
  private ThreeNodes nodes;
  private Release older;
  private List<Node> running = List.of();

  @BeforeEach
  void upgrade() throws Exception {
    older = Release.distribution(RELEASE_05);
    Folders.unpack(Today.CLUSTERS.resolve("0.5.zip"), folder);
    nodes = new ThreeNodes(folder);
    running = start(Release.today()::startNode);
  }

  @AfterEach
  void kill() {
    running.forEach(Node::beginKill);
    running.forEach(Node::kill);
  }

  @Test
  void afterACleanStopTheOlderReleaseHasAllRecords() throws Exception {
    List<String> expected = write();
    for (Node node : running) {
      Release.stopCleanly(node);
    }

    running = start(older::startNode);

    assertThat(values()).isEqualTo(expected);
  }

  @Test
  void afterAKillTheOlderReleaseRefusesTheFoldersAndChangesNothing() throws Exception {
    List<String> expected = write();
    kill();
    SortedMap<String, String> before = Folders.content(folder);

    running = start(older::launchNode);

    for (Node node : running) {
      Wait.until("the refusal", Duration.ofMinutes(1), () -> !node.isAlive());
      assertThat(node.output()).contains("journal.ring has format version 6");
      assertThat(node.exitCode()).isNotZero();
    }
    assertThat(Folders.changes(before, Folders.content(folder))).isEmpty();
    running = start(Release.today()::startNode);
    assertThat(values()).isEqualTo(expected);
  }

  /// The cluster has no tokens, and a secret is not accepted on the command line.
  private List<Node> start(ThreeNodes.Starter<Node> starter) throws Exception {
    return nodes.start(
        keys -> {
          keys.remove("delegation.token.secret.key");
          return starter.start(keys);
        });
  }

  /// Returns the partition's earlier values and the new ones.
  private List<String> write() throws Exception {
    List<String> expected = values();
    assertThat(expected).isNotEmpty();
    var strings = new StringSerializer();
    try (var producer =
        new KafkaProducer<>(Map.of("bootstrap.servers", nodes.address()), strings, strings)) {
      for (int i = 1; i <= 50; i++) {
        String value = "value ".repeat(100 * i);
        producer.send(new ProducerRecord<>(PARTITION.topic(), 0, "key " + i, value)).get();
        expected.add(value);
      }
    }
    return expected;
  }

  /// Includes the records of open transactions.
  private List<String> values() {
    List<String> values = new ArrayList<>();
    try (var consumer =
        StoredClusterWorkload.consumer(
            Map.of("bootstrap.servers", nodes.address()),
            Map.of("isolation.level", "read_uncommitted"))) {
      consumer.assign(List.of(PARTITION));
      long end = consumer.endOffsets(List.of(PARTITION)).get(PARTITION);
      while (consumer.position(PARTITION) < end) {
        consumer.poll(Duration.ofMillis(100)).forEach(each -> values.add(each.value()));
      }
    }
    return values;
  }
}
