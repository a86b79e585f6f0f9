package barnabas.tools.reassignment;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.admin.cluster.MoveThrottle;
import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.ToolLoop;
import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.DiskSnapshot;
import barnabas.client.ClientSettings;
import barnabas.host.Server;
import barnabas.host.config.LocalNodes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Broker 3 stops after a command has taken its snapshots.
class StoppingBrokerTest {
  private static final long WAIT_NANOS = 30_000_000_000L;

  @TempDir Path folder;
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final List<Server> running = new ArrayList<>();
  private LocalNodes nodes;
  private BlockingAdmin admin;
  private ClusterSnapshot cluster;
  private DiskSnapshot disks;

  @BeforeEach
  void takeSnapshotsAndStopABroker() throws Exception {
    nodes = LocalNodes.of(3, 0);
    running.addAll(Server.start(nodes, folder, Map.of(), failures::add));
    Map<String, String> settings = Map.of("bootstrap.servers", nodes.bootstrapServers());
    admin = new BlockingAdmin(new ToolLoop(settings), ClientSettings.of(settings), true);
    await(
        "all brokers are online",
        () -> {
          cluster = ClusterSnapshot.current(admin);
          disks = DiskSnapshot.of(admin, cluster);
          return disks.isOnline(1) && disks.isOnline(2) && disks.isOnline(3);
        });
    running.removeLast().stopWithCluster();
  }

  @AfterEach
  void stop() {
    admin.close();
    running.forEach(Server::stopWithCluster);
    assertThat(failures).isEmpty();
  }

  @Test
  void planningSkipsTheBroker() {
    assertThat(new MoveThrottle(admin, cluster, 1_000L).isWanted()).isTrue();

    disks.readLimits(admin);

    assertThat(List.of(1, 2, 3)).filteredOn(disks::isOnline).containsExactly(1, 2);
    assertThat(disks.replicasMax(1)).isLessThan(Long.MAX_VALUE);
  }

  @Test
  void theBrokerIsCordonedWhenItReturns() throws Exception {
    Step cordon = Step.cordon(cluster, disks, List.of(3)).getFirst();

    assertThat(cordon.action().apply(admin)).isEqualTo("node 3 is cordoned");

    running.add(Server.start(nodes.keys(3, folder), failures::add));
    await("broker 3 is cordoned", () -> DiskSnapshot.of(admin, List.of(3)).isCordoned(3));
  }

  private static void await(String what, BooleanSupplier condition) {
    for (long began = System.nanoTime(); !condition.getAsBoolean(); ) {
      assertThat(System.nanoTime() - began).as(what).isLessThan(WAIT_NANOS);
    }
  }
}
