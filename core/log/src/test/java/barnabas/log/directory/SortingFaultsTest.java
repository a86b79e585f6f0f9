package barnabas.log.directory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.ReadResult;
import barnabas.log.TierAccess;
import barnabas.log.cache.CacheSettings;
import barnabas.log.file.Damage;
import barnabas.log.file.JournalFiles;
import barnabas.log.file.LogFiles;
import barnabas.log.journal.JournalRig;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.DiskFaults.Kind;
import barnabas.sim.ports.Mutant;
import barnabas.sim.ports.SimTuning;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A backlog is sorted while random operations lack file descriptors or disk space, or the power
/// fails.
final class SortingFaultsTest {
  private static final int SEEDS = Integer.getInteger("barnabas.seeds", 24);
  private static final int VALUE_BYTES = 4_000;
  private static final int RECORDS = 200;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noRecordIsLostAndNoIndexIsLeft(boolean lacksSpace) throws IOException {
    DiskFaults.Fault lack =
        lacksSpace ? DiskFaults.Fault.full() : new DiskFaults.Fails("Too many open files");
    Set<Kind> failing =
        lacksSpace ? Set.of(Kind.WRITE, Kind.DELETE) : Set.of(Kind.OPEN, Kind.FOLDER_SYNC);
    for (int seed = 0; seed < SEEDS; seed++) {
      var random = new SplittableRandom(seed);
      LogWorld w = withBacklog(seed);
      w.journal = w.journal.withBusyShare(2);
      w.restart();
      boolean isOpen = random.nextBoolean();
      if (!isOpen) {
        w.exit();
        w.start();
      }
      int percent = random.nextInt(5, 40);
      w.medium()
          .faults(
              each ->
                  failing.contains(each.kind())
                          && each.path().startsWith(LogWorld.LOG.folderName())
                          && random.nextInt(100) < percent
                      ? lack
                      : DiskFaults.Fault.NONE);

      w.world.runFor(isOpen ? random.nextInt(40_000) : random.nextInt(90_000, 100_000));
      w.medium().faults(DiskFaults.NONE);
      if (!isOpen) {
        w.open(LogWorld.LOG);
      }
      w.world.runFor(100_000);

      assertThat(CrashCycle.files(w.medium()))
          .as("seed %s", seed)
          .noneMatch(path -> path.endsWith(".extents"));
      w.appendSynced(LogWorld.value(RECORDS, VALUE_BYTES));
      assertSurviveAPowerCut(w, RECORDS + 1);
    }
  }

  @Test
  void aPowerCutBeforeTheSyncOfSortedBytesLosesNothing() {
    for (int seed = 0; seed < SEEDS; seed++) {
      LogWorld w = withBacklog(seed);
      w.journal = w.journal.withBusyShare(2);
      w.restart();
      int[] syncsLeft = {1 + seed % 3};
      w.medium()
          .faults(
              each ->
                  each.kind() == Kind.SYNC && each.path().endsWith(".log") && --syncsLeft[0] <= 0
                      ? new DiskFaults.Hangs()
                      : DiskFaults.Fault.NONE);
      w.until(() -> syncsLeft[0] <= 0);
      w.medium().faults(DiskFaults.NONE);

      assertSurviveAPowerCut(w, RECORDS);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLargeBacklogIsSortedOutOfTurnOnlyIfTheDiskHasSpace(boolean hasSpace) throws IOException {
    LogWorld w = withBacklog(1, 1 << 30, JournalFiles.BYTES_MAX / VALUE_BYTES * 11 / 10);
    long used = w.medium().usedBytes();
    w.medium().capacity(hasSpace ? 2 * used : used + used / 8);
    w.world.runFor(2_000);
    List<ReadResult> results = new ArrayList<>();

    w.onLoop(
        () ->
            new TierAccess(w.log)
                .read(0, 100_000, w.log.endOffset(), (result, _) -> results.add(result)));
    w.until(() -> !results.isEmpty());

    assertThat(results.getFirst() instanceof ReadResult.Batches).isEqualTo(hasSpace);
    assertThat(w.medium().size(LogFiles.segment(LogWorld.LOG, 0)) > 0).isEqualTo(hasSpace);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLostFileOfTheJournalCostsNoRecordThatWasSortedAlready(boolean isEmptied)
      throws IOException {
    LogWorld w = withBacklog(1, 1 << 30, 500);
    List<String> files = JournalRig.journalFiles(w.medium());
    w.exit();
    w.sortOnDisk(LogWorld.LOG, 0, 450 * VALUE_BYTES);
    w.medium().lose("clean-shutdown");
    if (isEmptied) {
      w.medium().cut(files.get(1), 0);
    } else {
      w.medium().lose(files.get(1));
    }
    w.start();

    assertSurviveAPowerCut(w, 500);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void aBadSectorCostsOnlyItsOwnRecordAndAPassingErrorNone(boolean passes, boolean isOpen)
      throws IOException {
    LogWorld w = withBacklog(1);
    w.exit();
    w.journal = w.journal.withBusyShare(2);
    w.start();
    if (isOpen) {
      w.open(LogWorld.LOG);
    }
    String file = JournalRig.journalFiles(w.medium()).getFirst();
    int bad = ISO_8859_1.decode(w.medium().bytes(file)).toString().indexOf("7:xxx");
    int[] failures = {0};
    w.medium()
        .faults(
            each ->
                each.kind() == Kind.READ
                        && each.path().equals(file)
                        && each.position() <= bad
                        && bad < each.position() + each.length()
                        && (!passes || failures[0]++ < 10)
                    ? DiskFaults.Fault.broken()
                    : DiskFaults.Fault.NONE);

    w.world.runFor(100_000);

    assertThat(CrashCycle.files(w.medium())).noneMatch(path -> path.endsWith(".extents"));
    if (isOpen) {
      assertThat(w.log.damages())
          .extracting(Damage::fromOffset)
          .isEqualTo(passes ? List.of() : List.of(7L));
    } else {
      w.open(LogWorld.LOG);
    }
    assertThat(
            IntStream.range(0, RECORDS)
                .filter(
                    offset ->
                        w.read(offset, 1, Long.MAX_VALUE, true) instanceof ReadResult.Refused))
        .isEqualTo(passes ? List.of() : List.of(7));
  }

  @Test
  void aStartThatTrustsUnsyncedSortedBytesIsNoticed() throws Exception {
    Object mutant = new Mutant("log.file.SegmentFile", "distrustSorted", "log").create(getClass());

    assertThat(Mutant.fails(mutant, "aPowerCutBeforeTheSyncOfSortedBytesLosesNothing")).isTrue();
  }

  private static void assertSurviveAPowerCut(LogWorld w, int records) {
    w.node.cutPower();
    w.start();
    w.open(LogWorld.LOG);
    List<String> expected =
        IntStream.range(0, records)
            .mapToObj(i -> i + "=" + LogWorld.value(i, VALUE_BYTES))
            .toList();
    assertThat(w.records(0, 100_000).equals(expected))
        .as("seed %s has all records", w.world.seed())
        .isTrue();
  }

  private static LogWorld withBacklog(int seed) {
    return withBacklog(seed, 200_000, RECORDS);
  }

  private static LogWorld withBacklog(int seed, int segmentBytes, int records) {
    var w = new LogWorld(seed, SimTuning.CALM);
    w.finalized = true;
    w.journal = w.journal.withBusyShare(0);
    w.cache = new CacheSettings(128 << 10, 16 << 10, 64 << 10);
    w.withLog(segmentBytes);
    for (int i = 0; i < records; i++) {
      w.appendSynced(LogWorld.value(i, VALUE_BYTES));
    }
    w.checkpoint();
    assertThat(CrashCycle.files(w.medium())).anyMatch(path -> path.endsWith(".extents"));
    return w;
  }
}
