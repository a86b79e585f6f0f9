package barnabas.broker;

import static barnabas.broker.OneNode.only;
import static barnabas.broker.OneNode.produce;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.session.SessionLimits;
import barnabas.record.BatchBuilder;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.DiskFaults.Kind;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ApiKey;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchResponse;
import barnabas.wire.MetadataResponse;
import barnabas.wire.ProduceRequest;
import barnabas.wire.ProduceResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests idempotent producers (KIP-98) while a topic is deleted and created: order is kept, and no
/// producer fails with an error that Kafka would not return.
class IdempotenceTest {
  private static final int VERSION = 12;

  @Test
  void aProducerGoesOnWhenItsTopicWasMadeAnew() {
    OneNode node = new OneNode(new SimWorld(1));
    node.createTopic("flights", 1);
    Caller caller = node.caller();
    assertThat(send(caller, 7, 0, "one")).isEqualTo(ErrorCode.NONE);
    assertThat(send(caller, 7, 1, "two")).isEqualTo(ErrorCode.NONE);

    node.deleteTopic("flights");
    ErrorCode meanwhile = send(caller, 7, 2, "three");
    node.createTopic("flights", 1);

    assertThat(meanwhile).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(send(caller, 7, 2, "three")).isEqualTo(ErrorCode.NONE);
    assertThat(send(caller, 7, 3, "four")).isEqualTo(ErrorCode.NONE);
    assertThat(send(caller, 7, 2, "three")).isEqualTo(ErrorCode.NONE);
    assertThat(
            NodeTest.values(caller.call(OneNode.fetch("flights", 0, 0), 12, FetchResponse.class)))
        .containsExactly("three", "four");
  }

  @Test
  void whatComesBehindARefusedBatchIsRefusedUntilThatOneHasCome() {
    OneNode node = new OneNode(new SimWorld(1));
    node.createTopic("flights", 1, "max.message.bytes", "1000");
    Caller caller = node.caller();

    assertThat(send(caller, 7, 4, "x".repeat(1_000))).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
    assertThat(send(caller, 7, 5, "b")).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(send(caller, 7, 4, "a")).isEqualTo(ErrorCode.NONE);
    assertThat(send(caller, 7, 5, "b")).isEqualTo(ErrorCode.NONE);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aProducerThatStartsTheMomentItsTopicIsSeenKeepsItsOrder(int loops) {
    for (long seed = 1; seed <= 20; seed++) {
      OneNode node =
          new OneNode(new SimWorld(seed, SimTuning.ROUGH), loops, SessionLimits.DEFAULT, Map.of());
      List<Caller> callers = IntStream.range(0, 4).mapToObj(_ -> node.caller()).toList();
      Caller creator = callers.getFirst();
      Caller watcher = callers.get((int) (seed % 3) + 1);
      creator.send(Requests.createTopic("flights", 4, -1), 7);
      while (!sees(watcher)) {}

      for (int i = 1; i < callers.size(); i++) {
        expectOrder(callers.get(i), i, "seed " + seed);
      }
    }
  }

  @Test
  void aDuplicateIsAnsweredOnceTheOriginalIsCommittedWithItsOffset() {
    OneNode node = withOneRecordAndSlowSyncs();
    Caller first = node.caller();
    Caller second = node.caller();

    int original = first.send(request(7, 0, 1, "slow"), VERSION);
    node.world.runFor(10);
    int duplicate = second.send(request(7, 0, 1, "slow"), VERSION);
    node.world.runFor(1_000);
    boolean early = second.hasFrame();
    var answer = only((ProduceResponse) second.await(ApiKey.PRODUCE, VERSION, duplicate));

    assertThat(early).isFalse();
    assertThat(answer.errorCode()).isZero();
    assertThat(answer.baseOffset()).isEqualTo(1);
    assertThat(answer.logAppendTimeMs()).isEqualTo(SimNode.WALL_START_MS);
    assertThat(only((ProduceResponse) first.await(ApiKey.PRODUCE, VERSION, original)).baseOffset())
        .isEqualTo(1);
  }

  @Test
  void aRetryOlderThanFiveBatchesIsADuplicateAlsoAfterARestart() {
    OneNode node = new OneNode(new SimWorld(1));
    node.createTopic("flights", 1);
    Caller caller = node.caller();
    for (int sequence = 0; sequence < 7; sequence++) {
      send(caller, 7, sequence, "r" + sequence);
    }

    ErrorCode before = send(caller, 7, 0, "r0");
    node.stop();
    node.start();
    ErrorCode after = send(node.caller(), 7, 0, "r0");

    assertThat(before).isEqualTo(ErrorCode.DUPLICATE_SEQUENCE_NUMBER);
    assertThat(after).isEqualTo(ErrorCode.DUPLICATE_SEQUENCE_NUMBER);
    FetchResponse all = node.caller().call(OneNode.fetch("flights", 0, 0), 12, FetchResponse.class);
    assertThat(NodeTest.values(all)).containsExactly("r0", "r1", "r2", "r3", "r4", "r5", "r6");
  }

  @Test
  void anOlderDuplicateIsAnsweredOnceTheOriginalIsCommitted() {
    OneNode node = withOneRecordAndSlowSyncs();
    Caller first = node.caller();
    Caller second = node.caller();
    for (int sequence = 1; sequence < 7; sequence++) {
      first.send(request(7, 0, sequence, "slow"), VERSION);
    }
    node.world.runFor(10);

    int duplicate = second.send(request(7, 0, 1, "slow"), VERSION);
    node.world.runFor(1_000);
    boolean early = second.hasFrame();
    var answer = only((ProduceResponse) second.await(ApiKey.PRODUCE, VERSION, duplicate));

    assertThat(early).isFalse();
    assertThat(ErrorCode.of(answer.errorCode())).isEqualTo(ErrorCode.DUPLICATE_SEQUENCE_NUMBER);
    assertThat(answer.baseOffset()).isEqualTo(-1);
  }

  private static OneNode withOneRecordAndSlowSyncs() {
    OneNode node = new OneNode(new SimWorld(1));
    node.createTopic("flights", 1);
    assertThat(send(node.caller(), 7, 0, "warm")).isEqualTo(ErrorCode.NONE);
    node.machine
        .medium("data")
        .faults(
            DiskFaults.always(new DiskFaults.Slow(3_000_000_000L), Kind.SYNC, Kind.DURABLE_WRITE));
    return node;
  }

  @Test
  void aProducerThatWasForgottenGoesOn() {
    OneNode node =
        new OneNode(
            new SimWorld(1),
            1,
            SessionLimits.DEFAULT,
            Map.of("producer.id.expiration.ms", "60000"));
    node.createTopic("flights", 1);
    Caller caller = node.caller();
    send(caller, 7, 0, "one");
    send(caller, 7, 1, "two");

    node.world.runFor(80_000);

    assertThat(send(caller, 7, 2, "three")).isEqualTo(ErrorCode.NONE);
    assertThat(send(caller, 7, 4, "gap")).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
  }

  private static void expectOrder(Caller caller, int partition, String message) {
    List<Integer> sent = new ArrayList<>();
    for (int sequence = 0; sequence < 5; sequence++) {
      sent.add(caller.send(request(partition, partition, sequence, "v" + sequence), VERSION));
    }
    boolean refused = false;
    for (int each : sent) {
      var answer = only((ProduceResponse) caller.await(ApiKey.PRODUCE, VERSION, each));
      refused |= answer.errorCode() != 0;
      assertThat(refused && answer.errorCode() == 0).as(message).isFalse();
    }
  }

  private static boolean sees(Caller caller) {
    MetadataResponse response =
        caller.call(
            Requests.metadata("flights").withAllowAutoTopicCreation(false), MetadataResponse.class);
    return response.topics().getFirst().errorCode() == 0;
  }

  private static ErrorCode send(Caller caller, long producer, int sequence, String value) {
    ProduceResponse response =
        caller.call(request(producer, 0, sequence, value), VERSION, ProduceResponse.class);
    return ErrorCode.of(only(response).errorCode());
  }

  private static ProduceRequest request(long producer, int partition, int sequence, String value) {
    ByteBuffer batch =
        new BatchBuilder()
            .producer(producer, (short) 0, sequence)
            .append(SimNode.WALL_START_MS, null, ByteBuffer.wrap(value.getBytes()))
            .build()
            .bytes();
    return produce("flights", partition, batch);
  }
}
