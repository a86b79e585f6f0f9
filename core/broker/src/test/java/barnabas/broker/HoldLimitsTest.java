package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.measure.Lag;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.Holds;
import barnabas.wire.ConsumerGroupHeartbeatResponse;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A hold gives way at its limits, and the health tells of it before and after.
class HoldLimitsTest extends HeldTopicRig {
  @ParameterizedTest
  @ValueSource(strings = {BY_TIME, BY_TIME + " " + TIERED, COMPACTED, COMPACTED + " " + TIERED})
  void aHoldGivesWayAtItsAgeAfterAWarning(String kind) {
    startHeld(kind + " retention.hold.max.ms=300000");
    write(4);
    commit("slow", 1);

    nodes.world.runFor(3 * RETENTION_MS);
    assertThat(lags()).singleElement().matches(lag -> !lag.endangered());
    nodes.world.runFor(230_000);
    assertThat(lags()).singleElement().matches(Lag::endangered);
    assertThat(removedOffsets()).allMatch(offset -> offset <= 1);

    nodes.world.runFor(200_000);
    assertThat(removedOffsets()).allMatch(offset -> offset > 1);
    assertThat(problems()).contains(ProblemKind.HOLD_EXCEEDED);
  }

  @ParameterizedTest
  @ValueSource(strings = {BY_TIME, BY_TIME + " " + TIERED})
  void aHoldGivesWayAtItsSize(String kind) {
    startHeld(kind + " retention.hold.max.bytes=" + 5 * RECORD_BYTES);
    commit("slow", 0);

    write(10);
    nodes.world.runFor(5 * RETENTION_MS);

    assertThat(removedOffsets()).containsExactly(5L);
  }

  @Test
  void aHoldBeyondTheLimitOfTheLagPollIsAProblem() {
    start(1, 1, Map.of("offsets.retention.minutes", "60"));
    create(BY_TIME);
    nodes.createTopic("wide", 100);
    for (int i = 0; i <= 200; i++) {
      commit(Requests.commit("g" + i, "wide", IntStream.range(0, 100), 0, ""));
    }
    nodes.world.runFor(60_000);
    assertThat(problems()).isEmpty();

    // The groups are polled in the order of their names.
    nodes.configure(ConfigResource.topic("wide"), Holds.GROUPS, "g99");
    nodes.world.runFor(60_000);

    assertThat(problems()).containsExactly(ProblemKind.HOLD_UNWATCHED);
  }

  @Test
  void aHoldWarnsAndThenGivesWayBeforeTheDiskIsFull() {
    startHeld(BY_TIME);
    write(8);
    commit("slow", 0);

    limitDisk(1, 4);
    nodes.world.runFor(3 * RETENTION_MS);
    assertThat(removedOffsets()).containsExactly(0L);
    assertThat(problems()).containsExactly(ProblemKind.HOLD_LACKS_SPACE);

    limitDisk(1, 1.5);
    nodes.world.runFor(5 * RETENTION_MS);
    assertThat(removedOffsets()).containsExactly(8L);
    assertThat(problems()).containsExactly(ProblemKind.HOLD_EXCEEDED);
  }

  @Test
  void aGroupIsWarnedByTheOrdinaryRetentionIfTheDiskIsNearlyFullAlready() {
    startHeld("retention.ms=300000");
    write(8);
    commit("slow", 0);
    limitDisk(1, 1.5);

    nodes.world.runFor(270_000);

    assertThat(lags()).singleElement().matches(Lag::endangered);
    assertThat(removedOffsets()).containsExactly(0L);
  }

  @Test
  void aHoldDoesNotFillTheDiskWhileUploadsAreSwitchedOff() {
    holdObjectsWithoutUploads();
    write(4);

    limitDisk(1, 4);
    nodes.world.runFor(3 * RETENTION_MS);
    assertThat(removedOffsets()).containsExactly(0L);
    assertThat(problems()).containsExactly(ProblemKind.HOLD_LACKS_SPACE);

    limitDisk(1, 1.5);
    nodes.world.runFor(5 * RETENTION_MS);
    assertThat(removedOffsets()).containsExactly(8L);
  }

  @Test
  void aNearlyFullDiskLeavesHeldObjectsThatTakeNoneOfIt() {
    holdObjectsWithoutUploads();

    limitDisk(1, 1.5);
    nodes.world.runFor(5 * RETENTION_MS);

    assertThat(removedOffsets()).containsExactly(0L);
  }

  @Test
  void aGroupThatIsNoHoldIsToldOfItsLossUntilItMoves() {
    start(1, 1, Map.of("offsets.retention.minutes", "60"));
    create("retention.ms=100000");
    write(4);
    commit("slow", 1);

    nodes.world.runFor(200_000);
    assertThat(problems()).containsExactly(ProblemKind.GROUP_LOST_RECORDS);

    commit("slow", 4);
    nodes.world.runFor(70_000);
    assertThat(problems()).isEmpty();
  }

  @Test
  void aRunningGroupThatHasMovedToAnotherTopicIsNotEndangered() {
    start(1, 1, Map.of("offsets.retention.minutes", "60"));
    create("retention.ms=100000");
    nodes.createTopic("next", 1);
    write(4);
    commit("g", 1);

    for (int i = 0; i < 20; i++) {
      askCoordinator(
          "g",
          caller ->
              caller
                  .call(
                      Requests.subscribe("m", "next", 1_000), ConsumerGroupHeartbeatResponse.class)
                  .errorCode());
      nodes.world.runFor(10_000);
      assertThat(lags()).singleElement().matches(lag -> !lag.endangered());
      assertThat(problems()).isEmpty();
    }
    assertThat(removedOffsets()).containsExactly(4L);
  }

  @Test
  void aNewReaderOfACompactedTopicHasLostNoTombstones() {
    start(1, 1, Map.of());
    create(COMPACTED);
    write(6);
    nodes.world.runFor(5 * RETENTION_MS);
    assertThat(removedOffsets()).allMatch(offset -> offset > 2);
    nodes.configure(ConfigResource.topic("t"), Holds.GROUPS, "slow");
    nodes.world.runFor(3_000);

    commit("slow", 1);
    nodes.world.runFor(RETENTION_MS);

    assertThat(problems()).isEmpty();
  }

  @Test
  void theSizeLimitOfTombstonesHasAWarning() {
    startHeld("delete.retention.ms=1000 retention.hold.max.bytes=" + 5 * RECORD_BYTES);
    write(4);
    nodes.configure(ConfigResource.topic("t"), "cleanup.policy", "compact");
    write(2);
    commit("slow", 4);

    nodes.world.runFor(3 * RETENTION_MS);

    assertThat(lags()).singleElement().matches(Lag::endangered);
    assertThat(removedOffsets()).containsExactly(0L);
  }

  @Test
  void manyWarningsDoNotHideALoss() {
    start(1, 1, Map.of());
    var shard = nodes.node(1).shards().getFirst();
    create(BY_TIME + " retention.holds=slow retention.hold.max.ms=1");
    write(2);
    commit("slow", 0);
    shard
        .loop()
        .post(
            () -> {
              for (int i = 0; i < 1_000; i++) {
                var warning = new Problem(ProblemKind.HOLD_WITHOUT_OFFSET, "t" + i, "", "", "");
                shard.problems().report(warning, 10 * RETENTION_MS);
              }
            });

    nodes.world.runFor(3 * RETENTION_MS);

    assertThat(problems()).contains(ProblemKind.HOLD_EXCEEDED).hasSize(101);
  }

  @Test
  void aMisspeltHoldIsReportedOnceItKeepsExpiredRecords() {
    start(1, 1, Map.of());
    create(BY_TIME + " retention.holds=slwo");
    write(2);
    assertThat(problems()).isEmpty();

    nodes.world.runFor(2 * RETENTION_MS);

    assertThat(problems()).containsExactly(ProblemKind.HOLD_WITHOUT_OFFSET);
    assertThat(removedOffsets()).containsExactly(0L);
  }

  @ParameterizedTest
  @ValueSource(strings = {BY_TIME, BY_TIME + " " + TIERED})
  void aHoldWithoutAnOffsetIsWarnedAndToldOfItsLoss(String kind) {
    startHeld(kind + " retention.hold.max.ms=300000");
    write(4);

    nodes.world.runFor(3 * RETENTION_MS);
    assertThat(problems()).containsExactly(ProblemKind.HOLD_WITHOUT_OFFSET);
    nodes.world.runFor(230_000);
    assertThat(problems()).containsExactly(ProblemKind.HOLD_ENDANGERED);
    assertThat(removedOffsets()).containsExactly(0L);
    nodes.world.runFor(200_000);
    assertThat(problems()).containsExactly(ProblemKind.HOLD_EXCEEDED);

    commit("slow", 4);
    nodes.world.runFor(RETENTION_MS);
    assertThat(problems()).isEmpty();
  }

  /// Starts one broker, and creates the topic with the hold `slow`.
  private void startHeld(String configs) {
    start(1, 1, Map.of());
    create(configs + " retention.holds=slow");
  }

  /// Uploads four records that the hold keeps, and then switches uploads off.
  private void holdObjectsWithoutUploads() {
    startHeld(BY_TIME + " " + TIERED);
    write(4);
    commit("slow", 0);
    nodes.world.runFor(RETENTION_MS);
    nodes.configure(ConfigResource.topic("t"), "local.retention.ms", "-2");
    nodes.configure(ConfigResource.topic("t"), "remote.log.copy.disable", "true");
  }
}
