package barnabas.log;

import static barnabas.log.LogSettingsBuilder.changing;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.directory.LogWorld;
import barnabas.log.file.Checkpoint;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.RecoveryPoint;
import barnabas.log.producer.ProducerDecision;
import barnabas.log.producer.ProducerFiles;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.log.producer.ProducerStates;
import barnabas.record.BatchBuilder;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.Mutant;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A producer's batch at offset 0 is deleted with its segment, before any checkpoint.
class DeletedProducersTest {
  private static final String FILE = LogWorld.LOG.folderName() + "/" + ProducerFiles.DELETED;

  private final LogWorld w = LogWorld.calm();

  DeletedProducersTest() {
    w.onLoop(() -> w.log.settings(changing(LogSettings.DEFAULT).segmentBytes(20_000).build()));
    w.result(batch(0, 0));
    IntStream.range(0, 4).forEach(_ -> w.append("x".repeat(15_000)));
    w.until(() -> w.log.safeOffset() == 5);
  }

  @Test
  void aRetryIsADuplicateAfterACrash() {
    deleteBefore(4);

    w.restart();

    assertDuplicate(0, 0);
  }

  @Test
  void aRetryIsADuplicateAfterATruncation() {
    deleteBefore(4);

    w.onLoop(() -> w.log.truncate(4, () -> true, Outcome.of(_ -> {}, LogWorld::fail)));
    w.until(() -> w.log.endOffset() == 4);

    assertDuplicate(0, 0);
  }

  /// With `flush.messages`, the start offset may be durable before the batches that it passes.
  @Test
  void aRetryIsADuplicateIfACrashLosesTheDeletedBatch() throws IOException {
    w.checkpoint();
    w.result(batch(1, 5, 15_000));
    w.until(() -> w.log.safeOffset() == 6);
    deleteBefore(6);

    w.node.kill();
    w.medium().cut(LogFiles.segment(LogWorld.LOG, 5), 0);
    w.restart();

    assertDuplicate(0, 0);
    assertDuplicate(1, 5);
  }

  @ParameterizedTest
  @CsvSource({"7, 1, null", "6, 0, 5 to 6"})
  void aLostDeletedBatchOpensItsTransactionUnlessTheMarkerMayBeLost(
      long start, int open, String missed) throws IOException {
    w.checkpoint();
    w.result(
        new BatchBuilder()
            .baseOffset(5)
            .leaderEpoch(0)
            .producer(2, (short) 0, 0)
            .transactional()
            .append(1_000, null, null)
            .append(1_000, null, ByteBuffer.allocate(15_000))
            .build());
    w.until(() -> w.log.safeOffset() == 7);
    w.appendSynced("x");
    deleteBefore(start);

    w.node.kill();
    w.medium().cut(LogFiles.segment(LogWorld.LOG, 5), 0);
    w.restart();

    assertThat(String.valueOf(w.log.producers().missed())).contains(missed);
    assertThat(w.log.producers().open()).hasSize(open);
  }

  @Test
  void aMissedBatchStaysMissedAfterItsDeletionUntilItsProducerIsRestored() throws IOException {
    ProducerStates donor = w.log.producers().before(5);
    w.result(batch(1, 5));
    w.checkpoint();
    w.node.kill();
    w.medium().lose(LogFiles.producers(LogWorld.LOG, 6));
    w.medium().flipBit(LogFiles.segment(LogWorld.LOG, 0), 65, 0);
    w.restart();
    deleteBefore(4);
    w.restart();
    assertThat(w.log.producers().missed()).isNotNull();
    w.appendSynced("x");
    w.checkpoint();

    w.onLoop(() -> w.log.segmented().repairAccess().restoreProducers(donor));
    w.world.runFor(100);
    w.restart();

    assertThat(w.log.producers().missed()).isNull();
    assertDuplicate(0, 0);
    assertDuplicate(1, 5);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aStartReplacesAMissingOrDamagedFile(boolean missing) throws IOException {
    killAfterDeletionAndCheckpoint();
    w.medium().flipBit(FILE, 20, 0);
    if (missing) {
      w.medium().lose(FILE);
    }
    w.restart();

    w.onLoop(() -> w.log.truncate(4, () -> true, Outcome.of(_ -> {}, LogWorld::fail)));
    w.until(() -> w.log.endOffset() == 4);

    assertDuplicate(0, 0);
  }

  /// A repair of the segments rebuilds the producers from this file.
  @Test
  void aFileThatWasLostWithAllSegmentsIsStoredAsIncomplete() throws IOException {
    killAfterDeletionAndCheckpoint();
    w.medium().lose(FILE);
    w.medium().lose(LogFiles.segment(LogWorld.LOG, 4));

    w.restart();

    assertThat(w.medium().list(LogWorld.LOG.folderName())).contains(ProducerFiles.DELETED);
    assertThat(w.log.producers().before(4).missed()).isNotNull();
  }

  @Test
  void aFileThatWasLostWithTheSnapshotIsMissedOnAFullDisk() throws IOException {
    killAfterDeletionAndCheckpoint();
    w.medium().lose(FILE);
    w.medium().lose(LogFiles.producers(LogWorld.LOG, 5));
    denySpaceFor(ProducerFiles.DELETED + ".unfinished");

    w.restart();

    assertThat(w.log.producers().missed()).isNotNull();
  }

  @Test
  void aFileThatWasLostBeforeAnyCheckpointIsMissed() throws IOException {
    deleteBefore(4);
    w.node.kill();
    w.medium().lose(FILE);

    w.restart();

    assertThat(w.log.producers().missed()).isNotNull();
  }

  @Test
  void aFileThatWasLostAfterAResetIsMissed() throws IOException {
    ByteBuffer producers = ProducerSnapshot.before(9, w.log.producers());
    w.onLoop(() -> w.log.restartAt(9, producers, () -> true, Outcome.of(_ -> {}, LogWorld::fail)));
    w.until(() -> w.log.startOffset() == 9);
    w.node.kill();
    w.medium().lose(FILE);
    w.medium().lose(LogFiles.producers(LogWorld.LOG, 9));

    w.restart();

    assertThat(w.log.producers().missed()).isNotNull();
  }

  @Test
  void aFileThatAFullDiskRefusedIsMissedWithoutACheckpoint() throws IOException {
    w.checkpoint();
    denySpaceFor(ProducerFiles.DELETED + ".unfinished");
    deleteBefore(4);
    w.node.kill();
    w.medium().lose(Checkpoint.NAME);

    w.restart();

    assertThat(w.log.producers().missed()).isNotNull();
  }

  /// Release 0.3 writes neither the file nor its tag, and `facts` of release 0.1 have no tags.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFileThatAnUpgradeWroteIsMissedOnceLost(boolean firstVersion) throws IOException {
    killAfterDeletionAndCheckpoint();
    w.medium().lose(FILE);
    var untagged = new LogMetadata(0, 4, 0, RecoveryPoint.start(0)).newFile(LogWorld.LOG);
    w.medium().overwrite(LogMetadata.path(LogWorld.LOG), 0, untagged.array());
    if (firstVersion) {
      w.medium().cut(LogMetadata.path(LogWorld.LOG), 4_200);
    }
    w.restart();
    w.node.kill();
    w.medium().lose(FILE);
    w.medium().lose(Checkpoint.NAME);

    w.restart();

    assertThat(w.log.producers().missed()).isNotNull();
  }

  @Test
  void aFileThatWasLostWithTheMetadataIsMissedOnAFullDisk() throws IOException {
    killAfterDeletionAndCheckpoint();
    w.medium().lose(Checkpoint.NAME);
    w.medium().lose(FILE);
    w.medium().lose(LogMetadata.path(LogWorld.LOG));
    denySpaceFor(ProducerFiles.DELETED + ".unfinished");

    w.restart();

    assertThat(w.log.producers().missed()).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4, 6, 8, 10, 12, 100})
  void expiredProducersAreNotMissedAfterACrashDuringTheDeletion(int diskOperations) {
    deleteBefore(3);
    w.onLoop(() -> w.log.producers().forgetOldest(1));
    w.onLoop(() -> w.log.deleteRecordsBefore(4, Outcome.of(_ -> {}, LogWorld::fail)));
    w.node.killAfter(diskOperations);
    w.world.runFor(100);

    w.restart();

    assertThat(w.log.producers().missed()).isNull();
  }

  @Test
  void anOlderCopyOfTheFolderReopensNoTransaction() {
    w.result(
        new BatchBuilder()
            .baseOffset(5)
            .leaderEpoch(0)
            .producer(2, (short) 0, 0)
            .transactional()
            .append(1_000, null, null)
            .build());
    w.appendSynced("x");
    deleteBefore(6);
    w.checkpoint();
    var older = w.medium().image();
    RecordBatch marker = new ControlMarker(true, 0).batch(2, (short) 0, 1_000);
    marker.assign(7, 0);
    w.result(marker);
    w.appendSynced("x");
    deleteBefore(9);
    w.checkpoint();

    w.node.kill();
    w.medium().revert(LogWorld.LOG.folderName(), older);
    w.restart();

    assertThat(w.log.producers().missed()).isNotNull();
    assertThat(w.log.producers().open()).isEmpty();
  }

  @Test
  void unsyncedBatchesAreNotDeletedIfNoFileCanKeepTheirProducers() {
    w.checkpoint();
    w.onLoop(() -> w.log.settings(changing(LogSettings.DEFAULT).flushMessages(1_000).build()));
    w.result(batch(1, 5));
    w.until(() -> w.log.safeOffset() == 6);
    denySpaceFor(ProducerFiles.DELETED);

    w.onLoop(
        () ->
            w.log.deleteRecordsBefore(
                6, Outcome.of(_ -> {}, cause -> w.heard.add(cause.getMessage()))));
    w.world.runFor(100);

    assertThat(w.log.startOffset()).isEqualTo(5);
    assertThat(w.heard).last().asString().contains("No space left", "producer state");
  }

  @Test
  void aFullDiskStoresTheProducersInTheReserve() {
    w.flush();
    w.fillDisk();
    deleteBefore(4);

    w.medium().capacity(Long.MAX_VALUE);
    w.restart();

    assertDuplicate(0, 0);
  }

  @Test
  void aDeletionIsRefusedIfNoFileCanKeepTheProducers() {
    w.restart();
    w.fillDisk();

    w.onLoop(
        () ->
            w.log.deleteRecordsBefore(
                4, Outcome.of(_ -> {}, cause -> w.heard.add(cause.getMessage()))));
    w.world.runFor(100);

    assertThat(w.heard).last().asString().contains("No space left", "producer state");
    assertThat(w.log.startOffset()).isZero();
  }

  @Test
  void aSnapshotThatATruncationCouldNotStoreCoversNothing() {
    w.medium()
        .faults(
            each ->
                each.kind() == DiskFaults.Kind.WRITE && each.path().contains("producers")
                    ? DiskFaults.Fault.full()
                    : DiskFaults.Fault.NONE);
    w.onLoop(() -> w.log.truncate(4, () -> true, Outcome.of(_ -> {}, LogWorld::fail)));
    w.until(() -> w.log.endOffset() == 4);
    w.onLoop(() -> w.log.deleteRecordsBefore(3, Outcome.of(_ -> {}, _ -> {})));
    w.world.runFor(100);

    w.restart();

    assertDuplicate(0, 0);
  }

  @Test
  void segmentsBeforeTheSnapshotMakeSpaceForTheProducers() {
    w.checkpoint();
    IntStream.range(0, 3).forEach(_ -> w.appendSynced("x".repeat(15_000)));
    w.restart();
    w.fillDisk();
    deleteBefore(7);

    w.medium().capacity(Long.MAX_VALUE);
    w.restart();

    assertDuplicate(0, 0);
  }

  @Test
  void aResetReachesItsOffsetOnlyWithTheProducers() {
    denySpaceFor(ProducerFiles.DELETED);
    w.onLoop(
        () ->
            w.log.restartAt(
                9,
                ProducerSnapshot.before(9, w.log.producers()),
                () -> true,
                Outcome.of(_ -> {}, LogWorld::fail)));
    w.world.runFor(1_000);

    w.medium().faults(DiskFaults.NONE);
    w.restart();

    assertThat(w.log.endOffset()).isZero();
  }

  @Test
  void aFullDiskStoresTheProducersAfterTheDeletion() {
    w.checkpoint();
    w.fillDisk();
    deleteBefore(4);
    assertThat(w.medium().list(LogWorld.LOG.folderName())).doesNotContain(ProducerFiles.DELETED);

    w.world.runFor(1_000);
    w.onLoop(() -> w.log.sweep(0, 0));
    w.world.runFor(100);
    w.medium().capacity(Long.MAX_VALUE);
    w.onLoop(() -> w.log.truncate(4, () -> true, Outcome.of(_ -> {}, LogWorld::fail)));
    w.until(() -> w.log.endOffset() == 4);
    w.restart();

    assertDuplicate(0, 0);
  }

  @Test
  void deletedBatchesInTheFirstSegmentAreReplayedOnce() {
    for (int sequence = 1; sequence < 5; sequence++) {
      w.result(batch(sequence, 4 + sequence));
    }
    w.until(() -> w.log.safeOffset() == 9);
    deleteBefore(7);

    w.restart();

    assertDuplicate(0, 0);
    IntStream.range(1, 5).forEach(sequence -> assertDuplicate(sequence, 4 + sequence));
  }

  @Test
  void retentionFreesATrimmedActiveSegmentAndKeepsItsProducers() {
    w.onLoop(() -> w.log.settings(changing(LogSettings.DEFAULT).retention(-1, -1).build()));
    deleteBefore(5);

    w.world.runFor(400_000);
    w.onLoop(() -> w.log.sweep(5, 5));
    w.world.runFor(100);
    w.restart();

    assertThat(w.log.sizeBytes()).isZero();
    assertDuplicate(0, 0);
  }

  @Test
  void anExpiredProducerIsDroppedBeforeACompaction() {
    deleteBefore(4);
    w.onLoop(() -> w.log.producers().forgetOldest(1));

    w.onLoop(() -> w.log.segmented().freeBefore(0, Outcome.of(_ -> {}, LogWorld::fail)));
    w.world.runFor(100);
    w.restart();

    assertThat(w.log.producers().summaries()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "producer.ProducerFiles, storeAtStart, aRetryIsADuplicateAfterACrash",
    "producer.ProducerFiles, storeAtStart, aRetryIsADuplicateAfterATruncation",
    "LogChanges, deletesProducers, aFullDiskStoresTheProducersInTheReserve",
    "LogChanges, storeProducersIfDue, aFullDiskStoresTheProducersAfterTheDeletion",
    "LogChanges, storeProducers, anExpiredProducerIsDroppedBeforeACompaction"
  })
  void aTestRevealsAMissingSafeguard(String type, String method, String test) throws Exception {
    Object mutant = new Mutant("log." + type, method, "log").create(getClass());

    assertThat(Mutant.fails(mutant, test)).isTrue();
  }

  private void killAfterDeletionAndCheckpoint() {
    deleteBefore(4);
    w.checkpoint();
    w.node.kill();
  }

  private void denySpaceFor(String file) {
    w.medium()
        .faults(
            each -> each.path().contains(file) ? DiskFaults.Fault.full() : DiskFaults.Fault.NONE);
  }

  private void deleteBefore(long offset) {
    w.onLoop(() -> w.log.deleteRecordsBefore(offset, Outcome.of(_ -> {}, LogWorld::fail)));
    w.until(() -> w.log.startOffset() == offset);
  }

  private void assertDuplicate(int sequence, long offset) {
    assertThat(w.log.producers().decide(batch(sequence, 0), false))
        .isEqualTo(new ProducerDecision.Duplicate(offset, offset, 1_000));
  }

  private static RecordBatch batch(int sequence, long offset) {
    return batch(sequence, offset, 1);
  }

  private static RecordBatch batch(int sequence, long offset, int bytes) {
    return new BatchBuilder()
        .baseOffset(offset)
        .leaderEpoch(0)
        .producer(1, (short) 0, sequence)
        .append(1_000, null, ByteBuffer.allocate(bytes))
        .build();
  }
}
