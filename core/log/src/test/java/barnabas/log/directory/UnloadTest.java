package barnabas.log.directory;

import static barnabas.log.LogSettingsBuilder.changing;
import static barnabas.log.directory.LogWorld.LOG;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.CompactionConfig;
import barnabas.log.PartitionLog;
import barnabas.log.file.LogId;
import barnabas.log.file.SummaryFile;
import barnabas.log.journal.JournalFormat;
import barnabas.log.readiness.Need;
import barnabas.record.BatchBuilder;
import barnabas.record.RecordBatch;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.DiskFaults.Fault;
import barnabas.sim.ports.DiskFaults.Kind;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests unloaded and small logs.
class UnloadTest extends UnloadFixture {
  @Test
  void nothingIsStoredBeforeUnloadingIsEnabled() throws IOException {
    w.start();
    w.create(LOG);
    append("a");
    w.world.runFor(200_000);
    w.stop();
    assertThat(w.medium().list("")).doesNotContain(SummaryFile.NAME, SummaryFile.SMALL_LOGS);
    assertThat(journalVersion()).isEqualTo(4);
    w.restart();

    w.crowd();
    unload();
    w.until(() -> w.medium().exists(SummaryFile.NAME));
    w.stop();
    assertThat(journalVersion()).isEqualTo(5);
  }

  @Test
  void aJournalThatIsCreatedAgainKeepsItsVersion() throws IOException {
    stoppedWith("a");
    w.medium().lose(JournalFormat.FILE);
    w.start();
    w.stop();
    assertThat(journalVersion()).isEqualTo(5);
  }

  @Test
  void aStartOpensNoFileOfAnUnloadedLog() {
    crowdedWith("a", LARGE);
    unload();
    w.world.runFor(100);
    List<String> paths = recordPaths();
    w.restart();

    assertThat(w.log.endOffset()).isEqualTo(2);
    assertThat(paths).noneMatch(path -> path.startsWith(LOG.folderName()));
    assertThat(w.records(0, 1 << 20)).containsExactly("0=a", "1=" + LARGE);
  }

  @Test
  void retentionLoadsAnUnloadedLog() {
    w.settings = changing(w.settings).retention(100_000, -1).build();
    crowdedWith(LARGE);
    unload();
    w.world.runFor(90_000);
    assertThat(w.log.isReady(Need.READ)).isFalse();

    w.until(() -> w.log.isReady(Need.READ));
    sweepUntilEmpty();
  }

  @Test
  void retentionReachesASmallLogThatIsReadAllTheTime() {
    w.settings = changing(w.settings).retention(3_000, -1).build();
    crowdedWith("a");
    for (int i = 0; i < 20; i++) {
      w.records(0, 1 << 20);
      w.world.runFor(300);
    }

    assertThat(w.log.isReady(Need.FILES)).isTrue();
    sweepUntilEmpty();
  }

  @Test
  void compactionLoadsAnUnloadedLogWhenItsLagEnds() {
    CompactionConfig lagging = CompactionConfig.ON.withLags(0, 100_000);
    w.settings = changing(w.settings).retention(-1, -1).compaction(lagging).build();
    crowdedWith("a");
    unload();
    w.world.runFor(90_000);
    assertThat(w.log.isReady(Need.READ)).isFalse();

    w.until(() -> w.log.isReady(Need.READ));
  }

  @Test
  void aNewCleanupPolicyLoadsAnUnloadedLog() {
    crowdedWith("a");
    unload();
    w.onLoop(() -> w.log.settings(changing(w.settings).compaction(CompactionConfig.ON).build()));

    w.until(() -> w.log.isReady(Need.FILES));
  }

  @Test
  void aSmallLogTakesABatchAlthoughTheClockHasAdvancedSinceItWasAsked() {
    w.settings = changing(w.settings).segmentMs(10_000).build();
    crowdedWith("a");
    ByteBuffer batch = LogWorld.batch(1, 0, w.node.wallMs(), "b").bytes();

    w.onLoop(
        () -> {
          assertThat(w.log.isReady(new Need.Append(batch))).isTrue();
          w.node.jumpWall(10_000);
          LogWorld.appended(w.log.append(batch));
        });

    assertThat(w.records(0, 1 << 20)).containsExactly("0=a", "1=b");
  }

  @Test
  void producersExpireInALogThatKeepsGettingNewOnes() {
    w.settings = changing(w.settings).producerExpirationMs(1_000_000).build();
    w.producersMax = 10_000;
    crowdedWith(LARGE);
    for (int round = 0; round < 8; round++) {
      for (int i = 0; i < 200; i++) {
        var batch = new BatchBuilder().baseOffset(w.log.endOffset()).leaderEpoch(0);
        batch.producer(round * 200L + i, (short) 0, 0);
        batch.append(w.node.wallMs(), null, ByteBuffer.allocate(1));
        append(batch.build());
      }
      w.onLoop(() -> w.log.sweep(w.log.endOffset(), Long.MAX_VALUE));
      w.checkpoint();
      w.world.runFor(600_000);
    }
    w.records(w.log.endOffset() - 1, 1 << 20);

    assertThat(w.log.producers().count()).isLessThan(1_000);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void expiredProducersDoNotReturnWithALoad(boolean small) {
    w.settings = changing(w.settings).producerExpirationMs(1_000_000).build();
    crowdedWith(small ? "a" : LARGE);

    for (int producer = 0; producer < 10; producer++) {
      w.world.runFor(600_000);
      var batch = new BatchBuilder().baseOffset(w.log.endOffset()).leaderEpoch(0);
      append(
          batch
              .producer(producer, (short) 0, 0)
              .append(w.node.wallMs(), null, ByteBuffer.allocate(1))
              .build());
    }
    unload();
    w.records(0, 1 << 20);

    assertThat(w.log.producers().entries())
        .extracting(each -> each.producerId)
        .containsExactly(8L, 9L);
  }

  @Test
  void aFullDiskServesAndDeletesUnloadedLogs() {
    for (String value : List.of("a", LARGE)) {
      crowdedWith(value);
      w.stopAndStart();
      w.fillDisk();

      assertThat(w.records(0, 1 << 20)).containsExactly("0=" + value);
      delete();
      assertEmptyAfterRestart();
      w.node.kill();
      w.medium().capacity(1L << 40);
    }
  }

  @Test
  void aRestartSucceedsIfTheDiskHadSpaceForALogsCellButNotForItsSlot() {
    w.start();
    w.crowd();
    w.checkpoint();
    w.fillDisk();
    w.create(LOG);
    w.medium().capacity(w.medium().usedBytes() + 4096);
    w.medium()
        .faults(
            operation -> is(operation, Kind.OPEN, SummaryFile.NAME) ? Fault.full() : Fault.NONE);
    List<Boolean> refused = new ArrayList<>();
    w.onLoop(() -> w.log.whenReady(Need.READ, failure -> refused.add(failure != null)));
    w.until(() -> refused.equals(List.of(true)));

    assertEmptyAfterRestart();
  }

  @Test
  void theFirstAppendOfANeighbourWaitsOnlyForTheJournal() {
    LogId neighbour = new LogId(LOG.topicId(), LOG.partition() + 1);
    w.start();
    w.crowd();
    w.create(neighbour);
    PartitionLog second = w.log;
    w.create(LOG);
    append("a");
    List<String> paths = recordPaths();

    w.log = second;
    append("b");

    assertThat(paths).isNotEmpty().doesNotContain(SummaryFile.NAME, SummaryFile.SMALL_LOGS);
    w.node.cutPower();
    w.node.powerOn();
    w.start();
    w.open(neighbour);
    assertThat(w.records(0, 1 << 20)).containsExactly("0=b");
  }

  @Test
  void diskSpaceIsReservedForSixteenSmallLogsAtATimeUntilManyAreInUse() {
    w.start();
    w.crowd();
    List<PartitionLog> logs = new ArrayList<>();
    for (int partition = 0; partition < 100; partition++) {
      w.create(new LogId(LOG.topicId(), partition));
      logs.add(w.log);
    }

    List<Long> cellCounts = new ArrayList<>();
    for (PartitionLog log : logs.subList(0, 33)) {
      w.log = log;
      append("a");
      cellCounts.add(w.onDisk(SummaryFile::cellCount));
    }
    w.log = logs.getLast();
    append("b");

    assertThat(cellCounts.stream().distinct()).containsExactly(16L, 32L, 100L);
    w.node.cutPower();
    w.node.powerOn();
    w.start();
    w.open(new LogId(LOG.topicId(), 0));
    assertThat(w.records(0, 1 << 20)).containsExactly("0=a");
    w.open(new LogId(LOG.topicId(), 99));
    assertThat(w.records(0, 1 << 20)).containsExactly("0=b");
  }

  @Test
  void aDeletedLogLeavesNoPartOfAFolderThatFailed() {
    crowdedWith("a");
    w.medium()
        .faults(
            operation ->
                is(operation, Kind.LIST, LOG.folderName())
                        || is(operation, Kind.OPEN, "facts.unfinished")
                    ? new DiskFaults.Fails("Too many open files")
                    : Fault.NONE);
    List<Object> refusals = new ArrayList<>();
    w.onLoop(() -> w.log.whenReady(Need.FILES, () -> {}, refusals::add));
    w.until(() -> !refusals.isEmpty());
    w.medium().faults(DiskFaults.NONE);

    delete();

    assertEmptyAfterRestart();
  }

  @Test
  void aLogIsDeletedAndCreatedAgainDuringItsLoad() {
    for (int steps = 0; steps < 30; steps++) {
      crowdedWith("old");
      unload();
      w.onLoop(() -> w.log.whenReady(Need.FILES, () -> {}, _ -> {}));
      for (int i = 0; i < steps; i++) {
        w.world.step();
      }
      delete();
      w.create(LOG);
      append("new");
      w.restart();

      assertThat(w.records(0, 1 << 20)).containsExactly("0=new");
      delete();
      w.node.kill();
    }
  }

  @Test
  void aSmallLogsCellIsErasedWhenTheLogIsDeletedOrGetsAFolder() throws IOException {
    crowdedWith("deleted");
    unload();
    assertThat(smallLogs()).contains("deleted");
    delete();
    assertThat(smallLogs()).doesNotContain("deleted");

    w.create(LOG);
    append("moved");
    append(LARGE);
    assertThat(smallLogs()).doesNotContain("moved");
  }

  @Test
  void aStopIsNotCleanBeforeTheSlotOfALoadIsSynced() {
    crowdedWith(LARGE);
    unload();
    w.world.runFor(100);
    long syncedNanos = w.world.nanos() + 5_000_000_000L;
    w.medium()
        .faults(
            operation -> {
              if (is(operation, Kind.DURABLE_WRITE, JournalFormat.FILE)) {
                w.loop().post(() -> w.log.whenReady(Need.READ, _ -> {}));
                return new DiskFaults.Slow(100_000_000);
              }
              return is(operation, Kind.SYNC, SummaryFile.NAME)
                  ? new DiskFaults.LateUntil(syncedNanos)
                  : Fault.NONE;
            });

    w.stop();

    assertThat(w.world.nanos()).isGreaterThanOrEqualTo(syncedNanos);
  }

  @Test
  void aSmallLogKeepsAHighWatermarkThatAdvancedLate() {
    crowdedWith("a");
    RecordBatch batch = LogWorld.batch(1, 0, w.node.wallMs(), "b");
    LogWorld.appended(w.result(batch));
    w.world.runFor(5_000);

    unload();
    w.restart();

    assertThat(w.log.committedHint()).isEqualTo(2);
  }

  @Test
  void theJournalKeepsNoDeletedLogInMemory() {
    crowdedWith("a");
    var deleted = new WeakReference<>(w.log.residency());
    delete();
    w.create(LOG);
    w.world.runFor(61_000);

    System.gc();

    assertThat(deleted.get()).isNull();
  }

  @Test
  void aSegmentKeepsItsAgeWhileItsLogIsUnloaded() {
    w.settings = changing(w.settings).segmentMs(100_000).build();
    crowdedWith();
    for (int i = 0; i < 3; i++) {
      append(LogWorld.batch(w.log.endOffset(), 0, -1, "without a timestamp"));
      unload();
      w.world.runFor(60_000);
    }

    assertThat(w.log.segmentCount()).isGreaterThan(1);
  }

  /// The paths of all disk operations from now on.
  private List<String> recordPaths() {
    List<String> paths = new ArrayList<>();
    w.medium()
        .faults(
            operation -> {
              paths.add(operation.path());
              return Fault.NONE;
            });
    return paths;
  }

  private void sweepUntilEmpty() {
    for (int i = 0; i < 3; i++) {
      w.onLoop(() -> w.log.sweep(w.log.endOffset(), Long.MAX_VALUE));
      w.world.runFor(5_000);
    }
    assertThat(w.log.startOffset()).isEqualTo(w.log.endOffset());
  }

  private void assertEmptyAfterRestart() {
    w.node.kill();
    w.start();
    assertThat(w.directory.logs()).isEmpty();
  }

  private String smallLogs() throws IOException {
    return StandardCharsets.ISO_8859_1.decode(w.medium().bytes(SummaryFile.SMALL_LOGS)).toString();
  }

  private int journalVersion() throws IOException {
    ByteBuffer ring = w.medium().bytes(JournalFormat.FILE);
    return Math.max(ring.getInt(8), ring.getInt(4096 + 8));
  }

  private static boolean is(DiskFaults.Operation operation, Kind kind, String name) {
    return operation.kind() == kind && operation.path().endsWith(name);
  }
}
