package barnabas.coordinator;

import barnabas.coordinator.assignment.FakeTopics;
import barnabas.coordinator.assignment.TopicCatalogue;
import barnabas.coordinator.membership.ConsumerGroupSettings;
import barnabas.coordinator.membership.GroupSettings;
import barnabas.coordinator.state.GroupMemory;
import barnabas.log.retention.TrustedClock;
import barnabas.sim.ports.SimNode;
import barnabas.world.Loop;

/// Creates group coordinators on simulated loops.
final class TestCoordinators {

  static GroupCoordinator create(
      SimNode node, Loop loop, GroupSettings settings, TopicCatalogue topics, MemoryLog log) {
    return new GroupCoordinator(
        0,
        loop,
        node.randomness(),
        settings,
        new GroupMemory(1 << 24, 1 << 24),
        new TrustedClock(loop.wallMs(), loop.nanos()),
        topics,
        new FakeTopics(),
        log);
  }

  /// A coordinator with its log loaded.
  static GroupCoordinator loaded(
      SimNode node, ConsumerGroupSettings settings, TopicCatalogue topics, MemoryLog log) {
    var coordinator =
        create(node, node.loop("loop"), TestSettings.withConsumer(settings), topics, log);
    coordinator.load(refusal -> {});
    return coordinator;
  }

  private TestCoordinators() {}
}
