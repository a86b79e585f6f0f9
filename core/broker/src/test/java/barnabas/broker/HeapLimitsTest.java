package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.session.SessionLimits;
import barnabas.record.BatchBuilder;
import barnabas.record.Compression;
import barnabas.record.CompressionChoice;
import barnabas.record.Recompression;
import barnabas.record.RecordBatch;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.CreatePartitionsRequest;
import barnabas.wire.CreatePartitionsResponse;
import barnabas.wire.CreateTopicsRequest;
import barnabas.wire.CreateTopicsResponse;
import barnabas.wire.DescribeGroupsRequest;
import barnabas.wire.DescribeGroupsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.FindCoordinatorResponse;
import barnabas.wire.InitProducerIdRequest;
import barnabas.wire.InitProducerIdResponse;
import barnabas.wire.JoinGroupRequest;
import barnabas.wire.JoinGroupRequest.JoinGroupRequestProtocol;
import barnabas.wire.OffsetCommitRequest;
import barnabas.wire.OffsetCommitResponse;
import barnabas.wire.OffsetFetchRequest;
import barnabas.wire.OffsetFetchRequest.OffsetFetchRequestGroup;
import barnabas.wire.OffsetFetchRequest.OffsetFetchRequestTopics;
import barnabas.wire.OffsetFetchResponse;
import barnabas.wire.ProduceResponse;
import barnabas.wire.Reader;
import barnabas.wire.StreamsGroupHeartbeatRequest;
import barnabas.wire.StreamsGroupHeartbeatRequest.Subtopology;
import barnabas.wire.StreamsGroupHeartbeatRequest.Topology;
import barnabas.wire.StreamsGroupHeartbeatResponse;
import barnabas.wire.UnknownTag;
import barnabas.world.HeapAccount;
import barnabas.world.HeapBudget;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The limits on state and requests, on a node with one loop and a heap of 24 MiB.
class HeapLimitsTest {
  private final OneNode node =
      new OneNode(
          new SimWorld(1),
          1,
          SessionLimits.DEFAULT,
          Map.of(
              "offsets.topic.num.partitions",
              "1",
              "transaction.state.log.num.partitions",
              "1",
              "group.initial.rebalance.delay.ms",
              "60000"));
  private final Caller caller;
  private int names;

  HeapLimitsTest() {
    node.heapBytes = 24 << 20;
    node.stop();
    node.start();
    node.createTopic("t", 1);
    caller = node.caller();
    for (byte type = 0; type < 2; type++) {
      caller.call(
          FindCoordinatorRequest.DEFAULT.withKeyType(type).withCoordinatorKeys(List.of("g")),
          FindCoordinatorResponse.class);
    }
    node.world.runFor(1_000);
  }

  @Test
  void groupsGetAQuarterOfTheirShareWhileTheHeapIsShortAndGoOnCommitting() {
    HeapAccount other = takeHalfOfTheHeap();

    assertThat(admitted(this::commit)).isBetween(110, 130);
    assertThat(commit("0")).isEqualTo(ErrorCode.NONE);

    other.set(0);
    assertThat(admitted(this::commit)).isBetween(330, 390);
    assertThat(heap().usage().bytes()).isBetween(4_000_000L, 4_300_000L);
  }

  @Test
  void aShortHeapRefusesNewTransactionalIdsButExpiresNone() {
    assertThat(initialize("old").producerEpoch()).isZero();
    takeHalfOfTheHeap();
    assertThat(admitted(id -> ErrorCode.of(initialize(id).errorCode()))).isBetween(20, 60);

    node.world.runFor(3_700_000);

    assertThat(initialize("new").errorCode()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE.code());
    assertThat(initialize("old").producerEpoch()).isOne();
  }

  @Test
  void partitionsCountTowardsTheBudget() {
    node.createTopic("many", 100);

    node.world.runFor(30_000);

    assertThat(heap().usage().bytes()).isGreaterThanOrEqualTo(500_000);
  }

  @Test
  void noPartitionsAreCreatedWhileOtherSharesMakeTheHeapShort() {
    node.createTopic("many", 400);
    HeapAccount other = takeHalfOfTheHeap();

    assertThat(create("more")).isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(create("many")).isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
    var added =
        CreatePartitionsRequest.CreatePartitionsTopic.DEFAULT
            .withName("t")
            .withCount(2)
            .withAssignments(null);
    assertThat(
            ErrorCode.firstIn(
                caller.call(
                    CreatePartitionsRequest.DEFAULT.withTopics(List.of(added)),
                    CreatePartitionsResponse.class)))
        .isEqualTo(ErrorCode.POLICY_VIOLATION);
    other.set(0);
    assertThat(create("more")).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void partitionsAloneDoNotMakeTheHeapShort() {
    node.heapBytes = 2 << 20;
    node.stop();
    node.start();
    node.createTopic("many", 400);

    assertThat(heap().isShort()).isFalse();
  }

  @Test
  void aShortHeapLowersTheLimitOnARecompressedBatch() {
    node.configure("t", "compression.type", "uncompressed");
    node.configure("t", "max.message.bytes", "9000000");
    assertThat(produceCompressed(3_000_000)).isEqualTo(ErrorCode.NONE);

    takeHalfOfTheHeap();

    assertThat(produceCompressed(3_000_000)).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    assertThat(produceCompressed(1_100_000)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aWaitingRequestIsDroppedIfItsClientHasLeft() {
    node.caller().send(join(3), 9);
    node.world.runFor(1_000);
    Caller leaving = node.caller();
    leaving.send(commitRequest("left"), 8);
    node.world.runFor(1_000);

    leaving.close();
    node.world.runFor(25_000);

    assertThat(
            fetchOffsets(OffsetFetchRequestGroup.DEFAULT.withGroupId("left").withTopics(null))
                .groups()
                .getFirst()
                .topics())
        .isEmpty();
  }

  @Test
  void aRequestWithTooManyUnknownTagsIsRefused() {
    caller.send(join(21), 9);

    assertThat(caller.awaitClosed()).isTrue();
  }

  @Test
  void aShortHeapLowersTheLimitOnOneRequest() {
    takeHalfOfTheHeap();

    caller.send(join(2), 9);

    assertThat(caller.awaitClosed()).isTrue();
  }

  @Test
  void aRequestWithTooMuchTextIsRefused() {
    caller.send(
        DescribeGroupsRequest.DEFAULT.withGroups(Collections.nCopies(30, "x".repeat(30_000))), 5);

    assertThat(caller.awaitClosed()).isTrue();
  }

  @Test
  void largeRequestsWaitWhileDecodedOnesFillTheirMemoryButProducersDoNot() {
    Caller holding = node.caller();
    holding.send(join(3), 9);
    node.world.runFor(1_000);
    Caller waiting = node.caller();

    waiting.send(DescribeGroupsRequest.DEFAULT.withGroups(List.of("x".repeat(2_000))), 5);
    caller.call(
        DescribeGroupsRequest.DEFAULT.withGroups(List.of("g")), DescribeGroupsResponse.class);
    caller.call(
        OneNode.produce("t", 0, OneNode.batch("x".repeat(2_000))), 11, ProduceResponse.class);

    node.world.runFor(15_000);
    assertThat(waiting.hasFrame()).isFalse();
    node.world.runFor(7_000);
    assertThat(holding.isClosed()).isTrue();
    assertThat(waiting.hasFrame()).isTrue();
  }

  @Test
  void repetitionsInAnOffsetFetchDoNotMultiplyItsResponse() {
    commit("g");
    var whole = OffsetFetchRequestGroup.DEFAULT.withGroupId("g").withTopics(null);
    var repeated =
        OffsetFetchRequestTopics.DEFAULT
            .withName("t")
            .withPartitionIndexes(Collections.nCopies(9_000, 0));

    assertThat(fetchOffsets(whole, whole.withMemberEpoch(7)).groups()).hasSize(1);
    assertThat(ErrorCode.firstIn(fetchOffsets(whole.withTopics(List.of(repeated)))))
        .isEqualTo(ErrorCode.INVALID_REQUEST);
  }

  @ParameterizedTest
  @CsvSource({"10001, 1", "1, 30001"})
  void aTopologyAboveTheLimitsIsRefused(int subtopologies, int topicsOfEach) {
    var part = Subtopology.DEFAULT.withSourceTopics(Collections.nCopies(topicsOfEach, "t"));
    var parts =
        IntStream.range(0, subtopologies).mapToObj(i -> part.withSubtopologyId("" + i)).toList();

    var response =
        caller.call(
            StreamsGroupHeartbeatRequest.DEFAULT
                .withGroupId("g")
                .withMemberId("m")
                .withProcessId("p")
                .withRebalanceTimeoutMs(1_000)
                .withActiveTasks(List.of())
                .withStandbyTasks(List.of())
                .withWarmupTasks(List.of())
                .withTopology(new Topology(0, parts)),
            StreamsGroupHeartbeatResponse.class);

    assertThat(response.errorCode()).isEqualTo(ErrorCode.STREAMS_INVALID_TOPOLOGY.code());
    assertThat(response.errorMessage()).contains("the limits are 10000 and 30000");
  }

  private HeapBudget heap() {
    return node.node.shards().getFirst().heap();
  }

  private HeapAccount takeHalfOfTheHeap() {
    HeapAccount account = heap().account(HeapBudget.Share.PARTITIONS);
    account.set(node.heapBytes / 2);
    return account;
  }

  /// The number of new names that succeed before the first refusal.
  private int admitted(Function<String, ErrorCode> create) {
    int count = 0;
    while (create.apply("" + names++) == ErrorCode.NONE) {
      count++;
    }
    return count;
  }

  private ErrorCode create(String name) {
    var topic =
        CreateTopicsRequest.CreatableTopic.DEFAULT
            .withName(name)
            .withNumPartitions(1)
            .withReplicationFactor((short) 1);
    return ErrorCode.firstIn(
        caller.call(
            CreateTopicsRequest.DEFAULT.withTopics(List.of(topic)), CreateTopicsResponse.class));
  }

  private ErrorCode produceCompressed(int bytes) {
    RecordBatch plain =
        new BatchBuilder().append(node.machine.wallMs(), null, ByteBuffer.allocate(bytes)).build();
    RecordBatch batch =
        Recompression.recompressed(plain, CompressionChoice.of(Compression.GZIP), bytes);
    return ErrorCode.firstIn(
        caller.call(OneNode.produce("t", 0, batch.bytes()), 11, ProduceResponse.class));
  }

  private ErrorCode commit(String group) {
    return ErrorCode.firstIn(caller.call(commitRequest(group), 8, OffsetCommitResponse.class));
  }

  private static OffsetCommitRequest commitRequest(String group) {

    return Requests.commit(group, "t", IntStream.of(0), 0, "x".repeat(4_000));
  }

  private OffsetFetchResponse fetchOffsets(OffsetFetchRequestGroup... groups) {
    return caller.call(
        OffsetFetchRequest.DEFAULT.withGroups(List.of(groups)), 9, OffsetFetchResponse.class);
  }

  private InitProducerIdResponse initialize(String id) {
    return node.caller()
        .call(
            InitProducerIdRequest.DEFAULT
                .withTransactionalId(id + "x".repeat(20_000))
                .withTransactionTimeoutMs(60_000),
            InitProducerIdResponse.class);
  }

  /// A join that waits for a minute, and has 10,000 unknown tags in each protocol.
  private static JoinGroupRequest join(int protocols) {
    var tags =
        IntStream.range(0, 10_000).mapToObj(i -> new UnknownTag(i, Reader.NO_BYTES)).toList();
    return JoinGroupRequest.DEFAULT
        .withGroupId("g")
        .withGroupInstanceId("i")
        .withSessionTimeoutMs(90_000)
        .withRebalanceTimeoutMs(90_000)
        .withProtocolType("p")
        .withProtocols(
            IntStream.range(0, protocols)
                .mapToObj(i -> new JoinGroupRequestProtocol("p" + i, Reader.NO_BYTES, tags))
                .toList());
  }
}
