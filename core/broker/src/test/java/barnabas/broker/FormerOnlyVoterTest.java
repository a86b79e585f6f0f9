package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.SimMedium;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node returns with a copy of its disk from the time when it was the only voter, and so elects
/// itself.
final class FormerOnlyVoterTest {
  private static final String TOPIC = "orders";

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void theNodeStopsAndTheOtherNodesKeepTheirRecords(int seed) {
    var cluster = new LostQuorum(seed, 3);
    Nodes nodes = cluster.nodes;
    cluster.create(TOPIC, 1, 2, 3);
    cluster.commit(TOPIC, "old");
    cluster.end(1, 2, 3);
    cluster.recover(1);
    nodes.start(1);
    nodes.stop(1);
    SimMedium.Image copy = cluster.disk(1).image();
    nodes.start(1);
    List.of(2, 3).forEach(cluster::rejoin);
    nodes.start(2, 3);
    cluster.awaitVoters(1, 1, 2, 3);
    cluster.awaitInSync(TOPIC, 3);
    cluster.commit(TOPIC, "new");
    cluster.end(1);
    cluster.world.runFor(seed % 2 * 20_000);

    cluster.disk(1).become(copy);
    nodes.launch(1);
    cluster.world.runFor(30_000);

    assertThat(nodes.failures).containsOnlyKeys(1);
    assertThat(nodes.failures.get(1)).contains("older copy");
    cluster.commit(TOPIC, "later");
    assertThat(cluster.highWatermark(TOPIC)).isEqualTo(3);
  }
}
