package barnabas.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.coordinator.assignment.ClusterTopics;
import barnabas.metadata.image.ClusterImage;
import barnabas.sim.ports.SimLoop;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A coordinator belongs to one loop.
class OwnLoopTest {

  @Test
  void whoeverCallsFromElsewhereIsStopped() {
    SimWorld world = new SimWorld(1);
    SimNode node = world.node("n");
    SimLoop loop = node.loop("loop");
    GroupCoordinator coordinator =
        TestCoordinators.create(
            node,
            loop,
            TestSettings.GROUPS,
            new ClusterTopics(ClusterImage.EMPTY, null, _ -> 0),
            new MemoryLog());

    List<String> reasons = new ArrayList<>();
    node.loop("other")
        .post(
            () -> {
              try {
                coordinator.load(_ -> {});
              } catch (IllegalStateException stopped) {
                reasons.add(stopped.getMessage());
              }
            });
    world.runFor(10);

    assertThat(reasons).containsExactly("loop was used on other");
  }
}
