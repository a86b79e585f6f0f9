package barnabas.chaos.soak;

import static barnabas.chaos.soak.SoakCluster.STANDBY_NODE;

import barnabas.chaos.soak.SoakCluster.Port;
import barnabas.harness.Node;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/// A standby of one node, whose copier reaches the cluster over a [SlowLink]. Neither process
/// restarts, so that their growth can be judged. Shared by all threads.
final class Standby {
  /// The groups that commit their offsets in the transactions that write their topics.
  private static final List<String> EXACTLY_ONCE =
      List.of("copy-classic", "copy-consumer", "copy-streams");

  private final SoakCluster cluster;
  private final Report report;
  private final SlowLink link;
  private final Node copier;

  Standby(SoakCluster cluster, Report report) throws IOException {
    this.cluster = cluster;
    this.report = report;
    this.link = new SlowLink(report);
    for (int id = 1; id <= 3; id++) {
      link.forward(cluster.port(id, Port.LINK), cluster.port(id, Port.BEHIND_LINK));
    }
    String login = cluster.file("admin.properties").toString();
    copier =
        cluster.process(
            "copier",
            List.of(),
            _ ->
                List.of(
                    "standby",
                    "follow",
                    "--from=" + String.join(",", cluster.addresses(Port.LINK)),
                    "--from-config=" + login,
                    "--command-config=" + login,
                    "-b",
                    address()));
  }

  long copierPid() {
    return copier.pid();
  }

  SlowLink link() {
    return link;
  }

  KafkaConsumer<String, String> consumer(String... more) {
    return cluster.consumer(
        Stream.concat(Stream.of("bootstrap.servers=" + address()), Stream.of(more))
            .toArray(String[]::new));
  }

  void drill(Turnovers turnovers) throws Exception {
    for (Node each : List.of(copier, cluster.node(STANDBY_NODE))) {
      if (!each.isAlive()) {
        throw new Violation("the standby and its copier keep running", "see " + each.log());
      }
    }
    run("drill", "--max-age=30s");
    turnovers.add(Turnovers.Kind.DRILLS);
  }

  /// Promotes the standby while the cluster is still written to. Each group's results must then end
  /// exactly at its offsets.
  void promote() throws Exception {
    run("promote", "--force", "--execute");
    Map<Integer, Long> inputEnds;
    try (var consumer = consumer()) {
      inputEnds = endsOfLanes(consumer, Source.NUMBERS);
    }
    for (String group : EXACTLY_ONCE) {
      try (var consumer = consumer("group.id=" + group)) {
        Map<Integer, Long> ends = endsOfLanes(consumer, group);
        for (int lane = 0; lane < Source.LANES; lane++) {
          var input = new TopicPartition(Source.NUMBERS, lane);
          long offset =
              consumer.committed(Set.of(input)).get(input) instanceof OffsetAndMetadata found
                  ? found.offset()
                  : -1L;
          // A group that has read everything is moved past the offsets that the promotion skips.
          boolean isAtEnd = consumer.endOffsets(Set.of(input)).containsValue(offset);
          Sequence.requireEqual(
              "after the promotion, the offset of %s in %s".formatted(group, input),
              ends.getOrDefault(lane, 0L),
              isAtEnd ? inputEnds.getOrDefault(lane, 0L) : offset);
        }
      }
    }
    report.print("the promoted standby has each group's results up to its offsets");
  }

  /// The number after the last of each lane.
  private static Map<Integer, Long> endsOfLanes(
      KafkaConsumer<String, String> consumer, String topic) throws Exception {
    Replays.assign(consumer, topic);
    Map<TopicPartition, Long> offsets = consumer.endOffsets(consumer.assignment());
    Map<Integer, Long> ends = new HashMap<>();
    Replays.read(
        consumer,
        record -> {
          Numbered found = Numbered.parse(record.value());
          ends.put(found.lane(), found.n() + 1L);
        },
        () ->
            offsets.entrySet().stream()
                .allMatch(end -> consumer.position(end.getKey()) >= end.getValue()));
    return ends;
  }

  private void run(String command, String... options) throws Exception {
    String tool = cluster.file("build/barnabas").toString();
    cluster.run(
        Stream.concat(Stream.of(tool, "standby", command, "-b", address()), Stream.of(options))
            .toArray(String[]::new));
  }

  private String address() {
    return cluster.address(STANDBY_NODE, Port.BROKER);
  }
}
