package barnabas.log;

import static barnabas.log.LogSettingsBuilder.changing;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.directory.LogWorld;
import barnabas.log.file.Damage;
import barnabas.log.file.LogFiles;
import barnabas.log.file.PurgedFile;
import barnabas.log.repair.Donor;
import barnabas.log.repair.LogRepair;
import barnabas.record.BatchBuilder;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.Mutant;
import barnabas.wire.ErrorCode;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the log operations that leaders and followers use.
final class ReplicatedLogTest {
  private final LogWorld w = LogWorld.calm();
  private final String firstSegment = LogFiles.segment(LogWorld.LOG, 0);
  private int releases;

  @BeforeEach
  void replicate() {
    w.replicated = true;
  }

  @Test
  void followersHearOfARecordBeforeItIsSynced() {
    w.appendSynced("a");

    assertThat(w.heard).containsExactly("written 1, synced 0", "safe 1");
  }

  @Test
  void copiedBatchesAreSplitOverSegmentsHoweverLargeTheyAre() {
    w.onLoop(() -> w.log.settings(changing(w.settings).segmentBytes(200).build()));

    copy(batch(0, "a"), batch(1, "b"), batch(2, "c".repeat(500)), batch(3, "d"));
    w.until(() -> releases == 1 && w.log.syncedOffset() == 4);
    w.restart();

    assertThat(w.log.segmented().segments().list())
        .extracting(Segment::baseOffset)
        .containsExactly(0L, 2L, 3L);
    assertThat(w.records(0, 1)).hasSize(4);
  }

  @ParameterizedTest
  @CsvSource({"true, true", "false, true", "true, false"})
  void thePurgedOffsetSurvivesTheLossOrAnOlderCopyOfItsFile(boolean lost, boolean replicated)
      throws IOException {
    w.replicated = replicated;
    String file = LogWorld.LOG.folderName() + "/" + PurgedFile.NAME;
    w.appendSynced("a", "b", "c");
    w.onLoop(() -> w.log.notePurged(1));
    w.checkpoint();
    var older = w.medium().image();
    w.onLoop(() -> w.log.notePurged(2));
    w.checkpoint();
    w.node.kill();
    if (lost) {
      w.medium().lose(file);
    } else {
      w.medium().revert(file, older);
    }

    w.restart();

    assertThat(w.log.purgedOffset()).isEqualTo(2);
    assertThat(w.<Long>onDisk(folder -> PurgedFile.read(folder, LogWorld.LOG, 0))).isEqualTo(2);
  }

  @Test
  void whatDoesNotContinueTheLogIsRefusedAsAWhole() {
    w.appendSynced("a");
    RecordBatch flipped = batch(2, "c");
    flipped.recordBytes().put(6, (byte) 'x');

    List<AppendResult> results =
        List.of(
            copy(batch(1, "b"), flipped),
            copy(batch(2, "c")),
            copy(LogWorld.batch(1, 5, 0, "b"), batch(2, "c")),
            copy(batch(0, "a", "b")));

    assertThat(results)
        .extracting(result -> ((AppendResult.Refused) result).refusal().code())
        .containsExactly(
            ErrorCode.CORRUPT_MESSAGE,
            ErrorCode.CORRUPT_MESSAGE,
            ErrorCode.CORRUPT_MESSAGE,
            ErrorCode.OFFSET_OUT_OF_RANGE);
    assertThat(releases).isEqualTo(4);
    assertThat(w.log.endOffset()).isOne();
  }

  @Test
  void closingReleasesTheBytesAndAnswersATruncation() {
    List<Object> answers = new ArrayList<>();

    w.onLoop(
        () -> {
          w.log.appendCopied(batch(0, "a").bytes(), true, () -> releases++);
          w.log.truncate(0, () -> true, Outcome.of(answers::add, answers::add));
          w.registry.delete(LogWorld.LOG, Outcome.of(_ -> {}, LogWorld::fail));
        });
    w.until(() -> releases == 1);

    assertThat(answers).singleElement().isInstanceOf(IOException.class);
  }

  @Test
  void truncationsAreAnsweredInTheirOrder() {
    copy(batch(0, "a"), batch(1, "b"), batch(2, "c"));

    assertThat(truncate(2, 3, 1)).containsExactly(2L, 2L, 1L);
    assertThat(w.records(0, 1)).containsExactly("0=a");
  }

  @Test
  void aTruncationReadsLittleOfALongLog() {
    for (int i = 0; i < 100; i++) {
      w.appendSynced(LogWorld.value(i, 50_000));
    }
    w.checkpoint();
    w.appendSynced("last");
    long[] read = {0};
    w.medium()
        .faults(
            operation -> {
              read[0] += operation.kind() == DiskFaults.Kind.READ ? operation.length() : 0;
              return DiskFaults.Fault.NONE;
            });

    truncate(99);

    assertThat(read[0]).isBetween(1L, 500_000L);
  }

  @Test
  void aTruncationKeepsDamagedOffsetsBeforeIt() throws IOException {
    w.appendSynced("a");
    w.appendSynced("b");
    w.checkpoint();
    w.medium().flipBit(firstSegment, 65, 1);

    assertThat(truncate(1)).containsExactly(1L);
    w.appendSynced("c");

    assertThat(w.records(1, 1)).containsExactly("1=c");
  }

  @Test
  void aHighWatermarkOutlivesAStopButNoTruncationBeforeIt() {
    w.appendSynced("a");
    w.appendSynced("b");
    w.appendSynced("c");
    w.checkpoint();

    w.onLoop(() -> w.log.noteCommitted(2));
    w.stopAndStart();
    assertThat(w.log.committedHint()).isEqualTo(2);

    truncate(1);
    w.appendSynced("d");
    w.restart();
    assertThat(w.log.committedHint()).isLessThan(2);
  }

  @Test
  void aLogThatLostItsEndIsTold() throws IOException {
    w.appendSynced("a");
    w.appendSynced("b");
    w.stop();
    w.medium().cut(firstSegment, 100);

    w.restart();
    assertThat(w.directory.shortened()).containsExactly(LogWorld.LOG);
  }

  @Test
  void aSuspectedBatchIsCheckedThoughThisProcessWroteIt() throws IOException {
    w.appendSynced("a");
    w.appendSynced("b");
    w.checkpoint();
    w.medium().flipBit(firstSegment, 65, 1);

    w.onLoop(() -> w.log.suspect(0));

    assertThat(w.read(0, 1_000, 2, true)).isInstanceOf(ReadResult.Refused.class);
    assertThat(w.log.damages()).extracting(Damage::toOffset).containsExactly(1L);
    assertThat(w.records(1, 1)).containsExactly("1=b");
  }

  @Test
  void aRepairOpensNoTransactionThatEndedBeforeTheStart() throws IOException {
    RecordBatch marker = new ControlMarker(true, 0).batch(7, (short) 0, 1_000);
    marker.assign(1, 0);
    copy(
        new BatchBuilder()
            .leaderEpoch(0)
            .producer(7, (short) 0, 0)
            .transactional()
            .append(1_000, null, null)
            .build());
    w.checkpoint();
    copy(marker);
    w.appendSynced("a");
    w.onLoop(() -> w.log.deleteRecordsBefore(2, Outcome.of(_ -> {}, LogWorld::fail)));
    w.until(() -> w.log.startOffset() == 2);
    w.flush();
    w.medium().flipBit(firstSegment, w.log.sizeBytes() - 2, 1);
    w.onLoop(() -> w.log.suspect(2));
    w.read(2, 1, 3, true);

    w.onLoop(
        () -> {
          w.log.noteCommitted(3);
          new LogRepair(w.log, List.of(new Giving(w.loop(), batch(2, "a"))), w.heard::add).start();
        });
    w.until(() -> w.log.damages().isEmpty());

    assertThat(w.records(2, 1)).containsExactly("2=a");
    assertThat(w.log.producers().open()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRepairTakesNoEpochFromAnotherSegmentsCorruptHeader(boolean interrupted) throws IOException {
    w.onLoop(() -> w.log.settings(changing(LogSettings.DEFAULT).segmentBytes(100).build()));
    copy(batch(0, "a"));
    copy(batch(1, "b"));
    copy(LogWorld.batch(2, 5, 1_000, "c"));
    w.checkpoint();
    w.medium().flipBit(firstSegment, 65, 1);
    w.medium().flipBit(LogFiles.segment(LogWorld.LOG, 1), 15, 1);
    w.onLoop(() -> w.log.suspect(0));
    w.medium()
        .faults(
            each ->
                interrupted
                        && each.kind() == DiskFaults.Kind.DELETE
                        && each.path().endsWith("rebuild")
                    ? DiskFaults.Fault.broken()
                    : DiskFaults.Fault.NONE);
    w.read(0, 1, 3, true);

    w.onLoop(
        () -> {
          w.log.noteCommitted(3);
          w.log.producers().missed(0, 1);
          new LogRepair(w.log, List.of(new Giving(w.loop(), batch(0, "a"))), w.heard::add).start();
        });
    w.world.runFor(1_000);
    if (interrupted) {
      w.medium().faults(DiskFaults.NONE);
      w.restart();
    }

    assertThat(w.read(0, 1, 1, true)).isInstanceOf(ReadResult.Batches.class);
    assertThat(w.log.epochs().epochAt(1)).isZero();
    assertThat(w.log.damages()).extracting(Damage::fromOffset).containsExactly(1L);
  }

  @Test
  void theTestRevealsARepairThatDropsItsEpochs() throws Exception {
    Object mutant = new Mutant("log.file.RepairSwap", "hasCurrentEpochs", "log").create(getClass());

    assertThat(Mutant.fails(mutant, "aRepairTakesNoEpochFromAnotherSegmentsCorruptHeader", true))
        .isTrue();
  }

  private List<Long> truncate(long... offsets) {
    List<Long> ends = new ArrayList<>();
    w.onLoop(
        () ->
            Arrays.stream(offsets)
                .forEach(
                    offset ->
                        w.log.truncate(offset, () -> true, Outcome.of(ends::add, LogWorld::fail))));
    w.until(() -> ends.size() == offsets.length);
    return ends;
  }

  private AppendResult copy(RecordBatch... batches) {
    ByteBuffer all = ByteBuffer.allocate(4_096);
    Arrays.stream(batches).forEach(batch -> all.put(batch.bytes()));
    List<AppendResult> results = new ArrayList<>();
    w.onLoop(() -> results.add(w.log.appendCopied(all.flip(), true, () -> releases++)));
    return results.getFirst();
  }

  private static RecordBatch batch(long offset, String... values) {
    return LogWorld.batch(offset, 0, 1_000, values);
  }

  /// A donor that has one batch.
  private record Giving(Loop loop, RecordBatch batch) implements Donor {
    @Override
    public String name() {
      return "donor";
    }

    @Override
    public boolean isInSync() {
      return true;
    }

    @Override
    public void fetch(long offset, int maxBytes, Consumer<Answer> answer) {
      loop.post(() -> answer.accept(new Copy(batch.bytes(), 0)));
    }
  }
}
