package barnabas.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.coordinator.engine.EventLog;
import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.coordinator.engine.RecordCodec;
import barnabas.log.AppendResult;
import barnabas.log.retention.TrustedClock;
import barnabas.metadata.image.PartitionId;
import barnabas.replica.model.Marker;
import barnabas.replica.model.Verified;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.wire.Uuid;
import barnabas.world.HeapAccount;
import barnabas.world.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A coordinator that runs out of epochs, producer ids, memory or quick retries.
class ExhaustionTest {
  private static final ProducerIdentity LAST =
      new ProducerIdentity(7, Transaction.CLIENT_EPOCH_MAX);
  private static final List<PartitionName> FLIGHTS = List.of(new PartitionName("flights", 0));
  private static final int TIMEOUT_MS = 60_000;

  private final SimWorld world = new SimWorld(1);
  private final Loop loop = world.node("broker").loop("loop");
  private final TransactionRecordCodec codec = new TransactionRecordCodec();
  private final List<RecordCodec.KeyValue> records = new ArrayList<>();
  private final List<Marker> markers = new ArrayList<>();
  private TransactionCoordinator coordinator;
  private long nextId = 100;
  private boolean hasIds = true;
  private boolean losesMarkers;
  private int earlyMarkers;

  @BeforeEach
  void beginWithTheLastEpoch() {
    Transaction ongoing =
        Transaction.UNUSED
            .started(LAST, ProducerIdentity.NONE, TIMEOUT_MS, loop.wallMs())
            .with(FLIGHTS, true, loop.wallMs());
    records.add(codec.encode(new TransactionEvent("t", ongoing)));
    var shared =
        new TransactionCoordinator.Shared(
            new TransactionSettings(900_000, 604_800_000, 3_600_000),
            new TransactionMemory(HeapAccount.alone(10_000)),
            new TrustedClock(loop.wallMs(), loop.nanos()),
            this::takeId,
            name -> new MarkerDestination(new PartitionId(Uuid.ZERO, name.index()), 1, 0),
            new Link());
    coordinator = new TransactionCoordinator("state-0", loop, shared, () -> 0, new Log());
    failOver();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCommitHandsOutANewProducerIdAndTheSameOneAgain(boolean interrupted) {
    losesMarkers = interrupted;

    ProducerResult first = end(LAST, true);
    failOver();

    assertThat(first.producer()).isEqualTo(new ProducerIdentity(100, (short) 0));
    assertThat(end(LAST, true)).isEqualTo(first);
    expectOneMarker(true);
    assertThat(joins(LAST)).isFalse();
    assertThat(joins(first.producer())).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTimeoutLetsTheProducerGoOnWithANewId(boolean interrupted) {
    losesMarkers = interrupted;

    world.runFor(TIMEOUT_MS);
    failOver();

    expectOneMarker(false);
    assertThat(end(LAST, true).error()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(end(LAST, false).producer()).isEqualTo(new ProducerIdentity(100, (short) 0));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aZombieStaysFencedWhenItsProducerIdIsReplaced(boolean interrupted) {
    losesMarkers = interrupted;

    init("t", ProducerIdentity.NONE);
    failOver();

    expectOneMarker(false);
    assertThat(init("t", LAST).error()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(end(LAST, false).error()).isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    assertThat(joins(LAST)).isFalse();
    assertThat(joins(init("t", ProducerIdentity.NONE).producer())).isTrue();
  }

  @Test
  void anInitThatIsRepeatedGetsTheSameNewId() {
    this.<ProducerResult>ask(answer -> coordinator.end("t", LAST, true, false, answer));

    ProducerResult first = init("t", LAST);
    failOver();

    assertThat(first.producer()).isEqualTo(new ProducerIdentity(100, (short) 0));
    assertThat(init("t", LAST)).isEqualTo(first);
  }

  @Test
  void withoutProducerIdsATimeoutWaitsUntilThereAreSome() {
    hasIds = false;
    assertThat(end(LAST, true).error()).isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    world.runFor(2 * TIMEOUT_MS);
    assertThat(markers).isEmpty();

    hasIds = true;
    world.runFor(2_000);

    expectOneMarker(false);
  }

  @Test
  void withoutMemoryNewIdsAreRefusedUntilOthersWereUnusedForAnHour() {
    ProducerIdentity early = init("early", ProducerIdentity.NONE).producer();
    IntStream.range(0, 50).forEach(i -> init("id" + i, ProducerIdentity.NONE));
    assertThat(init("new", ProducerIdentity.NONE).error())
        .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(init("early", early).error()).isEqualTo(ErrorCode.NONE);

    world.runFor(3_600_000);

    assertThat(IntStream.range(0, 20).mapToObj(i -> init("new" + i, ProducerIdentity.NONE).error()))
        .containsOnly(ErrorCode.NONE);
  }

  @Test
  void partitionsOfAnOpenTransactionKeepOthersFromBeginningUntilItEnds() {
    ProducerIdentity other = init("other", ProducerIdentity.NONE).producer();
    assertThat(joins("t", LAST, 16)).isTrue();

    assertThat(joins("other", other, 1)).isFalse();
    assertThat(joins("t", LAST, 20)).isTrue();
    assertThat(joins("t", LAST, 21)).isFalse();

    end(LAST, true);
    world.runFor(100);
    assertThat(joins("other", other, 1)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"20, 1", "21, 0"})
  void aMarkerThatComesBeforeItsLeaderLeadsIsRepeatedQuicklyTwentyTimes(int early, int soon) {
    earlyMarkers = early;
    end(LAST, true);
    world.runFor(300);
    assertThat(markers).hasSize(soon);
    world.runFor(1_000);
    expectOneMarker(true);
  }

  private void expectOneMarker(boolean committed) {
    assertThat(markers)
        .singleElement()
        .extracting(Marker::producerId, Marker::producerEpoch, Marker::committed)
        .containsExactly(LAST.id(), Short.MAX_VALUE, committed);
  }

  private void failOver() {
    world.runFor(100);
    losesMarkers = false;
    assertThat(this.<Refusal>ask(coordinator::load)).isNull();
    world.runFor(100);
  }

  private ProducerResult init(String id, ProducerIdentity claimed) {
    return ask(answer -> coordinator.initProducer(id, claimed, TIMEOUT_MS, answer));
  }

  private ProducerResult end(ProducerIdentity claimed, boolean committed) {
    return ask(answer -> coordinator.end("t", claimed, committed, true, answer));
  }

  private boolean joins(ProducerIdentity producer) {
    return joins("t", producer, 1);
  }

  private boolean joins(String id, ProducerIdentity producer, int partitions) {
    List<PartitionName> names =
        IntStream.range(0, partitions).mapToObj(i -> new PartitionName("flights", i)).toList();
    Verification wanted = new Verification(id, producer, Verification.Kind.JOIN, names);
    return this.<Verified>ask(answer -> coordinator.verify(wanted, answer)).refusal() == null;
  }

  private <A> A ask(Consumer<Consumer<A>> question) {
    List<A> answers = new ArrayList<>();
    loop.post(() -> question.accept(answers::add));
    world.runUntil(() -> !answers.isEmpty(), 5_000);
    assertThat(answers).hasSize(1);
    return answers.getFirst();
  }

  private void takeId(Consumer<ProducerResult> answer) {
    answer.accept(
        hasIds
            ? ProducerResult.of(new ProducerIdentity(nextId++, (short) 0))
            : ProducerResult.refused(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS));
  }

  private final class Link implements TransactionLink {
    @Override
    public void verify(Verification verification, Consumer<Verified> answer) {
      coordinator.verify(verification, answer);
    }

    @Override
    public void mark(MarkerDestination partition, Marker marker, Consumer<ErrorCode> answer) {
      if (earlyMarkers > 0) {
        earlyMarkers--;
        answer.accept(ErrorCode.UNKNOWN_LEADER_EPOCH);
      } else if (!losesMarkers) {
        markers.add(marker);
        answer.accept(ErrorCode.NONE);
      }
    }
  }

  /// Commits inside the append, and keeps bytes, so that a fail-over goes through the codec.
  private final class Log implements EventLog<TransactionEvent> {
    @Override
    public AppendResult append(List<TransactionEvent> events, ProducerIdentity producer) {
      events.forEach(event -> records.add(codec.encode(event)));
      coordinator.committed(records.size());
      return new AppendResult.Appended(records.size() - events.size(), records.size());
    }

    @Override
    public void replay(Replay<TransactionEvent> replay) {
      replay.events(records.stream().map(each -> codec.decode(each.key(), each.value())).toList());
      replay.done(records.size());
    }
  }
}
