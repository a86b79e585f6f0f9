package barnabas.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.command.ElectLeaders;
import barnabas.sim.ports.Mutant;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.FindCoordinatorResponse;
import barnabas.wire.JoinGroupRequest;
import barnabas.wire.JoinGroupResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// An unclean election of the group coordinator loses a classic group's last generation.
final class LostGenerationTest {
  private static final String OFFSETS = "__consumer_offsets";

  private final LostQuorum cluster =
      new LostQuorum(
          1,
          5,
          Map.of(
              "offsets.topic.num.partitions",
              "1",
              "offsets.topic.replication.factor",
              "2",
              "min.insync.replicas",
              "1"));
  private final Nodes nodes = cluster.nodes;

  @Test
  void aGenerationIsNotReused() {
    nodes
        .caller(1)
        .call(FindCoordinatorRequest.DEFAULT.withKey("g"), 3, FindCoordinatorResponse.class);
    String member = join("", "first").memberId();
    List<Integer> replicas = nodes.state(OFFSETS, 0).replicas();
    nodes.stop(replicas.getLast());
    int lost = join(member, "second").generationId();
    nodes.stop(replicas.getFirst());
    nodes.start(replicas.getLast());
    cluster.world.runFor(15_000);
    nodes.submit(new ElectLeaders(true, null));

    int next = join(member, "third").generationId();

    assertThat(next).isGreaterThan(lost);
    assertThat(join(member, "fourth").generationId()).isEqualTo(next + 1);
  }

  @Test
  void theTestRevealsAMissingSafeguard() throws Exception {
    Object mutant =
        new Mutant("coordinator.classic.LiveGroup", "mayHaveLostAfter", "coordinator", "broker")
            .create(getClass());

    assertThat(Mutant.fails(mutant, "aGenerationIsNotReused")).isTrue();
  }

  private JoinGroupResponse join(String member, String metadata) {
    cluster.world.runFor(2_000);
    var protocol =
        new JoinGroupRequest.JoinGroupRequestProtocol("p", UTF_8.encode(metadata), List.of());
    var request =
        JoinGroupRequest.DEFAULT
            .withGroupId("g")
            .withMemberId(member)
            .withSessionTimeoutMs(60_000)
            .withRebalanceTimeoutMs(60_000)
            .withProtocolType("test")
            .withProtocols(List.of(protocol));
    return nodes.caller(nodes.state(OFFSETS, 0).leader()).call(request, 3, JoinGroupResponse.class);
  }
}
