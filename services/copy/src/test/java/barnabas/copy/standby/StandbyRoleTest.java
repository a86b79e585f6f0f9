package barnabas.copy.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.admin.text.ToolFailure;
import barnabas.broker.peer.LogEndsFound.LogEnd;
import barnabas.broker.standby.PointAnswers;
import barnabas.client.CommittedOffset;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.state.GroupOffsets;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.StandbyState.Order;
import barnabas.metadata.image.StandbyState.Role;
import barnabas.metadata.image.Topic;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The rules that brokers enforce for a cluster's role.
class StandbyRoleTest {
  private static final TopicPartition INPUT = new TopicPartition("input", 0);

  private final SimWorld world = new SimWorld(1);
  private final SimulatedCluster cluster =
      new SimulatedCluster(
          world,
          "east",
          3,
          Map.of("offsets.retention.minutes", "1", "offsets.retention.check.interval.ms", "1000"));
  private final Site site = new SimulatedCommand(world.node("admin"), System.err).site(cluster, "");
  private final Endpoint user = site.endpoint();

  @BeforeEach
  void createTopics() {
    Applications.createTopics(user);
  }

  @Test
  void aCommandOfAnEarlierEpochChangesNothing() {
    Claim first = site.join(become(Role.CLOSING, Role.CLOSED, Role.STANDBY));
    commit(first.endpoint(), 1);

    become(Role.STANDBY);

    assertRefused(ErrorCode.PRODUCER_FENCED, () -> commit(first.endpoint(), 2));
    assertRefused(ErrorCode.PRODUCER_FENCED, () -> first.fence(site.topics().values()));
    assertRefused(ErrorCode.PRODUCER_FENCED, () -> first.delete(site.topics().values()));
    assertThat(committed()).containsExactly(1L);
  }

  @Test
  void onlyOneOfTwoCommandsThatHaveReadTheSameStateChangesIt() {
    StandbyState read = become(Role.CLOSING, Role.CLOSED, Role.STANDBY);

    StandbyState winner = site.setRole(read, Role.PROMOTING);

    assertThat(site.setRole(read, Role.PROMOTING)).as("a repeated request").isEqualTo(winner);
    assertRefused(
        ErrorCode.PRODUCER_FENCED,
        () -> site.store(read.next(Role.STANDBY, "other", read.source()), false));
    assertRefused(ErrorCode.INVALID_REQUEST, () -> site.setRole(winner, Role.STANDBY));
  }

  @Test
  void aClusterWithTopicsBecomesAStandbyOnlyThroughClosing() {
    assertRefused(ErrorCode.INVALID_REQUEST, () -> become(Role.STANDBY));
  }

  @Test
  void aClosedClusterAcknowledgesNoCommitThatItsSuccessorWouldLack() {
    become(Role.CLOSING);
    commit(user, 1);

    become(Role.CLOSED);

    assertRefused(ErrorCode.POLICY_VIOLATION, () -> commit(user, 2));
  }

  @Test
  void theRetentionOfOffsetsBeginsAtThePromotion() {
    become(Role.CLOSING, Role.CLOSED, Role.STANDBY);
    commit(user, 1);
    world.runFor(120_000);

    become(Role.PROMOTING, Role.PRIMARY);

    world.runFor(50_000);
    assertThat(committed()).containsExactly(1L);
    world.runFor(15_000);
    assertThat(committed()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 7, 3_000_005})
  void aPromotionRaisesTheLeaderEpochsAboveThoseOfTheSource(int ofSource) {
    StandbyState promoting = become(Role.CLOSING, Role.CLOSED, Role.PROMOTING);

    site.open(promoting, ofSource);
    site.open(promoting, ofSource);

    world.runFor(1_000);
    assertThat(cluster.image().topic(INPUT.topic()).partitions())
        .allSatisfy(each -> assertThat(each.leaderEpoch()).isEqualTo(ofSource + 1_000));
  }

  @Test
  void aPointHasNoEndFromALeaderThatWasDeposedMeanwhile() {
    Topic input = cluster.image().topic(INPUT.topic());
    PartitionState before = input.partitions().getFirst();
    List<LogEnd> ends = List.of(new LogEnd(input.id(), 0, before.leaderEpoch(), 0, 7, 0, 0));
    var answers =
        new PointAnswers("", List.of(), ends, Map.of(Order.RECORDS, ends), List.of(), List.of());
    assertThat(endOfInput(answers)).isEqualTo(7);

    cluster.machines.get(before.leader() - 1).kill();
    world.runFor(20_000);

    assertThat(endOfInput(answers)).isEqualTo(-1);
  }

  private long endOfInput(PointAnswers answers) {
    return PointModel.at(answers.point(cluster.image(), 0), INPUT).endOffset();
  }

  private StandbyState become(Role... roles) {
    for (Role role : roles) {
      site.setRole(site.state(), role);
      world.runFor(100);
    }
    return site.state();
  }

  private static void commit(Endpoint sender, long offset) {
    var offsets = Map.of(INPUT, CommittedOffset.of(offset));
    sender.<String>ask((one, reply) -> one.groups().commit("g", offsets, reply));
  }

  private List<Long> committed() {
    return GroupOffsets.of(user, "g", false).offsets().values().stream()
        .map(CommittedOffset::offset)
        .toList();
  }

  private static void assertRefused(ErrorCode code, Runnable request) {
    assertThatThrownBy(request::run)
        .isInstanceOfSatisfying(ToolFailure.class, e -> assertThat(e.code()).isEqualTo(code));
  }
}
