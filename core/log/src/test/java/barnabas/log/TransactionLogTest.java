package barnabas.log;

import static barnabas.log.LogSettingsBuilder.changing;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.directory.LogWorld;
import barnabas.log.directory.TransactionModel;
import barnabas.log.file.LogFiles;
import barnabas.log.producer.AbortedIndex;
import barnabas.log.producer.AbortedTransaction;
import barnabas.log.producer.ProducerSummary;
import barnabas.record.BatchBuilder;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.sim.ports.Mutant;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Proves that a log keeps its open transactions and finds its aborted ones, however many there are
/// and whatever is damaged.
class TransactionLogTest {
  private final LogWorld w = LogWorld.calm();

  @Test
  void theLastStableOffsetMovesOnceTheMarkerIsBelowTheHighWatermark() {
    w.append("plain");
    append(data(1), data(2), marker(1, true), marker(2, false));

    assertThat(LongStream.rangeClosed(0, 5).map(w.log::lastStableOffset).toArray())
        .containsExactly(0, 1, 1, 1, 2, 5);
  }

  @Test
  void anOpenTransactionOutlivesOtherProducersItsAgeItsRecordsAndARestart() {
    w.onLoop(
        () ->
            w.log.settings(
                changing(LogSettings.DEFAULT)
                    .segmentBytes(20_000)
                    .producerExpirationMs(1)
                    .build()));
    append(data(1));
    for (int producer = 2; producer < 2 * w.producersMax; producer++) {
      append(marker(producer, true));
    }
    w.onLoop(() -> w.log.deleteRecordsBefore(1_000, Outcome.of(_ -> {}, LogWorld::fail)));
    w.world.runFor(100);
    w.onLoop(() -> w.log.sweep(0, Long.MAX_VALUE));

    w.stopAndStart();

    assertThat(w.log.producers().summaries())
        .containsExactly(new ProducerSummary(1, (short) 0, -1, 1_000, -1, 0));
    assertThat(w.log.lastStableOffset(w.log.endOffset())).isEqualTo(1_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 7})
  void anOpenTransactionOutlivesItsRecordsAndACrash(int start) {
    w.onLoop(() -> w.log.settings(changing(LogSettings.DEFAULT).segmentBytes(20_000).build()));
    append(data(1), marker(1, false), data(1));
    IntStream.range(0, 5).forEach(_ -> w.append("x".repeat(15_000)));
    w.until(() -> w.log.safeOffset() == 8);
    w.onLoop(() -> w.log.deleteRecordsBefore(start, Outcome.of(_ -> {}, LogWorld::fail)));
    w.until(() -> w.log.startOffset() == start);

    w.restart();

    assertThat(w.log.producers().summaries())
        .extracting(ProducerSummary::transactionOffset)
        .containsExactly(2L);
  }

  @Test
  void aTransactionWithoutRecordsEndsOnceItsMarkerMayBePurged() {
    anOpenTransactionOutlivesItsRecordsAndACrash(7);

    w.onLoop(() -> w.log.notePurged(8));
    assertThat(w.log.producers().open()).isEmpty();

    w.world.runFor(100);
    w.restart();
    assertThat(w.log.producers().open()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"ProducerEntry, isOpenBefore", "ProducerStates, closePurged"})
  void aTestRevealsAMissingSafeguard(String type, String method) throws Exception {
    Object mutant = new Mutant("log.producer." + type, method, "log").create(getClass());

    assertThat(Mutant.fails(mutant, "aTransactionWithoutRecordsEndsOnceItsMarkerMayBePurged"))
        .isTrue();
  }

  @Test
  void tenThousandAbortedTransactionsLieInFilesAndAreFoundAPageAtATime() {
    append(data(2));
    abort(10_000);
    append(marker(2, false), data(2), marker(2, true));
    w.world.runFor(1_000);

    assertThat(pages()).hasSizeGreaterThanOrEqualTo(8);
    assertThat(w.log.producers().ended().aborted().unstoredPages()).isLessThanOrEqualTo(1);
    assertThat(consume(0)).containsExactly("20002");
    w.restart();
    assertThat(consume(0)).containsExactly("20002");
  }

  @Test
  void aDamagedPageIsRefusedUntilAStartRebuildsIt() throws IOException {
    abort(1_100);
    append(data(1), marker(1, true));
    w.checkpoint();

    w.medium().flipBit(LogWorld.LOG.folderName() + "/" + pages().getFirst(), 100, 1);

    assertThat(consume(0)).containsExactly("KAFKA_STORAGE_ERROR at 0");
    w.restart();
    assertThat(consume(0)).containsExactly("2200");
  }

  @Test
  void pagesGoWithTheirSegments() {
    w.onLoop(() -> w.log.settings(changing(LogSettings.DEFAULT).segmentBytes(20_000).build()));
    abort(1_500);
    w.checkpoint();
    assertThat(pages()).hasSize(1);

    w.onLoop(() -> w.log.deleteRecordsBefore(2_900, Outcome.of(_ -> {}, LogWorld::fail)));
    w.until(() -> w.log.startOffset() == 2_900);
    append(data(1), marker(1, true));
    w.checkpoint();

    assertThat(pages()).isEmpty();
    assertThat(consume(2_900)).containsExactly("3000");
  }

  @Test
  void recordsWhoseMarkerIsLostAreNotCommittedByTheNextOne() throws IOException {
    w.append("plain");
    append(data(1));
    long markerPosition = w.log.sizeBytes();
    append(marker(1, false), data(1), marker(1, true));
    w.stop();
    w.node.kill();

    w.medium().flipBit(LogFiles.segment(LogWorld.LOG, 0), markerPosition + 65, 1);
    w.medium().flipBit(LogFiles.producers(LogWorld.LOG, 5), 20, 1);
    w.start();
    w.open(LogWorld.LOG);

    assertThat(consume(0)).containsExactly("0", "CORRUPT_MESSAGE at 1");
    assertThat(consume(3)).containsExactly("3");
  }

  @Test
  void aMarkerThatIsCutAwayLeavesItsTransactionOpen() {
    append(data(1), marker(1, false));
    w.checkpoint();

    w.onLoop(() -> w.log.truncate(1, () -> true, Outcome.of(_ -> {}, LogWorld::fail)));
    w.until(w.log::acceptsAppends);

    assertThat(w.log.lastStableOffset(1)).isZero();
    append(marker(1, true));
    assertThat(consume(0)).containsExactly("0");
  }

  @Test
  void inARelaxedLogATransactionIsSafeOnceAllUpToItIsSynced() {
    w.onLoop(() -> w.log.settings(LogSettings.DEFAULT.withFlush(1_000, Long.MAX_VALUE)));
    w.append("plain");

    append(data(1));
    assertThat(w.log.syncedOffset()).isEqualTo(2);
    append(marker(1, true));
    assertThat(w.log.syncedOffset()).isEqualTo(3);
  }

  private void abort(int count) {
    for (int done = 0; done < count; done += 100) {
      append(
          IntStream.range(0, 200)
              .mapToObj(i -> i % 2 == 0 ? data(1) : marker(1, false))
              .toArray(RecordBatch[]::new));
    }
  }

  /// Appends in one call, and waits until that is safe.
  private void append(RecordBatch... batches) {
    ByteBuffer all = ByteBuffer.allocate(100 * batches.length);
    for (int i = 0; i < batches.length; i++) {
      batches[i].assign(w.log.endOffset() + i, 0);
      all.put(batches[i].bytes());
    }
    w.onLoop(() -> LogWorld.appended(w.log.append(all.flip())));
    w.until(() -> w.log.safeOffset() == w.log.endOffset());
  }

  /// The offsets that a consumer gets, up to the first refusal.
  private List<String> consume(long offset) {
    List<ReadResult> results = new ArrayList<>();
    List<AbortedTransaction> aborted = new ArrayList<>();
    w.onLoop(
        () ->
            w.log.readStable(
                offset,
                1 << 20,
                w.log.endOffset(),
                (result, among) -> {
                  results.add(result);
                  aborted.addAll(among);
                }));
    w.until(() -> !results.isEmpty());
    if (results.getFirst() instanceof ReadResult.Refused refused) {
      return List.of(refused.refusal().code() + " at " + offset);
    }
    assertThat(aborted.size()).isLessThanOrEqualTo(AbortedIndex.PAGE_ENTRIES + 1);
    ReadResult.Batches batches = (ReadResult.Batches) results.getFirst();
    List<String> seen = new ArrayList<>();
    TransactionModel.consumed(RecordBatches.in(w.bytes(batches)), aborted)
        .forEach(batch -> seen.add("" + batch.baseOffset()));
    if (batches.nextOffset() > offset) {
      seen.addAll(consume(batches.nextOffset()));
    }
    return seen;
  }

  private List<String> pages() {
    return w.medium().list(LogWorld.LOG.folderName()).stream()
        .filter(name -> LogFiles.abortedOffset(name) >= 0)
        .toList();
  }

  private static RecordBatch data(long producerId) {
    return new BatchBuilder()
        .producer(producerId, (short) 0, -1)
        .transactional()
        .append(1_000, null, ByteBuffer.allocate(1))
        .build();
  }

  private static RecordBatch marker(long producerId, boolean committed) {
    return new ControlMarker(committed, 0).batch(producerId, (short) 0, 1_000);
  }
}
