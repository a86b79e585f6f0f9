package barnabas.log.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.CompactionConfig;
import barnabas.log.file.LogFiles;
import barnabas.sim.ports.SimTuning;
import java.io.IOException;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that compaction keeps the latest record of each key at its offset, retains and restores
/// nothing that it should not, and forgets no producer, wherever the process crashes. It runs many
/// seeds against a simple map.
@Tag("slow")
final class CompactionTest {

  private static final int SEEDS = Integer.getInteger("barnabas.seeds", 100);
  private static final int LIVES = 4;

  /// Disk operations from the last append to the end of what is compacted then, and some more.
  private static final int STEPS = 250;

  @Test
  void theLatestRecordOfEachKeyStaysWhateverEndsALife() {
    long gone = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      gone += run(seed);
    }
    assertThat(gone).isGreaterThan(SEEDS * 20L);
  }

  /// @return how many records compaction took away
  static long run(long seed) {
    CompactionRig rig = new CompactionRig(seed);
    rig.transactions = seed % 3 != 0;
    for (int i = 0; i < LIVES; i++) {
      live(rig);
    }
    boolean alive = rig.start() && new CompactionCheck(rig).run() && rig.rest(600);
    assertThat(alive).as("seed %s", seed).isTrue();
    CompactionCheck check = new CompactionCheck(rig);
    assertThat(check.run()).isTrue();
    return rig.history.tailMap(rig.log.startOffset()).size() - check.records().size();
  }

  private static void live(CompactionRig rig) {
    if (rig.random.chance(25)) {
      rig.node.cutPowerAfter(1 + rig.random.nextInt(200));
    }
    if (!rig.start() || !new CompactionCheck(rig).run()) {
      return;
    }
    if (rig.random.chance(60)) {
      rig.node.cutPowerAfter(1 + rig.random.nextInt(2_000));
    }
    for (int i = rig.random.nextInt(200); i > 0; i--) {
      rig.loop().post(rig::act);
      if (!rig.pass(rig.random.nextInt(10))) {
        return;
      }
    }
    if (!rig.pass(200) || !new CompactionCheck(rig).run()) {
      return;
    }
    switch (rig.random.nextInt(3)) {
      case 0 -> rig.node.cutPower();
      case 1 -> rig.node.kill();
      default -> {
        if (rig.stop()) {
          rig.node.kill();
        }
      }
    }
  }

  /// What of the unsynced survives differs from step to step, and from round to round.
  @Test
  void powerThatGoesAtAnyStepOfAPassCostsNothing() {
    for (int seed = 0; seed < Math.max(STEPS, SEEDS * 2); seed++) {
      int steps = 1 + seed % STEPS;
      CompactionRig rig =
          new CompactionRig(seed, SimTuning.CALM, CompactionConfig.ON.withDirtyRatioMin(0));
      assertThat(rig.start()).isTrue();
      rig.transactions = seed % 2 == 1;
      append(rig, 40);
      rig.node.cutPowerAfter(steps);
      rig.rest(400);
      if (rig.node.processRuns() == 1) {
        rig.node.cutPower();
      }
      String where = "seed %d, %d steps".formatted(seed, steps);
      assertThat(rig.start()).as(where).isTrue();
      assertThat(rig.swapsAndCopies()).as(where).isEmpty();
      assertThat(new CompactionCheck(rig).run()).as(where).isTrue();
      assertThat(rig.rest(400) && new CompactionCheck(rig).run()).as(where).isTrue();
    }
  }

  /// The rig's memory has room for less than twenty keys.
  @Test
  void aLogWithMoreKeysThanFitIntoMemoryIsGoneOverAFewTimesOnly() {
    CompactionRig rig = calm(CompactionConfig.ON);
    assertThat(rig.start()).isTrue();
    for (int i = 0; i < 600; i++) {
      String key = "key" + i * 7 % 500;
      assertThat(rig.onLoop(() -> rig.append(0, key, "value")) && rig.pass(1)).isTrue();
    }

    assertThat(rig.rest(5_000)).isTrue();

    assertThat(rig.passes()).isBetween(1L, 12L);
    assertThat(rig.bytesGoneOver()).isLessThan(4 * rig.log.sizeBytes());
    CompactionCheck check = new CompactionCheck(rig);
    assertThat(check.run()).isTrue();
    assertThat(check.records()).hasSizeBetween(500, 560);
  }

  @Test
  void aTombstoneGoesByItsTimeEvenWhereNothingNewComes() {
    CompactionRig rig = calm(CompactionConfig.ON.withDirtyRatioMin(0).withDeleteRetentionMs(5_000));
    assertThat(rig.start()).isTrue();
    append(rig, 60);
    assertThat(rig.rest(1_000)).isTrue();
    CompactionCheck early = new CompactionCheck(rig);
    assertThat(early.run()).isTrue();
    assertThat(tombstonesBeforeActive(rig, early)).isPositive();
    append(rig, 40);
    assertThat(rig.rest(1_000) && new CompactionCheck(rig).run()).isTrue();

    assertThat(rig.rest(6_000)).isTrue();

    CompactionCheck late = new CompactionCheck(rig);
    assertThat(late.run()).isTrue();
    assertThat(tombstonesBeforeActive(rig, late)).isZero();
  }

  @Test
  void onceTombstonesAreGoneThereIsNoReasonForAnotherPass() {
    CompactionRig rig = calm(CompactionConfig.ON.withDirtyRatioMin(0).withDeleteRetentionMs(1_000));
    assertThat(rig.start()).isTrue();
    assertThat(rig.onLoop(() -> rig.append(0, "gone", "stays", "value"))).isTrue();
    for (int i = 0; i < 60; i++) {
      assertThat(rig.onLoop(() -> rig.append(1, "other", "value")) && rig.pass(1)).isTrue();
    }
    assertThat(rig.rest(5_000)).isTrue();

    long passes = rig.passes();
    assertThat(rig.rest(5_000)).isTrue();

    assertThat(rig.passes()).isEqualTo(passes);
    CompactionCheck check = new CompactionCheck(rig);
    assertThat(check.run()).isTrue();
    assertThat(check.records()).doesNotContainKey(0L).containsKey(1L);
  }

  @Test
  void aRestartForgetsNeitherWhatIsCompactedNorWhenTombstonesGo() {
    CompactionRig rig = calm(CompactionConfig.ON.withDirtyRatioMin(0).withDeleteRetentionMs(5_000));
    assertThat(rig.start()).isTrue();
    append(rig, 60);
    assertThat(rig.rest(1_000)).isTrue();
    long compactedTo = rig.registry.compactions().of(rig.log.id()).compactedTo();
    assertThat(compactedTo).isPositive();
    rig.node.kill();

    assertThat(rig.start() && rig.rest(100)).isTrue();

    assertThat(rig.registry.compactions().of(rig.log.id()).compactedTo()).isEqualTo(compactedTo);
    assertThat(rig.passes()).isZero();
    assertThat(rig.rest(6_000)).isTrue();
    CompactionCheck late = new CompactionCheck(rig);
    assertThat(late.run()).isTrue();
    assertThat(tombstonesBeforeActive(rig, late)).isZero();
  }

  @Test
  void whatACheckpointAndSnapshotsSaidIsFoundAgainInACompactedLog() throws IOException {
    CompactionRig rig = calm(CompactionConfig.ON.withDirtyRatioMin(0));
    assertThat(rig.start()).isTrue();
    append(rig, 60);
    assertThat(rig.rest(1_000)).isTrue();
    append(rig, 10);
    rig.loseCheckpointAndSnapshots();

    assertThat(rig.start() && new CompactionCheck(rig).run()).isTrue();
    assertThat(rig.log.damages()).isEmpty();
  }

  @Test
  void aProducerIsKnownByItsLastBatchThoughNoRecordOfItStays() throws IOException {
    CompactionRig rig = calm(CompactionConfig.ON.withDirtyRatioMin(0));
    assertThat(rig.start()).isTrue();
    assertThat(rig.onLoop(() -> rig.append(0, "k", "old"))).isTrue();
    for (int i = 0; i < 60; i++) {
      assertThat(rig.onLoop(() -> rig.append(1, "k", "new")) && rig.pass(1)).isTrue();
    }
    assertThat(rig.rest(1_000)).isTrue();
    rig.loseCheckpointAndSnapshots();

    assertThat(rig.start()).isTrue();

    CompactionCheck check = new CompactionCheck(rig);
    assertThat(check.run()).isTrue();
    assertThat(check.records()).doesNotContainKey(0L);
  }

  @Test
  void whatTheJournalStillHoldsOfSegmentsIsVoidOnceTheyAreWrittenAnew() throws IOException {
    CompactionRig rig = calm(CompactionConfig.ON.withDirtyRatioMin(0));
    assertThat(rig.start()).isTrue();
    appendTogether(rig, 60);
    assertThat(rig.rest(1_000)).isTrue();
    assertThat(rig.registry.compactions().of(rig.log.id()).compactedTo()).isPositive();
    appendTogether(rig, 3);
    rig.loseCheckpointAndSnapshots();

    assertThat(rig.start() && new CompactionCheck(rig).run()).isTrue();
    assertThat(rig.log.damages()).isEmpty();
  }

  @Test
  void whereALogWasCutIsVoidOnceThatSegmentIsWrittenAnew() throws IOException {
    CompactionRig rig = calm(CompactionConfig.ON.withDirtyRatioMin(0));
    assertThat(rig.start()).isTrue();
    append(rig, 30);
    assertThat(rig.onLoop(() -> rig.truncate(rig.log.endOffset() - 1)) && rig.pass(20)).isTrue();
    append(rig, 60);
    assertThat(rig.rest(1_000)).isTrue();
    assertThat(rig.registry.compactions().of(rig.log.id()).compactedTo()).isPositive();
    rig.loseCheckpointAndSnapshots();

    assertThat(rig.start() && new CompactionCheck(rig).run()).isTrue();
    assertThat(rig.log.damages()).isEmpty();
  }

  @Test
  void aPassCoversTheSegmentsThatWereClosedSinceTheLastCheckpoint() {
    CompactionRig rig = calm(CompactionConfig.ON);
    rig.checkpointMs = 3_600_000;
    assertThat(rig.start()).isTrue();
    append(rig, 100);

    assertThat(rig.rest(1_000)).isTrue();

    assertThat(rig.passes()).isOne();
    assertThat(rig.registry.compactions().of(rig.log.id()).compactedTo())
        .isEqualTo(rig.log.segmented().segments().active().baseOffset());
  }

  @Test
  void nothingIsCompactedBelowTheDirtyRatio() {
    CompactionRig rig = calm(CompactionConfig.ON.withDirtyRatioMin(1));
    assertThat(rig.start()).isTrue();
    append(rig, 60);

    assertThat(rig.rest(2_000)).isTrue();

    CompactionCheck check = new CompactionCheck(rig);
    assertThat(check.run()).isTrue();
    assertThat(check.records().keySet()).isEqualTo(rig.history.keySet());
  }

  /// Nothing but their neighbours and the epochs tells of damage in these: a copy would have hidden
  /// it.
  @ParameterizedTest
  @CsvSource({"base offset,7", "leader epoch,15"})
  void aSegmentWithDamageIsLeftAlone(String field, int position) throws IOException {
    CompactionRig rig =
        calm(CompactionConfig.ON.withDirtyRatioMin(0).withLags(3_000, Long.MAX_VALUE));
    assertThat(rig.start()).isTrue();
    append(rig, 60);
    assertThat(rig.rest(1_000) && rig.stop()).isTrue();
    rig.node.kill();
    String first = LogFiles.segment(CompactionRig.LOG, 0);
    rig.node.medium(CompactionRig.DISK).flipBit(first, position, 1);

    assertThat(rig.start() && rig.rest(6_000)).isTrue();

    assertThat(rig.passes()).as(field).isZero();
  }

  @Test
  void recordsStayUntilTheyAreOldEnough() {
    CompactionRig rig =
        calm(CompactionConfig.ON.withDirtyRatioMin(0).withLags(3_000, Long.MAX_VALUE));
    assertThat(rig.start()).isTrue();
    append(rig, 60);
    assertThat(rig.rest(2_500)).isTrue();
    CompactionCheck early = new CompactionCheck(rig);
    assertThat(early.run()).isTrue();
    assertThat(early.records().keySet()).isEqualTo(rig.history.keySet());

    assertThat(rig.rest(2_500)).isTrue();

    CompactionCheck late = new CompactionCheck(rig);
    assertThat(late.run()).isTrue();
    assertThat(late.records()).hasSizeLessThan(rig.history.size());
  }

  @Test
  void oldRecordsDontWaitForTheDirtyRatio() {
    CompactionRig rig = calm(CompactionConfig.ON.withDirtyRatioMin(1).withLags(0, 6_000));
    assertThat(rig.start()).isTrue();
    append(rig, 60);
    assertThat(rig.rest(2_500)).isTrue();
    CompactionCheck early = new CompactionCheck(rig);
    assertThat(early.run()).isTrue();
    assertThat(early.records().keySet()).isEqualTo(rig.history.keySet());

    assertThat(rig.rest(6_000)).isTrue();

    CompactionCheck late = new CompactionCheck(rig);
    assertThat(late.run()).isTrue();
    TreeSet<String> keys = new TreeSet<>();
    rig.history.values().forEach(entry -> keys.add(entry.key()));
    assertThat(late.records()).hasSizeLessThanOrEqualTo(keys.size());
  }

  private static CompactionRig calm(CompactionConfig how) {
    return new CompactionRig(7, SimTuning.CALM, how);
  }

  @Test
  void anotherWayOfCompactingHoldsAtOnce() {
    CompactionRig rig =
        new CompactionRig(7, SimTuning.CALM, CompactionConfig.ON.withDirtyRatioMin(0));
    assertThat(rig.start()).isTrue();
    rig.directory.compact(looking(3_600_000));
    append(rig, 100);
    rig.rest(400);
    long before = rig.passes();

    rig.directory.compact(looking(5));
    rig.rest(400);

    assertThat(rig.passes()).isGreaterThan(before);
    assertThat(before).isZero();
  }

  private static CompactorSettings looking(long backoffMs) {
    return new CompactorSettings(true, backoffMs, 1 << 20, 0.9, Double.MAX_VALUE, 400);
  }

  private static void append(CompactionRig rig, int batches) {
    for (int i = 0; i < batches; i++) {
      assertThat(rig.onLoop(rig::append)).isTrue();
      assertThat(rig.pass(1)).isTrue();
    }
  }

  /// Appends in one turn, so that the journal keeps all of it for long.
  private static void appendTogether(CompactionRig rig, int batches) {
    assertThat(
            rig.onLoop(
                () -> {
                  for (int i = 0; i < batches; i++) {
                    rig.append();
                  }
                }))
        .isTrue();
  }

  private static long tombstonesBeforeActive(CompactionRig rig, CompactionCheck check) {
    long active = rig.registry.compactions().of(rig.log.id()).compactedTo();
    return check.records().headMap(active).values().stream()
        .filter(entry -> entry.value() == null)
        .count();
  }
}
