package barnabas.replica;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.producer.AbortedTransaction;
import barnabas.metadata.image.PartitionId;
import barnabas.record.BatchBuilder;
import barnabas.record.RecordBatch;
import barnabas.replica.leader.Verifications;
import barnabas.replica.model.AppendRequest;
import barnabas.replica.model.Marker;
import barnabas.replica.model.OpenTransaction;
import barnabas.replica.model.ReadAnswer;
import barnabas.replica.model.ReadRequest;
import barnabas.replica.model.Verified;
import barnabas.replica.model.Verifier;
import barnabas.sim.ports.SimMedium;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A transaction begins in a partition only with its coordinator's word, and ends only with its own
/// marker. Appends have their sequence for a slot.
class TransactionsTest {
  private static final long PRODUCER = 7;
  private static final long UNKNOWN = Long.MAX_VALUE;

  private final LedLog led = new LedLog();
  private final Partition partition = led.partition();
  private final Answers answers = new Answers();
  private final Coordinator coordinator = new Coordinator();

  @BeforeEach
  void lead() {
    led.on(
        () -> {
          led.log.listen(new ReplicaLogListener(led.loop, partition.replica()));
          partition.replica().opened(led.log);
        });
  }

  @Test
  void onlyTheProducerThatIsBeingVerifiedWaits() {
    send(0, 0);
    send(0, 1);
    send(new BatchBuilder().producer(8, (short) 0, 50));
    assertThat(answers.heard).containsExactly("50 NONE");

    answer(new Verified(null, 10));
    send(0, 2);

    assertThat(answers.heard).containsExactly("50 NONE", "0 NONE", "1 NONE", "2 NONE");
    assertThat(coordinator.asked).isEmpty();
    led.on(
        () ->
            assertThat(partition.openTransactions())
                .extracting(OpenTransaction::firstOffset)
                .containsExactly(1L));
  }

  @Test
  void nothingOvertakesABatchThatTheCoordinatorRefused() {
    send(0, 0);
    send(0, 1);

    answer(new Verified(new Refusal(ErrorCode.CONCURRENT_TRANSACTIONS, "later"), 0));
    answer(new Verified(null, 10));

    assertThat(answers.heard)
        .containsExactly("0 CONCURRENT_TRANSACTIONS", "1 OUT_OF_ORDER_SEQUENCE_NUMBER");
  }

  @Test
  void anAnswerThatAMarkerHasOvertakenOpensNothing() {
    send(0, 0);
    assertThat(mark(abort(0, 11))).isEqualTo(ErrorCode.NONE);

    answer(new Verified(null, 10));

    assertThat(answers.heard).isEmpty();
    assertThat(coordinator.asked).hasSize(1);
  }

  @Test
  void duplicatesAndOldEpochsAreAnsweredWithoutTheCoordinator() {
    begin(1, 0, 10);
    send(1, 0);
    mark(abort(1, 11));

    send(0, 5);

    assertThat(answers.heard).containsExactly("0 NONE", "0 NONE", "5 INVALID_PRODUCER_EPOCH");
    assertThat(led.log.endOffset()).isEqualTo(2);
  }

  @Test
  void refusesTheSequencesOfAnEndedTransaction() {
    begin(1, 0, 10);
    mark(abort(1, 11));

    send(1, 0);
    begin(1, 1, 12);
    send(1, 0);
    send(1, 1);

    assertThat(answers.heard)
        .containsExactly(
            "0 NONE",
            "0 OUT_OF_ORDER_SEQUENCE_NUMBER",
            "1 NONE",
            "0 OUT_OF_ORDER_SEQUENCE_NUMBER",
            "1 NONE");
    assertThat(led.log.endOffset()).isEqualTo(3);
  }

  @Test
  void sequencesBeginWithZeroInATransactionWithAnEpochOfItsOwn() {
    coordinator.joins = true;
    begin(0, 3, 10);
    begin(0, 0, 10);
    coordinator.joins = false;
    mark(abort(1, 11));
    begin(1, 1, 12);

    assertThat(answers.heard)
        .containsExactly(
            "3 OUT_OF_ORDER_SEQUENCE_NUMBER", "0 NONE", "1 OUT_OF_ORDER_SEQUENCE_NUMBER");
  }

  @Test
  void nothingElseOfItsProducerGetsIntoAnOpenTransaction() {
    begin(0, 0, 10);

    send(new BatchBuilder().producer(PRODUCER, (short) 0, 1));
    begin(1, 0, 20);

    assertThat(answers.heard)
        .containsExactly("0 NONE", "1 INVALID_TXN_STATE", "0 NOT_ENOUGH_REPLICAS");
    assertThat(mark(abort(0, 11))).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void outdatedMarkersEndNothing() {
    mark(abort(1, 11));
    begin(1, 0, 11);

    assertThat(
            List.of(
                mark(abort(1, 11)),
                mark(abort(0, UNKNOWN)),
                mark(new Marker(PRODUCER, (short) 1, true, 5, true, UNKNOWN, -1))))
        .containsOnly(ErrorCode.INVALID_PRODUCER_EPOCH);
    assertThat(mark(new Marker(PRODUCER, (short) 1, true, 4, false, UNKNOWN, -1)))
        .isEqualTo(ErrorCode.TRANSACTION_COORDINATOR_FENCED);
    assertThat(read().lastStableOffset()).isEqualTo(1);
  }

  @Test
  void aCoordinatorEpochThatRelease03ImportedFencesNoMarkerThatCannotBeLate() {
    mark(abort(1, UNKNOWN));
    begin(6, 0, 11);

    assertThat(mark(new Marker(PRODUCER, (short) 7, true, 3, true, UNKNOWN, -1)))
        .isEqualTo(ErrorCode.NONE);
    begin(7, 0, 20);
    assertThat(mark(new Marker(PRODUCER, (short) 7, true, 0, false, 21, -1)))
        .isEqualTo(ErrorCode.NONE);
    assertThat(read().lastStableOffset()).isEqualTo(5);
  }

  @Test
  void aMarkerAndItsCopyCountOnceTheyAreSynced() {
    begin(0, 0, 10);
    List<Long> syncedAtAnswer = new ArrayList<>();

    run(
        () -> {
          partition.appendMarker(abort(0, 11), _ -> syncedAtAnswer.add(led.log.syncedOffset()));
          partition.appendMarker(abort(0, 11), _ -> syncedAtAnswer.add(led.log.syncedOffset()));
          assertThat(partition.lastStableOffset()).isZero();
        });

    assertThat(syncedAtAnswer).hasSize(2).allMatch(synced -> synced >= 2);
    assertThat(read().aborted()).containsExactly(new AbortedTransaction(PRODUCER, 0, 1));
  }

  @Test
  void aMarkerThatFindsNoRoomLeavesItsTransactionAsItWas() {
    begin(0, 0, 10);
    SimMedium medium = led.node.medium("d");
    medium.capacity(medium.usedBytes());
    // A search by time flushes the log into the reserve.
    run(() -> partition.listOffset(0, -1, false, _ -> {}));
    led.node.world().runFor(100);
    medium.capacity(medium.usedBytes());

    assertThat(mark(abort(0, 11))).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    medium.capacity(SimMedium.UNLIMITED_BYTES);

    assertThat(read().lastStableOffset()).isZero();
    assertThat(mark(abort(0, 9))).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
    assertThat(mark(abort(0, 11))).isEqualTo(ErrorCode.NONE);
    assertThat(read().aborted()).hasSize(1);
  }

  @Test
  void readCommittedEndsBeforeAnOpenTransactionAndMayWaitThere() {
    send(new BatchBuilder());
    begin(0, 0, 10);
    List<Long> latest = new ArrayList<>();

    run(() -> partition.listOffset(-1, -1, true, listed -> latest.add(listed.offset())));
    run(() -> partition.listOffset(-1, -1, false, listed -> latest.add(listed.offset())));

    assertThat(latest).containsExactly(1L, 2L);
    assertThat(read().recordsEnd()).isEqualTo(1);
    assertThat(read().stopsShort(true)).isFalse();
  }

  @Test
  void theBrokersOwnAppendsAreVerifiedAndFencedToo() {
    mark(abort(1, 5));
    List<ErrorCode> heard = new ArrayList<>();
    Consumer<Refusal> then =
        refusal -> heard.add(refusal == null ? ErrorCode.NONE : refusal.code());

    run(() -> partition.inTransaction(PRODUCER, (short) 0, coordinator, then));
    run(() -> partition.inTransaction(PRODUCER, (short) 1, coordinator, then));
    assertThat(heard).containsExactly(ErrorCode.INVALID_PRODUCER_EPOCH);
    answer(new Verified(null, 10));

    assertThat(heard).endsWith(ErrorCode.NONE);
  }

  @Test
  void whatWaitsIsBoundedAndAnsweredWhenThePartitionStops() {
    for (int sequence = 0; sequence <= Verifications.WAITING_MAX; sequence++) {
      send(0, sequence);
    }
    assertThat(answers.heard).containsExactly("100 REQUEST_TIMED_OUT");

    run(partition.replica()::stopped);
    answer(new Verified(null, 10));

    assertThat(answers.heard).hasSize(101).endsWith("99 NOT_LEADER_OR_FOLLOWER");
    assertThat(led.log.endOffset()).isZero();
  }

  private void begin(int epoch, int sequence, long at) {
    send(epoch, sequence);
    answer(new Verified(null, at));
  }

  private void send(int epoch, int sequence) {
    send(new BatchBuilder().producer(PRODUCER, (short) epoch, sequence).transactional());
  }

  private void send(BatchBuilder builder) {
    RecordBatch batch = builder.append(led.loop.wallMs(), null, ByteBuffer.allocate(1)).build();
    var request =
        new AppendRequest(
            batch.bytes(),
            AppendRequest.ACKS_ALL,
            1_000,
            true,
            batch.baseSequence(),
            answers,
            coordinator);
    run(() -> partition.append(request));
  }

  private void answer(Verified verified) {
    run(() -> coordinator.asked.removeFirst().accept(verified));
  }

  private static Marker abort(int epoch, long decidedAt) {
    return new Marker(PRODUCER, (short) epoch, false, 5, false, decidedAt, -1);
  }

  private ErrorCode mark(Marker marker) {
    return awaited(answer -> partition.appendMarker(marker, answer));
  }

  private ReadAnswer read() {
    return awaited(answer -> partition.read(new ReadRequest(0, -1, -1, 1 << 20, true), answer));
  }

  private <T> T awaited(Consumer<Consumer<T>> call) {
    List<T> heard = new ArrayList<>();
    led.on(() -> call.accept(heard::add));
    led.until(() -> !heard.isEmpty());
    return heard.getFirst();
  }

  private void run(Runnable task) {
    led.on(task);
    led.world.runFor(100);
  }

  /// Answers when the test says so.
  private static final class Coordinator implements Verifier {
    private final ArrayDeque<Consumer<Verified>> asked = new ArrayDeque<>();
    private boolean joins;

    @Override
    public boolean joins() {
      return joins;
    }

    @Override
    public void verify(
        PartitionId partition,
        String topic,
        long producerId,
        short epoch,
        Consumer<Verified> answer) {
      asked.add(answer);
    }
  }
}
