package barnabas.tools.transfer;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.client.CommittedOffset;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.state.GroupOffsets;
import barnabas.host.Server;
import barnabas.host.config.LocalNodes;
import barnabas.tools.Broker;
import barnabas.tools.CommandResult;
import barnabas.tools.connection.ConnectionOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An import into three nodes, whose leader changes.
class ImportIntoClusterTest {
  private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

  @TempDir Path folder;

  @Test
  void aCommittedOffsetGetsTheLeaderEpochOfTheRecordBeforeIt() throws Exception {
    List<String> failures = new CopyOnWriteArrayList<>();
    var nodes = LocalNodes.of(3, 0);
    var options = new ConnectionOptions();
    options.bootstrap = nodes.bootstrapServers();
    List<Server> running = new ArrayList<>(Server.start(nodes, folder, Map.of(), failures::add));
    try (var source = new Broker(folder.resolve("source"), Map.of("num.partitions", "1"));
        Endpoint target = Endpoints.patient(options, _ -> {})) {
      String[] copy = {"import", "--once", "--from", source.address, "-b", options.bootstrap};
      source.input("a\nb\n", "produce", "orders").done();
      CommandResult.of("", copy).done();
      running.remove(partition(target).leaderId() - 1).stopWithCluster();
      source.input("c\n", "produce", "orders").done();
      CommandResult.of("", copy).done();

      int current = partition(target).leaderEpoch();
      assertThat(current).isPositive();
      assertThat(Stream.of(1, 2, 3))
          .map(offset -> new TreeMap<>(Map.of(PARTITION, CommittedOffset.of(offset))))
          .flatMap(
              each ->
                  new GroupOffsets("readers", false, each).withEpochsOf(target).offsets().values())
          .map(CommittedOffset::leaderEpoch)
          .containsExactly(0, 0, current);
    } finally {
      running.forEach(Server::stopWithCluster);
    }
    assertThat(failures).isEmpty();
  }

  private static Topology.Partition partition(Endpoint cluster) {
    return requireNonNull(cluster.describe().topic(PARTITION.topic())).partitions().getFirst();
  }
}
