package barnabas.log.cache;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.AppendResult;
import barnabas.log.PartitionLog;
import barnabas.log.ReadResult;
import barnabas.log.directory.LogWorld;
import barnabas.log.file.JournalFiles;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.ReserveFile;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.DiskFaults.Fault;
import barnabas.sim.ports.DiskFaults.Kind;
import barnabas.sim.ports.DiskFaults.Operation;
import barnabas.sim.ports.SimTuning;
import barnabas.wire.Payload;
import barnabas.world.FileSlice;
import barnabas.world.Outcome;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests when appended bytes reach their segment, and what holds while they are only in memory.
final class WriteCacheTest {
  private static final int CACHE_BYTES = 256 << 10;
  private static final int FLUSH_BYTES = 32 << 10;
  private static final String SEGMENT = LogFiles.segment(LogWorld.LOG, 0);

  private final LogWorld w = new LogWorld(1, SimTuning.CALM);
  private final List<Operation> segmentOperations = new ArrayList<>();

  WriteCacheTest() {
    w.cache = new CacheSettings(CACHE_BYTES, 16 << 10, FLUSH_BYTES);

    w.start();
    w.create(LogWorld.LOG);
    w.appendSynced("first");
    w.medium().faults(this::watch);
  }

  @Test
  void aSmallAppendIsAcknowledgedAndReadWithoutItsSegment() {
    w.appendSynced("second");

    assertThat(w.records(0, 1_000)).containsExactly("0=first", "1=second");
    assertThat(segmentOperations).isEmpty();
    w.restart();
    assertThat(w.records(0, 1_000)).containsExactly("0=first", "1=second");
  }

  @Test
  void aLightLoadIsSortedFromMemoryInLargePieces() {
    List<Operation> reads = new ArrayList<>();
    w.cache = w.cache.withBytesMax(2 << 20);
    w.stopAndStart();
    w.appendSynced("second");
    segmentOperations.clear();
    w.medium()
        .faults(
            each -> {
              if (each.kind() == Kind.READ) {
                reads.add(each);
              }
              return watch(each);
            });

    appendAll(400, 3_000);

    assertThat(segmentOperations)
        .filteredOn(WriteCacheTest::isSegmentWrite)
        .hasSizeBetween(2, 3)
        .allMatch(write -> write.length() >= 300_000);
    assertThat(reads).isEmpty();
  }

  @Test
  void aLargeAppendIsWrittenOnce() throws IOException {
    long journalBytes = journalBytes();

    w.appendSynced(LogWorld.value(1, 100_000));

    assertThat(journalBytes()).isEqualTo(journalBytes);
    assertThat(segmentOperations)
        .extracting(Operation::kind)
        .containsExactly(Kind.WRITE, Kind.SYNC);
    assertThat(w.medium().size(SEGMENT)).isEqualTo(w.log.sizeBytes());
  }

  @Test
  void aSmallAppendIsNotAcknowledgedBeforeAnEarlierLargeOne() {
    w.medium().faults(DiskFaults.always(new DiskFaults.Hangs(), Kind.SYNC));

    w.append(LogWorld.value(1, 100_000));
    w.append("small");
    w.world.runFor(1_000);

    assertThat(w.log.writtenOffset()).isEqualTo(3);
    assertThat(w.log.safeOffset()).isEqualTo(1);
  }

  @Test
  void flushedBytesStayForReadersForAWhile() {
    w.records(0, 1_000);
    appendAll(30, 3_000);

    assertThat(take(1).parts()).hasSizeGreaterThan(1).noneMatch(FileSlice.class::isInstance);
    w.checkpoint();
    w.world.runFor(20_000);
    assertThat(take(1)).isInstanceOf(FileSlice.class);
  }

  @Test
  void aReadThatBeginsInTheFileContinuesInMemory() {
    appendAll(12, 3_000);
    w.checkpoint();
    w.world.runFor(20_000);
    appendAll(3, 3_000);

    Payload payload = take(0);

    assertThat(payload.parts().getFirst()).isInstanceOf(FileSlice.class);
    assertThat(payload.parts().getLast()).isInstanceOf(Payload.Memory.class);
    assertThat(LogWorld.records(LogWorld.bytes(payload))).hasSize(16);
  }

  @Test
  void aSuspectedBlockIsCheckedInItsFileThoughItIsCached() throws IOException {
    w.records(0, 1_000);
    appendAll(10, 3_000);
    w.checkpoint();
    w.medium().flipBit(SEGMENT, 1_000, 2);

    w.onLoop(() -> w.log.suspect(1));

    assertThat(w.read(1, 100, Long.MAX_VALUE, true)).isInstanceOf(ReadResult.Refused.class);
  }

  @Test
  void appendsWaitWhileTheCacheIsFull() {
    w.medium().faults(DiskFaults.always(new DiskFaults.Slow(5_000_000_000L), Kind.DURABLE_WRITE));

    for (int i = 1; i <= 150; i++) {
      w.append(LogWorld.value(i, 3_000));
    }
    w.world.runFor(1_000);

    assertThat(w.log.writtenOffset()).isBetween(50L, CACHE_BYTES / 3_000L);
    w.until(() -> w.log.syncedOffset() == 151);
    assertThat(w.records(0, 50_000)).hasSize(151);
  }

  @Test
  void manySlowPartitionsShareTheCache() {
    List<PartitionLog> logs = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      w.create(new LogId(LogWorld.LOG.topicId(), 100 + i));
      logs.add(w.log);
      w.appendSynced("small");
    }
    assertThat(segmentOperations).noneMatch(WriteCacheTest::isSegmentWrite);

    for (PartitionLog log : logs) {
      w.log = log;
      w.appendSynced(LogWorld.value(1, 3_000));
    }

    assertThat(segmentOperations).anyMatch(WriteCacheTest::isSegmentWrite);
    for (PartitionLog log : logs) {
      w.log = log;
      assertThat(w.records(0, 10_000)).containsExactly("0=small", "1=" + LogWorld.value(1, 3_000));
    }
  }

  @Test
  void clientsThatDoNotReadTheirResponsesPinBoundedMemory() {
    List<Payload> unsent = new ArrayList<>();
    for (int i = 1; i <= 200; i++) {
      w.appendSynced(LogWorld.value(i, 3_000));
      unsent.add(take(i));
    }

    assertThat(unsent.getFirst().parts()).noneMatch(FileSlice.class::isInstance);
    assertThat(unsent.subList(CACHE_BYTES / 2 / 3_000, 200)).allMatch(FileSlice.class::isInstance);
    for (int i = 1; i <= 200; i++) {
      Payload payload = unsent.get(i - 1);
      String expected = i + "=" + LogWorld.value(i, 3_000);
      w.onLoop(
          () -> assertThat(LogWorld.records(LogWorld.bytes(payload))).containsExactly(expected));
    }
    w.appendSynced("after");
    assertThat(take(201).parts()).noneMatch(FileSlice.class::isInstance);
  }

  @Test
  void aFullDiskRefusesNewRecordsAndKeepsTheAcknowledgedOnes() {
    w.fillDisk();

    while (w.heard.stream().noneMatch(event -> event.startsWith("undone"))) {
      w.append(LogWorld.value(1, 3_000));
      w.world.runFor(100);
    }
    long acknowledged = w.log.safeOffset();
    w.restart();

    assertThat(acknowledged).isGreaterThan(1);
    assertThat(w.records(0, 10_000)).hasSize((int) acknowledged);
  }

  @Test
  void aStartOnAFullDiskReplaysTheJournalIntoTheReserve() {
    appendAll(8, 3_000);
    w.fillDisk();

    w.restart();

    assertThat(w.records(0, 10_000)).hasSize(9);
  }

  @Test
  void recordsStayReadableIfEvenTheReserveIsTakenByOthers() throws IOException {
    w.medium().capacity(0);
    w.appendSynced("second");

    w.checkpoint();
    w.append("refused");
    w.until(() -> !w.log.acceptsAppends());

    assertThat(w.records(0, 1_000)).containsExactly("0=first", "1=second");
    assertThat(w.medium().size(SEGMENT)).isZero();
    w.medium().capacity(1L << 40);
    w.until(() -> w.log.acceptsAppends());
    assertThat(w.appendSynced("third")).isEqualTo(2);
    assertThat(w.heard).contains("undone 2").doesNotContain("failed");
  }

  @Test
  void aFullCacheStaysReadableWhileItsFlushesAreStalled() {
    w.medium().faults(op -> isSegmentWrite(op) ? new DiskFaults.Slow(1_000_000_000L) : Fault.NONE);
    appendAll(60, 3_000);
    w.medium().capacity(0);
    w.checkpoint();

    assertThat(w.records(0, 10_000)).hasSize(61);
  }

  @Test
  void aStalledFlushLeavesTheReserveOfOtherLoops() throws IOException {
    w.stop();
    var file = new ReserveFile();
    var own = new SpaceReserve(w.loop(), w.registry.disk(), file);
    var other = new SpaceReserve(w.loop(), w.registry.disk(), file);
    w.onLoop(() -> own.grow(50_000, 0, 0, Outcome.of(_ -> {}, LogWorld::fail)));
    w.onLoop(() -> other.grow(100_000, 0, 0, Outcome.of(_ -> {}, LogWorld::fail)));
    w.until(() -> other.usableBytes() > 0);
    List<Boolean> written = new ArrayList<>();

    w.onLoop(() -> own.spend(1_000, _ -> false, Outcome.of(written::add, LogWorld::fail)));
    w.until(() -> !written.isEmpty());

    assertThat(written).containsExactly(false);
    assertThat(w.medium().size(LogFiles.RESERVE)).isEqualTo(100_000);
  }

  @Test
  void theLoopsShareTheSpaceForSortingOneFile() throws IOException {
    w.stop();
    var file = new ReserveFile();
    List<Long> grown = new ArrayList<>();

    for (int loop = 0; loop < 4; loop++) {
      var each = new SpaceReserve(w.loop(), w.registry.disk(), file);
      w.onLoop(() -> each.grow(0, 31 << 20, 30 << 20, Outcome.of(grown::add, LogWorld::fail)));
    }
    w.until(() -> grown.size() == 4);

    assertThat(grown).containsOnly(31L << 20);
    assertThat(w.medium().size(LogFiles.RESERVE)).isEqualTo((4 << 20) + JournalFiles.BYTES_MAX);
    w.onDisk(
        folder -> {
          assertThat(file.free(folder, 3 << 20, 1 << 20))
              .isEqualTo(new ReserveFile.Freed(3 << 20, 1 << 20));
          return file;
        });
  }

  @Test
  void aTimestampLookupFailsWhileItsFlushIsStalled() {
    w.medium().capacity(0);
    List<IOException> failures = new ArrayList<>();

    w.onLoop(() -> w.log.findTimestamp(0, Long.MAX_VALUE, Outcome.of(_ -> {}, failures::add)));
    w.until(() -> !failures.isEmpty());

    assertThat(failures).singleElement().isInstanceOf(ResourceExhaustion.DiskFull.class);
    assertThat(w.heard).doesNotContain("failed");
  }

  @Test
  void appendsAreRefusedAfterTheCacheHasBeenBlockedForLong() {
    w.medium().faults(DiskFaults.always(new DiskFaults.Slow(60_000_000_000L), Kind.DURABLE_WRITE));
    for (int i = 1; i <= 150; i++) {
      w.append(LogWorld.value(i, 3_000));
    }
    w.world.runFor(25_000);

    AppendResult late = w.result(LogWorld.batch(151, 0, 0, "late"));

    assertThat(late)
        .isInstanceOfSatisfying(
            AppendResult.Refused.class,
            refused -> assertThat(refused.refusal().reason()).contains("makes no progress"));
    w.medium().faults(this::watch);
    w.until(() -> w.log.syncedOffset() == 151);
    assertThat(w.appendSynced("after")).isEqualTo(151);
  }

  @Test
  void aCleanStopLeavesNoReserve() {
    assertThat(w.medium().exists(LogFiles.RESERVE)).isTrue();

    w.stop();

    assertThat(w.medium().exists(LogFiles.RESERVE)).isFalse();
  }

  private void appendAll(int count, int valueBytes) {
    for (int i = 1; i <= count; i++) {
      w.appendSynced(LogWorld.value(i, valueBytes));
    }
    w.world.runFor(100);
  }

  private Payload take(long offset) {
    return ((ReadResult.Batches) w.read(offset, 1 << 20, Long.MAX_VALUE, true)).payload();
  }

  private long journalBytes() {
    return w.node.meter().value("journal_bytes", "directory", "d0");
  }

  private Fault watch(Operation operation) {
    if (operation.path().endsWith(".log")) {
      segmentOperations.add(operation);
    }
    return Fault.NONE;
  }

  private static boolean isSegmentWrite(Operation operation) {
    return operation.kind() == Kind.WRITE && operation.path().endsWith(".log");
  }
}
