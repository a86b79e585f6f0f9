package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class PreferredLeadersTest {
  @Test
  void aBrokerThatKeepsFailingWaitsLongerEachTimeUntilItHasLedForAWhile() {
    var three = new ThreeReplicas(3, Map.of("leader.imbalance.check.interval.seconds", "15"));
    three.nodes.stop(1);
    assertThat(comeBack(three)).isBetween(4_000L, 6_000L);

    three.nodes.kill(1);
    assertThat(comeBack(three)).isBetween(9_000L, 11_000L);
    three.nodes.kill(1);
    assertThat(comeBack(three)).isBetween(14_000L, 16_000L);

    three.world.runFor(121_000);
    three.nodes.kill(1);
    assertThat(comeBack(three)).isBetween(4_000L, 6_000L);
  }

  @Test
  void aLeaderThatSteppedAsideWaitsUntilItWouldDoSoAgain() {
    var three = new ThreeReplicas();
    three.cut(1, 2);
    three.cut(1, 3);
    three.nodes.await("another leads", () -> three.leader() != 1);

    three.world.wires().healAll();

    assertThat(awaitLead(three)).isBetween(25_000L, 31_000L);
  }

  @Test
  void leadersStayWhereTheyAreIfThatIsConfigured() {
    var three = new ThreeReplicas(3, Map.of("auto.leader.rebalance.enable", "false"));

    three.nodes.stop(1);
    three.nodes.start(1);
    three.world.runFor(10_000);

    assertThat(three.state().isr()).contains(1);
    assertThat(three.leader()).isNotEqualTo(1);
  }

  private static long comeBack(ThreeReplicas three) {
    three.awaitIsr(2, 3);
    three.nodes.start(1);
    return awaitLead(three);
  }

  /// For how many milliseconds broker 1 is in sync before it leads.
  private static long awaitLead(ThreeReplicas three) {
    three.awaitIsr(1, 2, 3);
    long beganNanos = three.world.nanos();
    three.nodes.await("broker 1 leads", () -> three.leader() == 1);
    return (three.world.nanos() - beganNanos) / 1_000_000;
  }
}
