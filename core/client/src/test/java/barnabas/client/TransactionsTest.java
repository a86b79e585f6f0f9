package barnabas.client;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.client.FaultProxy.Action;
import barnabas.client.Transactions.Identity;
import barnabas.client.Transactions.State;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ApiKey;
import barnabas.wire.ApiVersionsResponse;
import barnabas.wire.EndTxnResponse;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a transactional producer against the real broker through a proxy that disconnects and
/// rejects requests. The outcome that the producer reports must match what a read_committed
/// consumer sees.
class TransactionsTest {

  private static final TopicPartition T0 = new TopicPartition("t", 0);
  private static final GroupMember ALONE = new GroupMember("g", -1, "", null);

  private final SimWorld world = new SimWorld(5, SimTuning.ROUGH);
  private final FaultProxy meddler = new FaultProxy(world.node("front"), RealBroker.ADDRESS);
  private final RealBroker broker = new RealBroker(world, meddler.address);
  private int machines;

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void recordsAndOffsetsCountOnlyIfCommittedWhateverConnectionsAreCut(int version) {
    for (ApiKey api :
        List.of(
            ApiKey.INIT_PRODUCER_ID,
            ApiKey.ADD_PARTITIONS_TO_TXN,
            ApiKey.PRODUCE,
            ApiKey.ADD_OFFSETS_TO_TXN,
            ApiKey.TXN_OFFSET_COMMIT,
            ApiKey.END_TXN)) {
      meddler.next(
          api,
          new Action.CutAfter(),
          new Action.Pass(),
          new Action.CutBefore(),
          new Action.Silence());
    }
    Writer writer = new Writer(version);

    writer.open("a", "b", "c").offset(1).does(Transactions::commit);
    writer.open("x", "y").offset(2).does(Transactions::abort);
    writer.open("d").does(Transactions::commit);

    assertThat(read(null)).containsExactly("a", "b", "c", "d");
    assertThat(read("g")).containsExactly("b", "c", "d");
    assertThat(meddler.seen(ApiKey.ADD_PARTITIONS_TO_TXN).isEmpty()).isEqualTo(version == 2);
  }

  @Test
  void aClusterWithoutTheFeatureGetsTheOlderProtocolAndANewEpochAfterALostRequest() {
    meddler.always(
        ApiKey.API_VERSIONS,
        new Action.Change(r -> ((ApiVersionsResponse) r).withFinalizedFeatures(List.of())));
    meddler.next(ApiKey.END_TXN, new Action.Pass(), new Action.CutBefore());
    Writer writer = new Writer(2);

    Identity first = writer.open("a").does(Transactions::commit);
    Identity second = writer.open("b").does(Transactions::commit);
    Identity third = writer.open("c").does(Transactions::commit);

    assertThat(second).isEqualTo(first);
    assertThat(third.producerEpoch()).isGreaterThan(second.producerEpoch());
    assertThat(meddler.seen(ApiKey.PRODUCE)).allMatch(seen -> seen.version() == 11);
    assertThat(read(null)).containsExactly("a", "b", "c");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aRecordThatFailsKeepsItsTransactionFromCommitting(int version) {
    meddler.next(
        ApiKey.PRODUCE, new Action.Pass(), Refusals.saying(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER));
    Writer writer = new Writer(version).open("x", "y", "z");

    assertThat(writer.fails(Transactions::commit, State.ABORT_NEEDED)).contains("OUT_OF_ORDER");
    writer.does(Transactions::abort);
    writer.open("a").does(Transactions::commit);

    assertThat(read(null)).containsExactly("a");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aFencedProducerStaysFenced(int version) {
    Writer zombie = new Writer(version).open("x");
    Writer heir = new Writer(version).open("a");

    assertThat(zombie.fails(Transactions::commit, State.FAILED)).contains("PRODUCER_FENCED");
    zombie.fails(Transactions::begin, State.FAILED);
    heir.does(Transactions::commit);

    assertThat(zombie.producer.transactions().inDoubt()).isFalse();
    assertThat(read(null)).containsExactly("a");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aCommitWithoutAnAnswerCanOnlyBeRepeated(int version) {
    Writer writer = new Writer(version).open("a");
    meddler.always(ApiKey.END_TXN, new Action.CutAfter());

    writer.fails(Transactions::commit, State.IN_DOUBT);
    assertThat(writer.fails(Transactions::abort, State.IN_DOUBT)).contains("commit again");
    meddler.always(ApiKey.END_TXN, new Action.Pass());
    writer.does(Transactions::commit);
    writer.open("b").does(Transactions::commit);

    assertThat(read(null)).containsExactly("a", "b");
  }

  @Test
  void aRefusalAfterALostAnswerIsNotTakenForAnAbort() {
    Writer writer = new Writer(2).open("a");
    var refusal = EndTxnResponse.DEFAULT.withErrorCode(ErrorCode.INVALID_TXN_STATE.code());
    meddler.next(ApiKey.END_TXN, new Action.CutAfter(), new Action.Instead(_ -> refusal));

    assertThat(writer.fails(Transactions::commit, State.FAILED)).contains("may have committed");

    assertThat(writer.producer.transactions().inDoubt()).isTrue();
    assertThat(read(null)).containsExactly("a");
  }

  @Test
  void anAbortSucceedsThoughTheCoordinatorNeverHeardOfTheTransaction() {
    meddler.always(ApiKey.ADD_PARTITIONS_TO_TXN, new Action.CutBefore());
    Writer writer = new Writer(1).open("x");
    meddler.always(ApiKey.ADD_PARTITIONS_TO_TXN, new Action.Pass());

    writer.does(Transactions::abort);
    writer.open("a").does(Transactions::commit);

    assertThat(writer.failed).containsExactly("x");
    assertThat(read(null)).containsExactly("a");
  }

  @Test
  void aConsumerWaitsForOffsetsOfAnOpenTransaction() {
    broker.write(0, 3);
    Writer writer = new Writer(2).open().offset(2);
    Reading reading = reading("g");
    assertThat(reading.count()).isZero();

    writer.does(Transactions::commit);
    world.runUntil(() -> reading.count() > 0, 10_000);

    assertThat(reading.values("t", 0)).containsExactly("r2");
  }

  @ParameterizedTest
  @ValueSource(ints = {GroupMember.NOT_JOINED, 7})
  void offsetsOfSomebodyWhoIsNoMemberNeedAnAbort(int generation) {
    Writer writer = new Writer(2).open("x");
    var foreignPeer = new GroupMember("g", generation, "gone", null);

    writer.fails(
        (t, reply) -> t.sendOffsets(foreignPeer, Map.of(T0, CommittedOffset.of(1)), reply),
        State.ABORT_NEEDED);

    writer.fails(Transactions::commit, State.ABORT_NEEDED);
  }

  @Test
  void nothingIsSentOutsideOfATransactionNorForAnEmptyOne() {
    Writer writer = new Writer(2).send("x");

    writer.fails(Transactions::commit, State.READY);
    writer.open().does(Transactions::commit);

    assertThat(writer.failed).containsExactly("x");
    assertThat(meddler.seen(ApiKey.END_TXN)).isEmpty();
  }

  private List<String> read(String group) {
    return reading(group).values("t", 0);
  }

  private Reading reading(String group) {
    var settings = Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest");
    Reading reading = new Reading(world, "c" + machines++, meddler.address, group, settings);
    reading.run(consumer -> consumer.assign(List.of(T0)));
    world.runUntil(() -> false, 5_000);
    return reading;
  }

  /// A producer with the test's transactional id and a batch for each record.
  private final class Writer {
    final SimNode node = world.node("w" + machines++);
    final List<String> failed = new ArrayList<>();
    final Producer producer;

    Writer(int version) {
      var settings =
          Map.of(
              "bootstrap.servers", meddler.address.toString(),
              "transactional.id", "id",
              "transaction.version.max", "" + version,
              "batch.size", "1",
              "request.timeout.ms", "2000",
              "max.block.ms", "20000");
      producer = Clients.producer(node, settings);
    }

    Writer open(String... values) {
      does(Transactions::begin);
      return send(values);
    }

    Writer send(String... values) {
      does(
          (_, reply) -> {
            for (String value : values) {
              producer.send(
                  new ProducerRecord(
                      "t", 0, ProducerRecord.NOW, null, Texts.bytes(value), List.of()),
                  Delivery.of((_, _) -> {}, (_, _) -> failed.add(value)));
            }
            producer.flush(() -> reply.answered(Identity.NONE));
          });
      return this;
    }

    Writer offset(long offset) {
      does((t, reply) -> t.sendOffsets(ALONE, Map.of(T0, CommittedOffset.of(offset)), reply));
      return this;
    }

    Identity does(BiConsumer<Transactions, Reply<Identity>> call) {
      Answer<Identity> answer = ask(call);
      assertThat(answer.failure).isNull();
      return answer.value;
    }

    String fails(BiConsumer<Transactions, Reply<Identity>> call, State then) {
      String failure = ask(call).failure;
      assertThat(failure).isNotNull();
      assertThat(producer.transactions().state()).as(failure).isEqualTo(then);
      return failure;
    }

    private Answer<Identity> ask(BiConsumer<Transactions, Reply<Identity>> call) {
      Answer<Identity> answer = new Answer<>();
      node.loop("l").post(() -> call.accept(producer.transactions(), answer));
      assertThat(world.runUntil(answer::settled, 200_000)).isTrue();
      return answer;
    }
  }
}
