package barnabas.log.directory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.log.PartitionLog;
import barnabas.log.ReadResult;
import barnabas.log.cache.CacheSettings;
import barnabas.log.file.Damage;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.ReadPlan.Purpose;
import barnabas.log.journal.JournalFormat;
import barnabas.log.journal.JournalRig;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.DiskFaults.Kind;
import barnabas.sim.ports.DiskFaults.Operation;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimTuning;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Two logs whose appends are interleaved in a journal that is always busy.
final class BacklogTest {
  private static final LogId OTHER = new LogId(LogWorld.LOG.topicId(), 4);
  private static final int VALUE_BYTES = 4_000;
  private static final long ERASE_DELAY_MS = 600_000;

  private final LogWorld w = new LogWorld(1, SimTuning.CALM);
  private final List<Operation> operations = new ArrayList<>();
  private PartitionLog other;

  BacklogTest() {
    w.finalized = true;
    w.journal =
        w.journal.withBusyShare(0).withBoundedBytesMax(1 << 20).withEraseDelayMs(ERASE_DELAY_MS);
    w.cache = new CacheSettings(256 << 10, 16 << 10, 64 << 10);
    w.start();
    w.create(OTHER);
    other = w.log;
    w.create(LogWorld.LOG);
    w.medium()
        .faults(
            each -> {
              operations.add(each);
              return DiskFaults.Fault.NONE;
            });
  }

  @ParameterizedTest
  @EnumSource(CrashCycle.End.class)
  void aBacklogIsReadFromTheJournalAlsoAfterARestart(CrashCycle.End end) throws IOException {
    appendToBoth(500);
    w.checkpoint();
    appendToBoth(100);
    assertAllRecords(600);

    end(end);
    w.start();
    w.open(LogWorld.LOG);

    assertAllRecords(600);
    assertThat(w.medium().size(LogFiles.segment(LogWorld.LOG, 0))).isZero();
  }

  @Test
  void aStartReadsOnlyWhatFollowsTheLastCheckpoint() {
    appendToBoth(2_000);
    w.checkpoint();
    appendToBoth(10);
    w.node.kill();
    operations.clear();

    w.start();

    assertThat(
            operations.stream()
                .filter(each -> each.kind() == Kind.READ && each.path().startsWith("journal/"))
                .map(Operation::path)
                .distinct())
        .hasSizeBetween(1, 3);
    assertThat(JournalRig.journalFiles(w.medium())).hasSizeGreaterThan(15);
  }

  @Test
  void aDeletedLogIsNeverWrittenTwiceAndTheOtherIsSortedToFreeItsFiles() throws IOException {
    appendToBoth(1_000);
    long before = journalBytes();

    delete(OTHER);
    w.world.runFor(10_000);

    // The batches of two files may stay dead. They take a third of six files, and one is a spare.
    assertThat(before).isGreaterThanOrEqualTo(12 << 20);
    assertThat(journalBytes()).isLessThanOrEqualTo(7 << 20);
    assertThat(operations)
        .noneMatch(
            each -> each.kind() == Kind.WRITE && each.path().equals(LogFiles.segment(OTHER, 0)));
    assertAllRecords(1_000);
  }

  @Test
  void aFullDiskFreesItselfOnceALogIsDeleted() throws IOException {
    appendToBoth(1_000);
    w.fillDisk();
    while (w.heard.stream().noneMatch(event -> event.startsWith("undone"))) {
      w.append(LogWorld.value((int) w.log.endOffset(), VALUE_BYTES));
      w.world.runFor(1_000);
    }
    int count = (int) w.log.safeOffset();
    w.medium().capacity(w.medium().usedBytes() + 1_000);
    w.world.runFor(2_000);
    assertThat(w.registry.space().freeBytes()).isZero();

    delete(OTHER);
    w.world.runFor(10_000);
    assertThat(w.registry.space().freeBytes()).isPositive();
    for (int i = 0; i < 500; i++) {
      w.appendSynced(LogWorld.value(count + i, VALUE_BYTES));
    }

    assertAllRecords(count + 500);
  }

  @Test
  void aDiskThatHasFilledUpDuringAStopFreesItselfToo() throws IOException {
    appendToBoth(1_000);
    w.exit();
    w.fillDisk();
    w.start();
    w.open(LogWorld.LOG);

    delete(OTHER);
    w.world.runFor(10_000);

    for (int i = 0; i < 500; i++) {
      w.appendSynced(LogWorld.value(1_000 + i, VALUE_BYTES));
    }
    assertAllRecords(1_500);
  }

  @Test
  void aStartWithoutTheJournalsFolderIsRefusedUntilThatIsBack() {
    appendToBoth(200);
    w.exit();
    w.onDisk(
        folder -> {
          folder.rename("journal", "aside");
          return true;
        });

    assertThatThrownBy(w::start).hasStackTraceContaining("the folder 'journal' is missing");

    w.onDisk(
        folder -> {
          folder.rename("aside", "journal");
          return true;
        });
    w.start();
    w.open(LogWorld.LOG);
    assertAllRecords(200);
  }

  @ParameterizedTest
  @EnumSource(CrashCycle.End.class)
  void aStartWithoutAnyOneFileOfABacklogIsRefusedUntilThatIsBack(CrashCycle.End end)
      throws IOException {
    appendToBoth(200);
    w.checkpoint();
    end(end);
    SimMedium.Image whole = w.medium().image();
    List<String> files = filesWithRecords();
    assertThat(files).hasSizeGreaterThan(2);

    for (String file : files) {
      List<String> names = w.medium().list("");
      long reserveBytes = w.medium().size(LogFiles.RESERVE);
      w.medium().lose(file);
      assertThatThrownBy(w::start).hasStackTraceContaining("the file " + file + " is missing");
      assertThat(w.medium().list("")).isEqualTo(names);
      assertThat(w.medium().size(LogFiles.RESERVE)).isEqualTo(reserveBytes);
      w.medium().revert(file, whole);
    }

    w.start();
    w.open(LogWorld.LOG);
    assertAllRecords(200);
  }

  @Test
  void recordsThatAreGivenUpAreKnownAsDamagedWithoutARead() throws IOException {
    appendToBoth(200);
    w.exit();
    String file = filesWithRecords().get(1);
    String text = ISO_8859_1.decode(w.medium().bytes(file)).toString();
    w.medium().lose(file);
    w.medium().createEmpty("journal.lost");

    for (int start = 0; start < 2; start++) {
      w.start();
      w.open(LogWorld.LOG);
      w.world.runFor(2_000);

      assertThat(w.medium().exists("journal.lost")).isFalse();
      assertThat(damagedOffsets())
          .isEqualTo(
              LongStream.range(0, 200)
                  .filter(
                      offset -> Pattern.compile("(?<![0-9])" + offset + ":x").matcher(text).find())
                  .boxed()
                  .toList());
      w.exit();
    }
  }

  @Test
  void aLogsFolderFromBeforeTheSortingIsKnownAsDamagedWithoutARead() throws IOException {
    appendToBoth(200);
    w.exit();
    SimMedium.Image older = w.medium().image();
    w.journal = w.journal.withBusyShare(2);
    w.start();
    w.open(OTHER);
    w.open(LogWorld.LOG);
    w.world.runFor(120_000);
    w.exit();
    w.medium().revert(LogWorld.LOG.folderName(), older);

    w.journal = w.journal.withBusyShare(0);
    w.start();
    w.open(LogWorld.LOG);
    w.world.runFor(2_000);

    assertThat(damagedOffsets()).hasSize(200);
  }

  @ParameterizedTest
  @EnumSource(CrashCycle.End.class)
  void aCopyWithoutTheEmptyFilesHasAllRecords(CrashCycle.End end) throws IOException {
    appendToBoth(200);
    w.checkpoint();
    appendToBoth(20);
    end(end);
    String segment = LogFiles.segment(LogWorld.LOG, 0);
    assertThat(w.medium().size(segment)).isZero();
    w.medium().lose(segment);

    w.start();
    w.open(LogWorld.LOG);

    assertAllRecords(220);
  }

  @ParameterizedTest
  @EnumSource(CrashCycle.End.class)
  void aFullDiskFreesItselfAlsoIfAnotherProgramTakesWhatAStartFrees(CrashCycle.End end)
      throws IOException {
    appendToBoth(1_000);
    w.checkpoint();
    end(end);
    w.fillDisk();
    w.start();
    w.fillDisk();
    w.open(LogWorld.LOG);

    delete(OTHER);
    w.world.runFor(10_000);

    for (int i = 0; i < 500; i++) {
      w.appendSynced(LogWorld.value(1_000 + i, VALUE_BYTES));
    }
    assertAllRecords(1_500);
  }

  @Test
  void aDeletedLogsRecordsLeaveTheJournal() throws IOException {
    w.onLoop(() -> other.append(LogWorld.batch(0, 0, 1_000, "a secret").bytes()));
    appendToBoth(200);
    assertThat(journalText()).contains("a secret");

    delete(OTHER);
    w.world.runFor(ERASE_DELAY_MS + 10_000);

    assertThat(journalText()).doesNotContain("a secret");
    assertAllRecords(200);
  }

  @Test
  void aLogThatNobodyOpensDoesNotKeepTheJournalsFiles() throws IOException {
    appendToBoth(500);
    w.journal = w.journal.withBusyShare(2);
    w.restart();

    w.world.runFor(120_000);

    assertThat(journalBytes()).isLessThan(3 << 20);
    w.open(OTHER);
    assertAllRecords(500);
  }

  @Test
  void aLogThatIsSetAsideHasAllItsRecordsInItsFolder() throws IOException {
    appendToBoth(100);
    long size = other.sizeBytes();
    w.restart();
    List<String> names = new ArrayList<>();

    w.onLoop(() -> w.registry.setAside(OTHER, Outcome.of(names::add, LogWorld::fail)));
    w.until(() -> !names.isEmpty());

    assertThat(w.medium().size(names.getFirst() + "/" + LogFiles.segmentName(0))).isEqualTo(size);
  }

  @Test
  void aFetchDoesNotSortBecauseOthersWaitLongForTheDisk() throws IOException {
    appendToBoth(500);
    w.medium()
        .faults(
            DiskFaults.always(
                new DiskFaults.LateUntil(w.loop().nanos() + 5_000_000_000L), Kind.READ));
    List<ReadResult> results = new ArrayList<>();

    for (PartitionLog log : List.of(other, w.log)) {
      w.onLoop(
          () ->
              log.fetch(0, 1 << 20, 500, false, Purpose.FETCH, (result, _) -> results.add(result)));
      w.world.runFor(3_000);
    }

    assertThat(results.stream().map(result -> w.bytes(result).hasRemaining()))
        .containsExactly(false, true);
    assertThat(w.medium().size(LogFiles.segment(LogWorld.LOG, 0))).isZero();
  }

  @Test
  void aTruncationSortsNothing() throws IOException {
    appendToBoth(500);
    List<Long> ends = new ArrayList<>();

    w.onLoop(() -> w.log.truncate(300, () -> true, Outcome.of(ends::add, LogWorld::fail)));
    w.until(() -> !ends.isEmpty());
    appendToBoth(50);
    w.node.cutPower();
    w.start();
    w.open(LogWorld.LOG);

    assertAllRecords(350);
    assertThat(w.medium().size(LogFiles.segment(LogWorld.LOG, 0))).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLargeOrUnsyncedAppendDoesNotWaitForTheBacklogToBeSorted(boolean isRelaxed)
      throws IOException {
    appendToBoth(100);
    w.onLoop(() -> w.log.settings(w.settings.withFlush(isRelaxed ? 1_000 : 1, Long.MAX_VALUE)));
    String value = LogWorld.value(100, isRelaxed ? 10 : 200_000);

    w.appendSynced(value);
    w.restart();

    assertThat(w.records(100, 1 << 20)).containsExactly("100=" + value);
    assertThat(w.medium().size(LogFiles.segment(LogWorld.LOG, 0))).isZero();
  }

  @Test
  void aDamagedFrameCostsOnlyItsOwnRecords() throws IOException {
    appendToBoth(200);
    String file = JournalRig.journalFiles(w.medium()).getFirst();
    String text = ISO_8859_1.decode(w.medium().bytes(file)).toString();
    w.medium().flipBit(file, text.indexOf("7:xxx", text.indexOf("7:xxx") + 1), 1);

    List<Integer> refused =
        IntStream.range(0, 200)
            .filter(
                offset -> {
                  ReadResult result = w.read(offset, 1, Long.MAX_VALUE, true);
                  return result instanceof ReadResult.Refused
                      || !LogWorld.records(w.bytes(result)).equals(List.of(record(offset)));
                })
            .boxed()
            .toList();

    assertThat(refused).containsExactly(7);
    assertThat(w.log.damages())
        .singleElement()
        .returns(7L, Damage::fromOffset)
        .returns(8L, Damage::toOffset);
  }

  @Test
  void untilTheUpgradeIsFinalizedTheBacklogStaysSmallAndAStopLeavesARing() throws IOException {
    LogWorld early = new LogWorld(1, SimTuning.CALM);
    early.journal = w.journal;
    early.withLog(1 << 30);
    for (int i = 0; i < 1_000; i++) {
      early.appendSynced(LogWorld.value(i, VALUE_BYTES));
    }
    assertThat(JournalRig.journalFiles(early.medium())).hasSizeLessThanOrEqualTo(3);

    early.stop();

    assertThat(early.medium().size(LogFiles.segment(LogWorld.LOG, 0)))
        .isEqualTo(early.log.sizeBytes());
    assertThat(CrashCycle.files(early.medium()))
        .noneMatch(path -> path.startsWith("journal/") || path.endsWith(".extents"));
    assertThat(early.medium().bytes(JournalFormat.FILE).getInt(8)).isEqualTo(4);
  }

  /// The other log comes first in each group.
  private void appendToBoth(int count) {
    for (int i = 0; i < count; i++) {
      w.onLoop(
          () ->
              List.of(other, w.log)
                  .forEach(
                      log ->
                          log.append(
                              LogWorld.batch(
                                      log.endOffset(),
                                      0,
                                      1_000,
                                      LogWorld.value((int) log.endOffset(), VALUE_BYTES))
                                  .bytes())));
      w.until(() -> w.log.safeOffset() == w.log.endOffset());
    }
  }

  private void delete(LogId log) {
    List<LogId> deleted = new ArrayList<>();
    w.onLoop(() -> w.registry.delete(log, Outcome.of(deleted::add, LogWorld::fail)));
    w.until(() -> !deleted.isEmpty());
  }

  private void end(CrashCycle.End end) {
    switch (end) {
      case STOP -> w.exit();
      case KILL -> w.node.kill();
      case POWER_CUT -> w.node.cutPower();
    }
  }

  private List<String> filesWithRecords() throws IOException {
    List<String> files = new ArrayList<>();
    for (String path : JournalRig.journalFiles(w.medium())) {
      if (ISO_8859_1.decode(w.medium().bytes(path)).toString().contains(":xxx")) {
        files.add(path);
      }
    }
    return files;
  }

  private List<Long> damagedOffsets() {
    return w.log.damages().stream()
        .flatMap(each -> LongStream.range(each.fromOffset(), each.toOffset()).boxed())
        .sorted()
        .distinct()
        .toList();
  }

  private void assertAllRecords(int count) {
    assertThat(w.records(0, 100_000))
        .isEqualTo(IntStream.range(0, count).mapToObj(BacklogTest::record).toList());
  }

  private static String record(int offset) {
    return offset + "=" + LogWorld.value(offset, VALUE_BYTES);
  }

  private long journalBytes() throws IOException {
    return journalText().length();
  }

  private String journalText() throws IOException {
    var text = new StringBuilder();
    for (String path : JournalRig.journalFiles(w.medium())) {
      text.append(ISO_8859_1.decode(w.medium().bytes(path)));
    }
    return text.toString();
  }
}
