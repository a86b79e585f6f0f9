package barnabas.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.Mutant;
import barnabas.sim.ports.SimRandomness;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests a log directory's durability over many seeds, however its process ends. After each start,
/// every acknowledged batch is present byte for byte, nothing else is served, and data that was
/// found once stays. If bits are flipped or files truncated at rest, corruption may be reported
/// instead.
///
/// Three cases are undetectable and not required. First, the end of a file that was truncated or
/// corrupted after a kill looks like an unwritten end, once neither the journal nor an intact
/// checkpoint covers it. Second, a flipped bit in the header bytes that a batch's CRC omits goes
/// unnoticed after the last checkpoint. Third, a log's metadata is lost once both copies are gone,
/// which is logged.
///
/// [CrashSeeds] runs more seeds and traces a single one.
@Tag("slow")
final class CrashTest {
  private static final int SEEDS = Integer.getInteger("barnabas.seeds", 200);
  private static final int FEW_SEEDS = Math.min(SEEDS, 40);
  private static final int MUTANT_SEEDS = 40;
  private static final int LIVES = 6;

  @Test
  void whatWasAcknowledgedSurvivesKillsAndPowerCutsAtAnyStep() {
    assertThat(runSeeds(Kind.CRASHES, FEW_SEEDS)).isGreaterThan(FEW_SEEDS * 50L);
  }

  @Test
  void whatWasAcknowledgedSurvivesFailedSyncsAndWritesAndFullDisks() {
    assertThat(runSeeds(Kind.FAILURES, FEW_SEEDS)).isPositive();
  }

  @Test
  void aStopEndsAlthoughItsLastFramesFindNoDiskSpace() {
    assertThat(run(88, Kind.FAILURES, CrashTrace.UNTOLD)).isPositive();
  }

  @Test
  void damageAtRestIsReportedOrWithoutEffect() {
    assertThat(runSeeds(Kind.DAMAGE, FEW_SEEDS)).isPositive();
  }

  @Test
  void allOfItTogetherCostsNothingButWhatWasDamaged() {
    assertThat(runSeeds(Kind.STORMS, FEW_SEEDS)).isPositive();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void theSameHoldsWithMoreSeeds(Kind kind) {
    assertThat(runSeeds(kind, SEEDS)).isGreaterThan(kind == Kind.CRASHES ? SEEDS * 50L : 0);
  }

  /// Beyond those that run anyway.
  @Test
  void seedsThatFailedOnceHold() {
    for (long seed : new long[] {1021, 1546, 1901, 1923, 1968, 1994, 2085, 2823}) {
      run(seed, Kind.STORMS, CrashTrace.UNTOLD, DiskFaults.NONE, false);
    }
    for (long seed : new long[] {848, 1565, 2285, 3850}) {
      run(seed, Kind.DAMAGE, CrashTrace.UNTOLD, DiskFaults.NONE, false);
    }
  }

  @Test
  void damageInASegmentOfAnUnfinishedSwapIsReported() {
    run(878, Kind.STORMS, CrashTrace.UNTOLD);
  }

  @Test
  void aTornWriteBeforeTheFirstCheckpointIsNotDamage() {
    run(CrashRig.VOLUME_SEEDS + 94, Kind.FAILURES, CrashTrace.UNTOLD);
  }

  @Test
  void groupNumbersStayAboveTheJournalFloorsAfterDamage() {
    run(245, Kind.DAMAGE, CrashTrace.UNTOLD);
  }

  /// A broken build for each sync that could be left out: the disk says that it did it, and didn't.
  /// Shows that the tests above would notice.
  @Test
  void anAcknowledgementBeforeTheSyncOfTheJournalIsNoticed() {
    assertThat(seedsUntilNoticed(DiskFaults.Kind.DURABLE_WRITE)).isLessThan(MUTANT_SEEDS);
  }

  @Test
  void aSyncOfFilesLeftOutIsNoticed() {
    assertThat(seedsUntilNoticed(DiskFaults.Kind.SYNC)).isLessThan(MUTANT_SEEDS);
  }

  @Test
  void aSyncOfFoldersLeftOutIsNoticed() {
    assertThat(seedsUntilNoticed(DiskFaults.Kind.FOLDER_SYNC)).isLessThan(MUTANT_SEEDS);
  }

  @ParameterizedTest
  @CsvSource({"cache.Flush, deleteIndexes", "file.SegmentFile, syncExtents"})
  void aMissingSafeguardOnAVolumeIsNoticed(String type, String method) throws Exception {
    Object mutant = new Mutant("log." + type, method, "log").create(getClass());

    assertThat(Mutant.fails(mutant, "runOnVolumes")).isTrue();
  }

  void runOnVolumes() {
    for (int seed = 0; seed < 10 * MUTANT_SEEDS; seed++) {
      run(CrashRig.VOLUME_SEEDS + seed, Kind.CRASHES, CrashTrace.UNTOLD);
    }
  }

  private static int seedsUntilNoticed(DiskFaults.Kind lyingAbout) {
    for (int seed = 0; seed < MUTANT_SEEDS; seed++) {
      try {
        run(
            seed,
            Kind.CRASHES,
            CrashTrace.UNTOLD,
            DiskFaults.always(new DiskFaults.Lies(), lyingAbout),
            false);
      } catch (AssertionError noticed) {
        return seed;
      }
    }
    return MUTANT_SEEDS;
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    assertThat(hash(5)).isEqualTo(hash(5)).isNotEqualTo(hash(6));
  }

  /// @return offsets that were acknowledged
  private static long runSeeds(Kind kind, int seeds) {
    return LongStream.concat(
            LongStream.range(0, seeds),
            LongStream.range(0, seeds / 2).map(seed -> CrashRig.VOLUME_SEEDS + seed))
        .parallel()
        .map(seed -> run(seed, kind, CrashTrace.UNTOLD))
        .sum();
  }

  private static long hash(long seed) {
    CrashRig rig = new CrashRig(seed, CrashTrace.UNTOLD);
    rig.powerFails = true;
    CrashCycle incarnation = new CrashCycle(rig);
    incarnation.live(List.of(CrashCycle.End.values()));
    incarnation.live(List.of(CrashCycle.End.values()));
    return rig.world.hash();
  }

  /// Runs a seed to its end.
  ///
  /// @return offsets that were acknowledged
  static long run(long seed, Kind kind, CrashTrace scenario) {
    return run(seed, kind, scenario, DiskFaults.NONE, seed % 3 != 0);
  }

  private static long run(
      long seed, Kind kind, CrashTrace scenario, DiskFaults usual, boolean transactions) {
    CrashRig rig = new CrashRig(seed, scenario);
    rig.usual = usual;
    rig.transactions = transactions;
    rig.replicated = transactions && seed % 2 == 1;
    rig.powerFails = kind.powerFails;
    failNoMore(rig);
    CrashCycle incarnation = new CrashCycle(rig);
    for (int number = 0; number < LIVES; number++) {
      if (kind.fails && rig.random.chance(50)) {
        failSometimes(rig);
      }
      CrashCycle.End end = incarnation.live(kind.ends());
      scenario.report(rig, "the life before ended: " + end);
      failNoMore(rig);
      if (kind.damages) {
        new CrashDamage(rig, end).run();
      }
    }
    incarnation.verifyAtRest();
    if (rig.replicated) {
      rig.logs.forEach(log -> new CrashReplica(rig, log).repairAll());
    }
    if (kind.powerFails) {
      rig.node.cutPower();
    } else {
      rig.node.kill();
    }
    incarnation.verifyAtRest();
    return rig.logs.stream().mapToLong(log -> log.acknowledged).sum();
  }

  /// From some operation on, the disk fails now and then, or has no room.
  private static void failSometimes(CrashRig rig) {
    rig.failing = true;
    SimRandomness random = rig.random;
    if (random.chance(30)) {
      rig.node.medium(CrashRig.DISK).capacity(300_000L + random.nextInt(200_000));
      return;
    }
    int[] left = {random.nextInt(400)};
    DiskFaults.Kind[] kinds = DiskFaults.Kind.values();
    DiskFaults.Kind failing =
        random.chance(50) ? DiskFaults.Kind.SYNC : kinds[random.nextInt(kinds.length)];
    rig.faults(
        operation ->
            --left[0] < 0 && operation.kind() == failing
                ? DiskFaults.Fault.broken()
                : DiskFaults.Fault.NONE);
  }

  private static void failNoMore(CrashRig rig) {
    rig.failing = false;
    rig.faults(rig.usual);
    rig.node.medium(CrashRig.DISK).capacity(1L << 40);
  }

  /// What befalls the disk in a run.
  enum Kind {
    /// Kills, power cuts and clean stops.
    CRASHES(true, false, false),
    /// The same with failing operations and full disks.
    FAILURES(true, true, false),
    /// Kills and clean stops with damage at rest after each.
    DAMAGE(false, false, true),
    /// All of it.
    STORMS(true, true, true);

    private final boolean powerFails;
    private final boolean fails;
    private final boolean damages;

    Kind(boolean powerFails, boolean fails, boolean damages) {
      this.powerFails = powerFails;
      this.fails = fails;
      this.damages = damages;
    }

    private List<CrashCycle.End> ends() {
      return powerFails
          ? List.of(CrashCycle.End.values())
          : List.of(CrashCycle.End.KILL, CrashCycle.End.STOP);
    }
  }
}
