package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.session.SessionLimits;
import barnabas.broker.shard.Shard;
import barnabas.metadata.command.CreateAcls;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.PartitionSet;
import barnabas.metadata.schema.TopicCreated;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.AlterClientQuotasRequest;
import barnabas.wire.AlterClientQuotasResponse;
import barnabas.wire.ApiKey;
import barnabas.wire.CreateTopicsRequest;
import barnabas.wire.CreateTopicsRequest.CreatableTopic;
import barnabas.wire.CreateTopicsResponse;
import barnabas.wire.DescribeAclsRequest;
import barnabas.wire.DescribeAclsResponse;
import barnabas.wire.DescribeConfigsRequest;
import barnabas.wire.DescribeConfigsRequest.DescribeConfigsResource;
import barnabas.wire.DescribeLogDirsRequest;
import barnabas.wire.DescribeLogDirsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.InitProducerIdRequest;
import barnabas.wire.ListOffsetsRequest;
import barnabas.wire.ListOffsetsRequest.ListOffsetsPartition;
import barnabas.wire.ListOffsetsRequest.ListOffsetsTopic;
import barnabas.wire.ListOffsetsResponse;
import barnabas.wire.ListTransactionsRequest;
import barnabas.wire.ListTransactionsResponse;
import barnabas.wire.MetadataRequest;
import barnabas.wire.MetadataRequest.MetadataRequestTopic;
import barnabas.wire.MetadataResponse;
import barnabas.wire.ProduceResponse;
import barnabas.wire.Uuid;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that requests which a worker thread answers keep their order, permissions, audit, quotas
/// and memory limits.
class LargeRequestsTest {
  private static final MetadataRequest ALL = MetadataRequest.DEFAULT.withTopics(null);
  private static final MetadataRequest NONE = MetadataRequest.DEFAULT.withTopics(List.of());

  @Test
  void aResponseMayExceedItsLoopsShareAndKeepsItsPlace() {
    OneNode node = node(4, 1 << 20);
    addForeignTopic(node, 15_000);
    Caller caller = node.caller();

    int large = caller.send(ALL, 12);
    int small = caller.send(NONE, 12);

    var response = (MetadataResponse) caller.await(ApiKey.METADATA, 12, large);
    caller.await(ApiKey.METADATA, 12, small);
    assertThat(response.topics().getFirst().partitions().getLast().partitionIndex())
        .isEqualTo(14_999);
    assertThat(
            node.snapshot().shards().stream()
                .flatMap(shard -> shard.apis().stream())
                .mapToLong(api -> api.errors().getOrDefault(ErrorCode.LEADER_NOT_AVAILABLE, 0L))
                .sum())
        .isEqualTo(15_000);
    node.world.runFor(100);
    assertThat(node.unsentBytes()).isZero();
  }

  @Test
  void metadataThatCannotFitClosesOnlyItsConnection() {
    OneNode node = node(1, 256 << 10);
    addForeignTopic(node, 5_000);
    Caller caller = node.caller();

    caller.send(ALL, 12);

    assertThat(caller.awaitClosed()).isTrue();
    assertThat(caller.hasFrame()).isFalse();
    assertThat(node.caller().call(named(600), 12, MetadataResponse.class).topics()).hasSize(600);
  }

  @Test
  void clientsThatDoNotReadOrHaveLeftGiveWay() {
    OneNode node = node(2, 2 << 20);
    addForeignTopic(node, 15_000);
    for (int i = 0; i < 6; i++) {
      Caller caller = node.caller();
      caller.pause();
      for (int j = 0; j < 5; j++) {
        caller.send(ALL, 12);
      }
      node.world.runFor(10);
      if (i % 2 == 1) {
        caller.close();
      }
    }
    node.world.runFor(1_000);
    assertThat(node.unsentBytes()).isBetween(1L << 19, 1L << 20);

    var response = node.caller().call(ALL, 12, MetadataResponse.class);

    assertThat(response.topics().getFirst().partitions()).hasSize(15_000);
  }

  @Test
  void aMalformedRequestDoesNotHoldUpTheNext() {
    OneNode node = node(1, 4 << 20);
    Caller caller = node.caller();
    ByteBuffer frame = Caller.frame(named(2_000), 12, 1);
    frame.limit(frame.limit() - 100).putInt(0, frame.limit() - 4);

    caller.sendBytes(frame);

    assertThat(caller.awaitClosed()).isTrue();
    assertThat(node.caller().call(named(2_000), 12, MetadataResponse.class).topics())
        .hasSize(2_000);
  }

  @Test
  void deniedTopicsAreAuditedIfNamedAndElseLeftOut() {
    GuardedNode guarded = new GuardedNode();
    guarded.grant("DESCRIBE TOPIC topic-7", "DESCRIBE_CONFIGS TOPIC topic-7");
    addForeignTopic(guarded.node, 3_000);
    var configs =
        DescribeConfigsRequest.DEFAULT.withResources(
            names(2_000)
                .map(DescribeConfigsResource.DEFAULT.withResourceType((byte) 2)::withResourceName)
                .toList());

    assertThat(((MetadataResponse) guarded.call(ALL, 12)).topics()).isEmpty();
    for (var request : List.of(named(2_000), configs)) {
      assertThat(GuardedNode.errors(guarded.call(request)))
          .containsOnlyOnce(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
          .filteredOn(ErrorCode.TOPIC_AUTHORIZATION_FAILED::equals)
          .hasSize(1_999);
      assertThat(guarded.refusals(request.apiKey())).isEqualTo(1_999);
    }
  }

  @Test
  void aclsThatCannotFitAreRefusedWithAReasonAndAFilterHelps() {
    OneNode node =
        new OneNode(
            new SimWorld(1), 1, SessionLimits.DEFAULT, GuardedNode.SETTINGS, it -> it, 128 << 10);
    node.submit(
        new CreateAcls(
            Stream.concat(Stream.of("ALL CLUSTER"), names(2_500).map(name -> "READ TOPIC " + name))
                .map(GuardedNode::acl)
                .toList()));
    var any = new DescribeAclsRequest((byte) 1, null, (byte) 1, null, null, (byte) 1, (byte) 1);

    var all = node.caller().call(any, DescribeAclsResponse.class);
    var one = node.caller().call(any.withResourceNameFilter("topic-7"), DescribeAclsResponse.class);

    assertThat(all.errorMessage()).contains("64 KiB", "queued.max.request.bytes");
    assertThat(one.resources()).hasSize(1);
  }

  @Test
  void manyTransactionalIdsAreFilteredByPatternAndPermission() {
    GuardedNode guarded = new GuardedNode();
    new TransactionalCaller(guarded.node, "other", true).init();
    var init = InitProducerIdRequest.DEFAULT.withTransactionTimeoutMs(60_000);
    int first = guarded.caller.send(init.withTransactionalId("first"), 4);
    names(2_100).forEach(id -> guarded.caller.send(init.withTransactionalId(id), 4));
    for (int i = 0; i <= 2_100; i++) {
      guarded.caller.await(ApiKey.INIT_PRODUCER_ID, 4, first + i);
    }
    var request = ListTransactionsRequest.DEFAULT.withTransactionalIdPattern("topic.*");

    var all = (ListTransactionsResponse) guarded.call(request, 2);
    guarded.grant("DESCRIBE TRANSACTIONAL_ID topic-7");
    var one = (ListTransactionsResponse) guarded.call(request, 2);

    assertThat(all.transactionStates()).hasSize(2_100);
    assertThat(one.transactionStates()).hasSize(1);
  }

  @Test
  void createdTopicsAreThrottledAndHaveConfigsAsFarAsTheyFit() {
    OneNode node = node(2, 512 << 10);
    var quota =
        new AlterClientQuotasRequest.EntryData(
            List.of(new AlterClientQuotasRequest.EntityData("client-id", "busy")),
            List.of(new AlterClientQuotasRequest.OpData("controller_mutation_rate", 1, false)));
    node.caller()
        .call(
            AlterClientQuotasRequest.DEFAULT.withEntries(List.of(quota)),
            AlterClientQuotasResponse.class);
    var topic = CreatableTopic.DEFAULT.withNumPartitions(1).withReplicationFactor((short) 1);
    var request =
        CreateTopicsRequest.DEFAULT
            .withTimeoutMs(30_000)
            .withTopics(names(300).map(topic::withName).toList());

    var response = node.caller("busy").call(request, 5, CreateTopicsResponse.class);

    assertThat(response.throttleTimeMs()).isPositive();
    assertThat(response.topics()).hasSize(300).allMatch(each -> each.errorCode() == 0);
    assertThat(response.topics().getFirst().configs()).hasSizeGreaterThan(30);
    assertThat(response.topics().getLast().topicConfigErrorCode()).isNotZero();
  }

  @Test
  void theOutcomesOfALargeCreateTopicsAreAudited() {
    GuardedNode guarded = new GuardedNode();
    guarded.grant("CREATE TOPIC");
    var topic = CreatableTopic.DEFAULT.withNumPartitions(1).withReplicationFactor((short) 1);

    // One topic more than the audit log takes from a client in an interval.
    guarded.call(
        CreateTopicsRequest.DEFAULT.withTopics(names(10_001).map(topic::withName).toList()));
    guarded.node.world.runFor(11_000);

    assertThat(guarded.refusals(ApiKey.CREATE_TOPICS)).isZero();
    assertThat(guarded.node.machine.meter().value("audit_lines_omitted")).isOne();
  }

  @Test
  void logDirectoriesAreReadInSlicesForOneClientAfterAnother() {
    OneNode node = node(1, 4 << 20);
    node.createTopic("wide", 600);
    List<Caller> callers = List.of(node.caller(), node.caller(), node.caller());

    callers.forEach(each -> each.send(DescribeLogDirsRequest.DEFAULT.withTopics(null), 4));
    callers.get(1).close();

    for (Caller caller : List.of(callers.getFirst(), callers.getLast())) {
      var response = (DescribeLogDirsResponse) caller.await(ApiKey.DESCRIBE_LOG_DIRS, 4, 1);
      assertThat(response.results().getFirst().topics().getFirst().partitions()).hasSize(600);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void offsetsOfManyPartitionsAreListedAfterRequestsThatFail(int loops) {
    OneNode node = node(loops, 4 << 20);
    node.createTopic("wide", 1_100);
    Caller caller = node.caller();
    caller.call(OneNode.produce("wide", 1_050, OneNode.batch("a", "b")), 9, ProduceResponse.class);
    var latest = ListOffsetsPartition.DEFAULT.withTimestamp(-1);
    var partitions =
        IntStream.concat(IntStream.range(0, 2_500), IntStream.of(7))
            .mapToObj(latest::withPartitionIndex)
            .toList();
    var request =
        ListOffsetsRequest.DEFAULT.withTopics(List.of(new ListOffsetsTopic("wide", partitions)));
    Caller leaving = node.caller();
    Caller malformed = node.caller();
    ByteBuffer frame = Caller.frame(request, 7, 1);

    leaving.send(request, 7);
    leaving.close();
    malformed.sendBytes(frame.limit(frame.limit() - 100).putInt(0, frame.limit() - 4));
    assertThat(malformed.awaitClosed()).isTrue();
    var answers = caller.call(request, 7, ListOffsetsResponse.class).topics().getFirst();

    assertThat(answers.partitions()).hasSize(2_501);
    for (var answer : answers.partitions()) {
      int index = answer.partitionIndex();
      ErrorCode usual = index < 1_100 ? ErrorCode.NONE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      ErrorCode error = index == 7 ? ErrorCode.INVALID_REQUEST : usual;
      assertThat(answer.errorCode()).isEqualTo(error.code());
      assertThat(answer.offset()).isEqualTo(error != ErrorCode.NONE ? -1 : index == 1_050 ? 2 : 0);
    }
    node.world.runFor(100);
    assertThat(node.receivedBytes() + node.unsentBytes() + node.bugs()).isZero();
  }

  private static OneNode node(int loops, long unsentBytesMax) {
    return new OneNode(
        new SimWorld(1), loops, SessionLimits.DEFAULT, Map.of(), disk -> disk, unsentBytesMax);
  }

  private static Stream<String> names(int count) {
    return IntStream.range(0, count).mapToObj(i -> "topic-" + i);
  }

  private static MetadataRequest named(int count) {
    return MetadataRequest.DEFAULT
        .withAllowAutoTopicCreation(false)
        .withTopics(names(count).map(MetadataRequestTopic.DEFAULT::withName).toList());
  }

  /// Shows the loops a topic on a broker that does not exist, so that no log is created.
  private static void addForeignTopic(OneNode node, int partitions) {
    Uuid id = new Uuid(7, 7);
    List<Event> events = new ArrayList<>(List.of(new TopicCreated(id, "foreign")));
    var partition =
        PartitionSet.DEFAULT.withTopicId(id).withReplicas(List.of(9)).withIsr(List.of(9));
    IntStream.range(0, partitions).forEach(i -> events.add(partition.withIndex(i).withLeader(9)));
    node.world.runFor(100);
    ClusterImage before = node.image();
    ClusterImage after = before.with(events);
    for (Shard shard : node.node.shards()) {
      var delta =
          new ClusterDelta(
              shard.imageIndex(),
              before,
              after,
              List.of(),
              List.of(),
              List.of(),
              List.of(),
              List.of());
      shard.loop().post(() -> shard.apply(delta));
    }
    node.world.runFor(100);
  }
}
