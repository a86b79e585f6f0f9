package barnabas.client;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests a member of the classic protocol whose application processes records slowly.
class ClassicMemberTest {
  private static final Map<String, String> SETTINGS =
      Map.of(
          // Commits would be signs of life as well.
          "enable.auto.commit", "false",
          "session.timeout.ms", "6000",
          "heartbeat.interval.ms", "500",
          "max.poll.interval.ms", "20000");

  private final SimWorld world = new SimWorld(11, SimTuning.ROUGH);
  private final FaultProxy front = new FaultProxy(world.node("front"), RealBroker.ADDRESS);
  private final RealBroker broker = new RealBroker(world, front.address);

  @Test
  void whoTakesLongerThanItsSessionToGiveUpIsWaitedFor() {
    Reading first = joined("c1");
    first.takesItsTime(15_000);

    Reading second = joined("c2");
    assertThat(world.runUntil(() -> first.scenario.contains("revoked 3"), 20_000)).isTrue();
    boolean early = world.runUntil(() -> !second.assigned.isEmpty(), 14_000);

    assertThat(early).isFalse();
    assertThat(world.runUntil(() -> first.assigned.size() + second.assigned.size() == 3, 9_000))
        .isTrue();
    assertThat(first.scenario).startsWith("assigned 3", "revoked 3").doesNotContain("lost 3");
  }

  @Test
  void whoTakesLongerThanARebalanceMayIsGivenUp() {
    Reading first = joined("c1");
    first.takesItsTime(60_000);

    Reading second = joined("c2");
    assertThat(world.runUntil(() -> first.scenario.contains("revoked 3"), 20_000)).isTrue();
    boolean early = world.runUntil(() -> !second.assigned.isEmpty(), 19_000);

    assertThat(early).isFalse();
    assertThat(world.runUntil(() -> !second.assigned.isEmpty(), 10_000)).isTrue();
    assertThat(world.runUntil(() -> first.scenario.contains("lost 3"), 2_000)).isTrue();
  }

  @Test
  void aStaticLeaderThatComesBackRebalancesOnlyIfItsTopicHasGrown() {
    Map<String, String> named = Map.of("group.instance.id", "one");
    joined("first", named).close();
    Reading unchanged = joined("second", named);
    world.runFor(2_000);
    List<String> scenario = List.copyOf(unchanged.scenario);
    unchanged.close();
    SimNode node = world.node("admin");
    Admin admin = Clients.admin(node, Map.of("bootstrap.servers", front.address.toString()));

    admin.createPartitions("t", 5, new Answer<>());
    world.runFor(1_000);
    Reading back = joined("third", named);
    world.runFor(5_000);

    assertThat(scenario).containsExactly("assigned 3");
    assertThat(back.assigned).hasSize(5);
  }

  private Reading joined(String name) {
    return joined(name, SETTINGS);
  }

  private Reading joined(String name, Map<String, String> settings) {
    Reading reading = new Reading(world, name, front.address, "g", settings);
    reading.run(consumer -> consumer.subscribe(List.of("t")));
    assertThat(world.runUntil(() -> !reading.scenario.isEmpty() || name.equals("c2"), 20_000))
        .isTrue();
    return reading;
  }
}
