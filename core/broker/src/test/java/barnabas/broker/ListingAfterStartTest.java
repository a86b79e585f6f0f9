package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.session.SessionLimits;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.FindCoordinatorResponse;
import barnabas.wire.ListGroupsRequest;
import barnabas.wire.ListGroupsResponse;
import barnabas.wire.OffsetCommitResponse;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A node serves while it still creates its partitions, a slice in each turn.
class ListingAfterStartTest {
  private static final int GROUPS = 20;

  @Test
  void theFirstListingHasAllGroups() {
    var node = new OneNode(new SimWorld(2), 1, SessionLimits.DEFAULT, Map.of());
    // Its name sorts before that of the offsets topic.
    node.createTopic("Flights", 9_000);
    Caller caller = node.caller();
    caller.call(FindCoordinatorRequest.DEFAULT.withKey("x"), 3, FindCoordinatorResponse.class);
    node.world.runFor(1_000);
    for (int i = 0; i < GROUPS; i++) {
      caller.call(
          Requests.commit("group-" + i, "Flights", IntStream.of(0), 0, ""),
          8,
          OffsetCommitResponse.class);
    }

    node.machine.cutPower();
    node.start();

    assertThat(node.caller().call(ListGroupsRequest.DEFAULT, 4, ListGroupsResponse.class).groups())
        .hasSize(GROUPS);
  }
}
