package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.TierAccess;
import barnabas.log.retention.Hold;
import barnabas.replica.Partition;
import barnabas.replica.model.HoldPosition;
import barnabas.replica.model.HoldSettings;
import barnabas.replica.model.HoldState;
import barnabas.sim.ports.SimObjectStore;
import barnabas.wire.ErrorCode;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.FindCoordinatorResponse;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A hold moves back while a removal is under way that its earlier offset has allowed.
class HoldRacesTest extends HeldTopicRig {
  static LongStream fewSeeds() {
    return seeds().limit(Math.max(3, seeds().count() / 4));
  }

  @ParameterizedTest
  @MethodSource("fewSeeds")
  void aPollThatBeganBeforeAResetReleasesNothing(long askedNanos) {
    List<String> groups = List.of("g");
    var holds = new HoldState(new HoldSettings(groups, Hold.UNLIMITED), -1);
    HoldPosition position = holds.position("g");
    position.update(5, new HoldPosition.LogOffsets(0, 0, 5, true));
    holds.confirm(position);
    assertThat(holds.isStale(groups, askedNanos)).isFalse();

    holds.revoke(askedNanos);
    holds.release();

    assertThat(holds.isStale(groups, askedNanos)).isTrue();
    assertThat(holds.hold().offset()).isZero();
  }

  @ParameterizedTest
  @MethodSource("fewSeeds")
  void aResetIsAnsweredOnlyAfterARunningDeletion(long seed) {
    int leader = startApartFromCoordinator(seed, BY_TIME);
    write(3);
    commit("g", 3);
    nodes.world.runFor(RETENTION_MS - 7_000);

    nodes.machine(leader).medium("data").freezeUntil(nodes.world.nanos() + 12_000_000_000L);
    nodes.world.runFor(10_000);

    assertThatAResetStopsRemovals();
  }

  @ParameterizedTest
  @MethodSource("fewSeeds")
  void aRemoteDeletionThatWasDecidedBeforeAResetIsGivenUp(long seed) {
    start(seed, 1, Map.of());
    create(BY_TIME + " " + TIERED + " retention.holds=g");
    write(6);
    commit("g", 6);

    nodes.store.faults(new SimObjectStore.Faults(0, 0, 0, 0, 4_000));
    nodes.world.runFor(RETENTION_MS - 7_000 + new Random(seed * 7_919).nextInt(8_000));

    assertThatAResetStopsRemovals();
  }

  @ParameterizedTest
  @MethodSource("fewSeeds")
  void aCompactionThatBeganBeforeAResetKeepsItsTombstones(long seed) {
    int leader = startApartFromCoordinator(seed, COMPACTED);
    write(2);
    commit("g", 2);
    var log = new TierAccess(nodes.poll(leader, "t", 0, Partition::log));
    nodes.await("the pass that finds the tombstone", log::isCompacting);
    nodes.world.runFor(RETENTION_MS / 2);
    nodes.await("the pass that removes the tombstone", log::isCompacting);
    for (long step = 0; step < 5 * seed; step++) {
      nodes.world.step();
    }

    nodes.machine(leader).medium("data").freezeUntil(nodes.world.nanos() + 1_000_000_000L);

    assertThatAResetStopsRemovals();
  }

  @Test
  void askingForTheOffsetOfAHoldCancelsNoRemoval() {
    start(1, 1, Map.of());
    create(BY_TIME + " retention.holds=g");
    write(1);
    assertThat(fetchOffset("g")).isZero();
    int revocations = nodes.poll(1, "t", 0, each -> each.holds().revocations());

    assertThat(fetchOffset("g")).isZero();

    assertThat(nodes.<Integer>poll(1, "t", 0, each -> each.holds().revocations()))
        .isEqualTo(revocations);
  }

  @ParameterizedTest
  @MethodSource("fewSeeds")
  void aPollReleasesNothingBeyondTheOffsetOfAnOpenTransaction(long seed) {
    start(seed, 1, Map.of());
    create(BY_TIME + " retention.holds=g");
    write(2);
    commit("g", 2);
    var producer = new TransactionalCaller(nodes, "p", true);
    producer.topic = "t";
    nodes.await("a producer id", () -> producer.init() == ErrorCode.NONE);

    nodes.await("a commit", () -> producer.commitOffset(1) == ErrorCode.NONE);
    nodes.world.runFor(3_000);

    assertThat(nodes.<Long>poll(1, "t", 0, each -> each.hold().offset())).isEqualTo(1);
  }

  @ParameterizedTest
  @MethodSource("fewSeeds")
  void aResetFailsWhileARemovalOnItsCoordinatorsBrokerDoesNotEnd(long seed) {
    start(seed, 1, Map.of());
    create(BY_TIME + " retention.holds=g");
    write(2);
    commit("g", 2);
    nodes.world.runFor(3_000);
    nodes.poll(1, "t", 0, each -> each.holds().beginRemoval());

    assertThat(nodes.caller(1).commit(Requests.commit("g", "t", 0), 8))
        .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  }

  /// Starts two brokers, of which one has the topic and the other its hold's offsets.
  ///
  /// @return the topic's broker
  private int startApartFromCoordinator(long seed, String configs) {
    start(
        seed,
        2,
        Map.of(
            "offsets.topic.replication.factor",
            "1",
            "min.insync.replicas",
            "1",
            "log.cleaner.backoff.ms",
            "500"));
    nodes
        .caller(1)
        .call(
            FindCoordinatorRequest.DEFAULT.withCoordinatorKeys(List.of("g")),
            FindCoordinatorResponse.class);
    nodes.await("the offsets' topic", () -> nodes.image().topic("__consumer_offsets") != null);
    int leader = 3 - nodes.state("__consumer_offsets", 0).leader();
    String[] all = ("segment.ms=1000 retention.holds=g " + configs).split("[ =]", -1);
    nodes.submit(Requests.assignTopic("t", 1, List.of(leader), all));
    return leader;
  }

  private void assertThatAResetStopsRemovals() {
    commit("g", 0);
    long removed = removedByLeader();

    nodes.world.runFor(2 * RETENTION_MS);

    assertThat(removedByLeader()).isEqualTo(removed);
  }
}
