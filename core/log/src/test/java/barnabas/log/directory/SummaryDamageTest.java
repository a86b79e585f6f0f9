package barnabas.log.directory;

import static barnabas.log.directory.LogWorld.LOG;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.ReadResult;
import barnabas.log.file.CompactedFile;
import barnabas.log.file.Damage;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogTasks;
import barnabas.log.file.PurgedFile;
import barnabas.log.file.SummaryFile;
import barnabas.log.readiness.Need;
import barnabas.log.recovery.LogInspection;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests damage to the files `summaries` and `small-logs`, and their offline inspection.
class SummaryDamageTest extends UnloadFixture {
  @Test
  void aDamagedSlotLosesNothing() throws IOException {
    for (String value : List.of("a", LARGE)) {
      stoppedWith(value);
      w.medium().flipBit(SummaryFile.NAME, 40, 0);
      w.restart();

      assertThat(w.records(0, 1 << 20)).containsExactly("0=" + value);
      delete();
      w.node.kill();
    }
  }

  @Test
  void withoutSummariesALogDoesNotReturnToAnEarlierBlock() throws IOException {
    crowdedWith();
    w.onLoop(() -> w.log.whenReady(Need.READ, _ -> {}));
    w.until(() -> w.log.isReady(Need.READ));
    w.stopAndStart();
    delete();
    w.crowd();
    w.create(new LogId(LOG.topicId(), 0));
    w.create(LOG);
    append("new");
    w.stop();
    w.medium().lose(SummaryFile.NAME);
    w.restart();

    assertThat(w.records(0, 1 << 20)).containsExactly("0=new");
  }

  @Test
  void aDamagedBatchOfASmallLogIsNotServedAndItsOffsetIsNotReused() throws IOException {
    stoppedWith("a", "b");
    w.medium().flipBit(SummaryFile.SMALL_LOGS, FIRST_BATCH + 30, 0);
    w.restart();

    assertThat(w.read(0, 1 << 20, 2, true)).isInstanceOf(ReadResult.Refused.class);
    assertThat(w.records(1, 1 << 20)).containsExactly("1=b");
    assertThat(append("c")).isEqualTo(2);
  }

  /// The epochs are 0, 2 and 4. The flipped bit leaves them in ascending order.
  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void aSmallLogsFirstAndLastEpochAreRestoredFromItsSlot(int damaged) throws IOException {
    crowdedWith();
    for (int offset = 0; offset < 3; offset++) {
      append(LogWorld.batch(offset, 2 * offset, w.node.wallMs(), "a"));
    }
    int batchBytes = LogWorld.batch(0, 0, 0, "a").sizeInBytes();
    w.stop();
    w.node.kill();
    w.medium().flipBit(SummaryFile.SMALL_LOGS, FIRST_BATCH + damaged * batchBytes + 15, 0);
    w.restart();

    assertThat(RecordBatches.in(w.bytes(w.read(0, 1 << 20, 3, true))))
        .extracting(RecordBatch::partitionLeaderEpoch)
        .containsExactly(0, 2, 4);
  }

  @Test
  void aScrubFindsADamagedBlock() throws IOException {
    stoppedWith("a", "b");
    w.medium().flipBit(SummaryFile.SMALL_LOGS, FIRST_BATCH + 30, 0);
    w.scrub = new ScrubSettings(10_000, 1 << 20);
    w.restart();

    w.until(() -> w.log.isReady(Need.FILES));

    assertThat(w.read(0, 1 << 20, 2, true)).isInstanceOf(ReadResult.Refused.class);
  }

  @Test
  void aZeroedSlotLosesNothing() throws IOException {
    stoppedWith("a");
    ByteBuffer slot = w.medium().bytes(SummaryFile.NAME);
    for (int bit = 0; bit < FIRST_BATCH * Byte.SIZE; bit++) {
      if ((slot.get(bit / Byte.SIZE) >> bit % Byte.SIZE & 1) == 1) {
        w.medium().flipBit(SummaryFile.NAME, bit / Byte.SIZE, bit % Byte.SIZE);
      }
    }
    w.restart();

    assertThat(w.records(0, 1 << 20)).containsExactly("0=a");
  }

  @Test
  void ifTheFileOfSmallLogsIsLostReadsAreRefusedAndNoOffsetIsReused() throws IOException {
    stoppedWith("a", "b");
    w.medium().lose(SummaryFile.SMALL_LOGS);
    w.restart();

    assertThat(w.read(0, 1 << 20, 2, true)).isInstanceOf(ReadResult.Refused.class);
    assertThat(append("c")).isEqualTo(2);
  }

  @Test
  void anInspectionVerifiesASmallLog() throws IOException {
    stoppedWith("a", "b");
    List<LogId> logs = w.onDisk(folder -> new LogInspection(folder).logs());
    assertThat(logs).containsExactly(LOG);
    assertThat(faults()).isEmpty();
    assertThat(verify()).isEqualTo(new LogInspection.Check(2, 2, List.of(), 0, 0));

    w.medium().cut(SummaryFile.SMALL_LOGS, FIRST_BATCH + 100);

    assertThat(verify().damages()).singleElement().matches(each -> each.toOffset() == 2);
    assertThat(faults()).hasSize(1);
  }

  @Test
  void anInspectionKnowsTheEndOfAnUnloadedLog() throws IOException {
    stoppedWith("a", LARGE);
    w.medium().cut(LogFiles.segment(LOG, 0), 100);

    assertThat(verify().damages()).singleElement().matches(each -> each.toOffset() == 2);
  }

  @Test
  void anInspectionFindsThatAnUnloadedLogHasLostItsFolder() {
    stoppedWith("a", LARGE);
    w.onDisk(
        folder -> {
          LogTasks.deleteFolder(folder, LOG.folderName());
          return true;
        });

    List<LogId> logs = w.onDisk(folder -> new LogInspection(folder).logs());
    List<Damage> missing = w.onDisk(folder -> new LogInspection(folder).missing(LOG));

    assertThat(logs).containsExactly(LOG);
    assertThat(missing).containsExactly(new Damage(0, 2, "the log's folder is missing"));
    assertThat(faults()).singleElement().asString().contains("folder is missing");
  }

  @Test
  void anInspectionFindsThatALoadedLogHasLostItsFolder() {
    w.withLog(1 << 20).appendSynced("a", "b");
    w.exit();
    w.onDisk(
        folder -> {
          LogTasks.deleteFolder(folder, LOG.folderName());
          return true;
        });

    List<LogId> logs = w.onDisk(folder -> new LogInspection(folder).logs());
    List<Damage> missing = w.onDisk(folder -> new LogInspection(folder).missing(LOG));

    assertThat(logs).containsExactly(LOG);
    assertThat(missing).containsExactly(new Damage(0, 2, "the log's folder is missing"));
    assertThat(faults()).containsExactly("checkpoint: it has an entry, but its folder is missing");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDeletedLogIsNotMissing(boolean stopsCleanly) {
    w.withLog(1 << 20).appendSynced("a");
    w.checkpoint();
    delete();
    if (stopsCleanly) {
      w.stop();
    }
    w.node.kill();

    assertThat(w.<List<LogId>>onDisk(folder -> new LogInspection(folder).logs())).isEmpty();
  }

  @Test
  void anInspectionChecksTheFilesOfCompaction() throws IOException {
    w.withLog(1 << 20).exit();
    w.onDisk(
        folder -> {
          CompactedFile.store(folder, LOG, CompactedFile.Content.nothing(0));
          return PurgedFile.raise(folder, LOG, 1);
        });
    assertThat(faults()).isEmpty();

    w.medium().flipBit(LOG.folderName() + "/" + CompactedFile.NAME, 20, 0);
    w.medium().flipBit(LOG.folderName() + "/" + PurgedFile.NAME, 20, 0);

    assertThat(faults()).containsExactly("compacted: damaged", "purged: damaged");
  }

  @Test
  void anInspectionTakesTheAcknowledgedEndOfASmallLogFromTheJournal() {
    crowdedWith("a", "b", "c");
    w.node.kill();

    assertThat(w.<Long>onDisk(f -> new LogInspection(f).expectedRecovery(LOG).acknowledgedEnd()))
        .isGreaterThanOrEqualTo(2);
  }

  @Test
  void anInspectionShowsASmallLogWhoseSlotIsDamaged() throws IOException {
    stoppedWith("a", "b");
    w.medium().flipBit(SummaryFile.NAME, 40, 0);

    assertThat(w.<Long>onDisk(f -> new LogInspection(f).expectedRecovery(LOG).acknowledgedEnd()))
        .isEqualTo(2);
  }

  @Test
  void aLogThatWasBeingSetAsideAtACrashIsNotMissing() {
    crowdedWith("a", LARGE);
    unload();
    w.world.runFor(1_000);
    w.onDisk(folder -> folder.setAside(LOG.folderName()));
    w.node.kill();

    List<LogId> logs = w.onDisk(folder -> new LogInspection(folder).logs());

    assertThat(logs).isEmpty();
  }

  private List<String> faults() {
    return w.onDisk(folder -> new LogInspection(folder).faults(LOG));
  }

  private LogInspection.Check verify() {
    return w.onDisk(
        folder -> {
          var inspection = new LogInspection(folder);
          return inspection.check(LOG, inspection.segments(LOG).getFirst());
        });
  }
}
