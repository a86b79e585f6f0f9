package barnabas.compat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.harness.Broker;
import barnabas.compat.harness.ThreeNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The flights go through three real nodes, a damaged disk, a backup and a restore.
@Tag("slow")
class FlightsTest {
  private static final String TOPIC = "flights";
  private static final int PARTITIONS = 4;

  @TempDir Path backup;

  /// @param line timestamp, key and value, with tabs between them
  private record Stored(int partition, long offset, String line) {}

  @Test
  void theFlightsComeOutEqual() throws Exception {
    List<String> lines =
        Flights.all().stream()
            .map(each -> Flights.timeMs(each) + "\t" + each.get("origin").asText() + "\t" + each)
            .toList();
    List<Stored> written;
    try (ThreeNodes nodes = ThreeNodes.start()) {
      var cli = new Cli(List.of("-b", nodes.bootstrap()));
      write(nodes, cli, lines);
      written = read(cli);
      assertThat(written).hasSize(20_000);
      assertThat(written.stream().map(Stored::line).collect(groupingBy(FlightsTest::key)))
          .isEqualTo(lines.stream().collect(groupingBy(FlightsTest::key)));

      damageTheLeader(nodes, written);

      assertSame(read(cli), written);
      cli.run("backup", backup.toString());
    }

    try (Broker empty = Broker.start()) {
      Cli.of(empty).run("restore", backup.toString());

      assertSame(read(Cli.of(empty)), written);
    }
  }

  /// Node 1 leads all partitions. Its restart puts the first half into its segments, and the second
  /// half is in its journals.
  private static void write(ThreeNodes nodes, Cli cli, List<String> lines) throws Exception {
    Map<Integer, List<Integer>> replicas = new HashMap<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      replicas.put(partition, ThreeNodes.IDS);
    }
    var configs = Map.of("retention.ms", "-1", "min.insync.replicas", "2");
    nodes.admin().createTopics(List.of(new NewTopic(TOPIC, replicas).configs(configs))).all().get();
    nodes.awaitLeaders(TOPIC, PARTITIONS);
    produce(cli, lines.subList(0, lines.size() / 2));
    nodes.stop(1);
    nodes.makeWhole();
    nodes.await(
        "node 1 as the leader",
        () -> {
          nodes.admin().electLeaders(ElectionType.PREFERRED, null).all().get();
          return partitions(nodes)
              .allMatch(each -> each.leader() != null && each.leader().id() == 1);
        });
    produce(cli, lines.subList(lines.size() / 2, lines.size()));
  }

  /// Only nodes 1 and 2 are in sync at the crash, and node 1 has a quorum before node 2 returns.
  private static void damageTheLeader(ThreeNodes nodes, List<Stored> written) throws Exception {
    nodes.node(3).kill();
    nodes.await("a smaller ISR", () -> partitions(nodes).allMatch(each -> each.isr().size() == 2));
    nodes.node(1).kill();
    nodes.node(2).kill();
    flipBit(nodes, ".*\\.log", written.getFirst());
    flipBit(nodes, ".*/journal/\\d+", written.getLast());
    nodes.node(1).start();
    nodes.node(3).start();
    nodes.await(
        "a cluster of nodes 1 and 3",
        () ->
            nodes.admin().describeCluster().nodes().get().stream()
                .map(node -> node.id())
                .sorted()
                .toList()
                .equals(List.of(1, 3)));
    nodes.makeWhole();
  }

  /// Damages a record's value in the file of node 1 that has it, and whose name has the suffix.
  private static void flipBit(ThreeNodes nodes, String pathPattern, Stored record)
      throws IOException {
    try (Stream<Path> files = Files.walk(nodes.directory(1, 0).resolve(".."))) {
      for (Path file : files.filter(each -> each.toString().matches(pathPattern)).toList()) {
        byte[] bytes = Files.readAllBytes(file);
        int position = new String(bytes, ISO_8859_1).indexOf(record.line.split("\t", -1)[2]);
        if (position >= 0) {
          bytes[position] ^= 1;
          Files.write(file, bytes);
          return;
        }
      }
    }
    throw new AssertionError("no " + pathPattern + " has " + record);
  }

  private static Stream<TopicPartitionInfo> partitions(ThreeNodes nodes)
      throws ExecutionException, InterruptedException {
    return nodes.admin().describeTopics(List.of(TOPIC)).allTopicNames().get().values().stream()
        .flatMap(topic -> topic.partitions().stream());
  }

  /// Large batches would bypass the journal.
  private static void produce(Cli cli, List<String> lines) {
    cli.runWithInput(
        String.join("\n", lines),
        "produce --fields timestamp,key,value -X batch.size=16384",
        TOPIC);
  }

  /// Lines without a tab are the command's messages.
  private static List<Stored> read(Cli cli) {
    return cli.run("consume", TOPIC, "--format", "%p\\t%o\\t%T\\t%k\\t%s\\n")
        .lines()
        .filter(line -> line.contains("\t"))
        .map(line -> line.split("\t", 3))
        .map(parts -> new Stored(Integer.parseInt(parts[0]), Long.parseLong(parts[1]), parts[2]))
        .sorted(Comparator.comparing(Stored::partition))
        .toList();
  }

  private static String key(String line) {
    return line.split("\t", -1)[1];
  }

  /// Reports only the first difference.
  private static void assertSame(List<Stored> read, List<Stored> written) {
    assertThat(read.size()).as("records").isEqualTo(written.size());
    for (int i = 0; i < written.size(); i++) {
      assertThat(read.get(i)).isEqualTo(written.get(i));
    }
  }
}
