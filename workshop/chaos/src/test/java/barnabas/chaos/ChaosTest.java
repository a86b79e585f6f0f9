package barnabas.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import barnabas.chaos.client.TransactionEnds;
import barnabas.chaos.fault.Cluster;
import barnabas.chaos.fault.ClusterFaults;
import barnabas.chaos.fault.Replicas;
import barnabas.chaos.fault.SingleBroker;
import barnabas.chaos.process.Plan;
import barnabas.chaos.process.Statistics;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs short versions of the scenarios of `./check chaos` against the real process.
@Tag("slow")
class ChaosTest {
  private static final Path HOME = Path.of(System.getProperty("barnabas.home", "../.."));
  private static final Path TARGET = Path.of(System.getProperty("chaos.target", "target"));

  /// Several as a rule, but a busy machine may take most of the time for one start.
  private static final int KILLS_MIN = 1;

  @Test
  void aBrokerThatIsKilledAgainAndAgainKeepsItsPromisesToStockClients() throws Exception {
    Statistics figures = holds("KILLS", 20);

    assertThat(figures.counted(SingleBroker.KILLS)).isGreaterThanOrEqualTo(KILLS_MIN);
  }

  @Test
  @Tag("long")
  void transactionsOfBothProtocolsHoldWhileBrokerAndClientsAreKilled() throws Exception {
    Statistics figures = holds("TRANSACTIONS", 5);

    assertThat(figures.counted(SingleBroker.KILLS)).isGreaterThanOrEqualTo(KILLS_MIN);
    assertThat(figures.counted(TransactionEnds.VERSION_2)).isPositive();
    assertThat(figures.counted(TransactionEnds.OLDER)).isPositive();
  }

  /// One cluster gets all faults, since its start and its final checks take most of the time.
  @Test
  @Tag("long")
  void aClusterGoesOnThroughFaultsOfProcessNetworkAndDiskAndItsReplicasEndTheSame()
      throws Exception {
    boolean privileged = hasNamespacesAndLoopDevices();
    String[] faults =
        privileged
            ? new String[] {"SIGKILL", "all links cut", "hung disk", "power cut"}
            : new String[] {"SIGKILL"};

    Statistics figures = holds("CLUSTER", 4, faults);

    assertThat(faults).allMatch(fault -> figures.counted(ClusterFaults.INJECTED + fault) > 0);
    assertThat(figures.counted(Cluster.FENCINGS)).isPositive();
    assertThat(figures.counted(Replicas.COMPARED)).isPositive();
    if (!privileged) {
      abort(
          "this machine cannot run the network and disk faults: they need root, namespaces and loop devices");
    }
  }

  /// If so, the test fails unless `workshop/chaos/bin/java` has started this JVM, as in Maven.
  private static boolean hasNamespacesAndLoopDevices() throws Exception {
    return new ProcessBuilder("sh", "-c", "unshare --net --mount losetup --find").start().waitFor()
        == 0;
  }

  private static Statistics holds(String kind, int seconds, String... faults) throws Exception {
    Files.createDirectories(TARGET);
    Path folder = Files.createTempDirectory(TARGET.toAbsolutePath(), "ruin");
    var plan =
        new Plan(
            HOME,
            "",
            folder,
            Long.getLong("chaos.seed", 3),
            kind,
            3,
            String.join(",", faults),
            1,
            seconds,
            1_500,
            60);
    var campaign = new Campaign(plan, System.out);

    var violation = campaign.play();

    campaign.figures().lines().forEach(System.out::println);
    assertThat(violation).as("what is left lies in %s", folder).isNull();
    campaign.clean();
    return campaign.figures();
  }
}
