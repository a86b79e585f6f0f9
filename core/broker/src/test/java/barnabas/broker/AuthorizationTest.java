package barnabas.broker;

import static barnabas.broker.GuardedNode.NAME;
import static barnabas.broker.GuardedNode.errors;
import static barnabas.wire.ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
import static barnabas.wire.ErrorCode.GROUP_AUTHORIZATION_FAILED;
import static barnabas.wire.ErrorCode.TOPIC_AUTHORIZATION_FAILED;
import static barnabas.wire.ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.acl.Operation;
import barnabas.wire.AlterConfigsRequest;
import barnabas.wire.ApiKey;
import barnabas.wire.ConsumerGroupDescribeRequest;
import barnabas.wire.ConsumerGroupHeartbeatRequest;
import barnabas.wire.ConsumerGroupHeartbeatResponse;
import barnabas.wire.CreateTopicsRequest;
import barnabas.wire.CreateTopicsResponse;
import barnabas.wire.DeleteTopicsRequest;
import barnabas.wire.DescribeClusterRequest;
import barnabas.wire.DescribeClusterResponse;
import barnabas.wire.DescribeGroupsRequest;
import barnabas.wire.DescribeGroupsResponse;
import barnabas.wire.DescribeTopicPartitionsRequest;
import barnabas.wire.DescribeTransactionsRequest;
import barnabas.wire.FetchResponse;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.IncrementalAlterConfigsRequest;
import barnabas.wire.InitProducerIdRequest;
import barnabas.wire.ListGroupsRequest;
import barnabas.wire.ListTransactionsRequest;
import barnabas.wire.MetadataRequest;
import barnabas.wire.MetadataResponse;
import barnabas.wire.OffsetCommitRequest;
import barnabas.wire.OffsetFetchRequest;
import barnabas.wire.RebalanceTag;
import barnabas.wire.RequestMessage;
import barnabas.wire.ResponseMessage;
import barnabas.wire.Uuid;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests the effects of ACLs beyond the basic cases of [ApiRightsTest].
class AuthorizationTest {
  private final GuardedNode guarded = new GuardedNode();
  private final OneNode node = guarded.node;
  private final PlainRequests plain = new PlainRequests(NAME, node.createTopic(NAME, 1));
  private final TransactionalCaller producer = new TransactionalCaller(node, "t", true);
  private final Caller caller = guarded.caller;

  @AfterEach
  void noBugWasMet() {
    assertThat(node.bugs()).isZero();
  }

  @Test
  void listingsHoldOnlyWhatTheClientMayDescribe() {
    producer.init();
    producer.send(0, 0);
    var commit = (OffsetCommitRequest) plain.request(ApiKey.OFFSET_COMMIT);
    guarded.call(commit.withMemberId("").withGroupInstanceId(null));
    var allOffsets =
        OffsetFetchRequest.OffsetFetchRequestGroup.DEFAULT.withGroupId(NAME).withTopics(null);

    showsOnlyWith("DESCRIBE TOPIC", NAME, MetadataRequest.DEFAULT.withTopics(null));
    showsOnlyWith("DESCRIBE TOPIC", NAME, DescribeTopicPartitionsRequest.DEFAULT);
    showsOnlyWith("DESCRIBE GROUP", NAME, ListGroupsRequest.DEFAULT);
    showsOnlyWith("DESCRIBE CLUSTER", NAME, ListGroupsRequest.DEFAULT);
    showsOnlyWith("DESCRIBE TRANSACTIONAL_ID", "Ongoing", ListTransactionsRequest.DEFAULT);
    showsOnlyWith(
        "DESCRIBE TOPIC",
        NAME,
        DescribeTransactionsRequest.DEFAULT.withTransactionalIds(List.of("t")),
        "DESCRIBE TRANSACTIONAL_ID");
    showsOnlyWith(
        "DESCRIBE TOPIC",
        "committedOffset",
        OffsetFetchRequest.DEFAULT.withGroups(List.of(allOffsets)),
        "DESCRIBE GROUP");
  }

  @Test
  void aTopicsIdDoesNotGiveItsNameAway() {
    var described =
        MetadataRequest.MetadataRequestTopic.DEFAULT.withName(null).withTopicId(plain.topicId());
    var deleted =
        DeleteTopicsRequest.DeleteTopicState.DEFAULT.withName(null).withTopicId(plain.topicId());

    showsOnlyWith("DESCRIBE TOPIC", NAME, MetadataRequest.DEFAULT.withTopics(List.of(described)));
    showsOnlyWith(
        "DELETE TOPIC",
        NAME,
        DeleteTopicsRequest.DEFAULT.withTopics(List.of(deleted)).withTimeoutMs(10_000));
  }

  @Test
  void aGroupsDescriptionDoesNotGiveItsTopicsAway() {
    guarded.call(Requests.subscribe("m", NAME, 10_000));

    showsOnlyWith(
        "DESCRIBE TOPIC",
        NAME,
        ConsumerGroupDescribeRequest.DEFAULT.withGroupIds(List.of("g")),
        "DESCRIBE GROUP");
    showsOnlyWith(
        "DESCRIBE CLUSTER",
        "UnknownTag[",
        RebalanceTag.asking(DescribeGroupsRequest.DEFAULT.withGroups(List.of("g"))),
        "DESCRIBE GROUP");
  }

  @Test
  void authorizedOperationsAreThoseThatAreAllowed() {
    var cluster = DescribeClusterRequest.DEFAULT.withIncludeClusterAuthorizedOperations(true);
    var topics =
        MetadataRequest.DEFAULT.withTopics(null).withIncludeTopicAuthorizedOperations(true);
    var groups =
        DescribeGroupsRequest.DEFAULT
            .withGroups(List.of("g"))
            .withIncludeAuthorizedOperations(true);
    int describe = Operation.DESCRIBE.bit();

    guarded.grant(
        "DESCRIBE CLUSTER", "ALTER CLUSTER", "DESCRIBE TOPIC", "READ TOPIC", "DESCRIBE GROUP");

    assertThat(caller.call(cluster, DescribeClusterResponse.class).clusterAuthorizedOperations())
        .isEqualTo(describe | Operation.ALTER.bit());
    assertThat(
            caller
                .call(topics, MetadataResponse.class)
                .topics()
                .getFirst()
                .topicAuthorizedOperations())
        .isEqualTo(describe | Operation.READ.bit());
    assertThat(
            caller
                .call(groups, 5, DescribeGroupsResponse.class)
                .groups()
                .getFirst()
                .authorizedOperations())
        .isEqualTo(describe);
  }

  @Test
  void oneTopicIsRefusedAndTheOtherIsCreatedWithoutShowingItsConfigs() {
    guarded.grant("CREATE TOPIC mine");
    var topic =
        CreateTopicsRequest.CreatableTopic.DEFAULT
            .withNumPartitions(1)
            .withReplicationFactor((short) 1);

    var answer =
        caller.call(
            CreateTopicsRequest.DEFAULT.withTopics(
                List.of(topic.withName("theirs"), topic.withName("mine"))),
            CreateTopicsResponse.class);

    assertThat(node.image().topics()).containsKey("mine").doesNotContainKey("theirs");
    assertThat(answer.topics().getFirst().errorCode()).isEqualTo(TOPIC_AUTHORIZATION_FAILED.code());
    assertThat(answer.topics().getLast().topicConfigErrorCode())
        .isEqualTo(TOPIC_AUTHORIZATION_FAILED.code());
    assertThat(answer.topics().getLast().configs()).isEmpty();
  }

  @Test
  void metadataCreatesATopicOnlyForAClientThatMay() {
    RequestMessage request = new PlainRequests("new", plain.topicId()).request(ApiKey.METADATA);

    for (String alone : List.of("DESCRIBE TOPIC", "CREATE CLUSTER")) {
      guarded.grant(alone);
      assertThat(errors(guarded.call(request))).containsExactly(TOPIC_AUTHORIZATION_FAILED);
      assertThat(node.image().topic("new")).isNull();
    }

    guarded.grant("DESCRIBE TOPIC", "CREATE CLUSTER");
    assertThat(errors(guarded.call(request))).isEmpty();
  }

  @Test
  void configsOfBrokersLoggersAndGroupsNeedRightsOfTheirOwn() {
    guarded.grant("ALTER_CONFIGS TOPIC");
    var one = IncrementalAlterConfigsRequest.AlterConfigsResource.DEFAULT.withResourceName("1");

    ResponseMessage answer =
        guarded.call(
            IncrementalAlterConfigsRequest.DEFAULT.withResources(
                Stream.of(4, 8, 32).map(type -> one.withResourceType(type.byteValue())).toList()));

    assertThat(errors(answer))
        .containsExactly(
            CLUSTER_AUTHORIZATION_FAILED, CLUSTER_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED);
  }

  @Test
  void transactionsAndIdempotenceNeedRightsOfTheirOwn() {
    producer.init();
    var idempotent = InitProducerIdRequest.DEFAULT.withTransactionalId(null);
    var find =
        FindCoordinatorRequest.DEFAULT.withKeyType((byte) 1).withCoordinatorKeys(List.of("t"));

    guarded.grant("WRITE TOPIC", "DESCRIBE GROUP");

    assertThat(producer.send(0, 0)).isEqualTo(TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    assertThat(errors(guarded.call(find))).containsExactly(TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    guarded.grant("READ TOPIC");
    assertThat(errors(guarded.call(idempotent))).containsExactly(CLUSTER_AUTHORIZATION_FAILED);
    guarded.grant("WRITE TOPIC absent");
    assertThat(errors(guarded.call(idempotent))).isEmpty();
  }

  @Test
  void aFetchSessionDoesNotOutliveTheRightToRead() {
    int session =
        caller
            .call(OneNode.fetch(NAME, 0, 0).withSessionEpoch(0), 12, FetchResponse.class)
            .sessionId();
    guarded.call(plain.request(ApiKey.PRODUCE));

    guarded.grant();
    var next =
        OneNode.fetch(NAME, 0, 0).withTopics(List.of()).withSessionId(session).withSessionEpoch(1);

    assertThat(errors(caller.call(next, 12, FetchResponse.class)))
        .containsExactly(TOPIC_AUTHORIZATION_FAILED);
  }

  @Test
  void aWaitingFetchGetsNothingThatIsWrittenAfterItsRightIsRevoked() {
    Caller reader = node.caller();
    int waiting = reader.send(OneNode.fetch(NAME, 0, 0).withMaxWaitMs(10_000), 12);
    node.world.runFor(100);

    guarded.grant("WRITE TOPIC");
    guarded.call(plain.request(ApiKey.PRODUCE));

    assertThat(errors(reader.await(ApiKey.FETCH, 12, waiting)))
        .containsExactly(TOPIC_AUTHORIZATION_FAILED);
  }

  @Test
  void aRegularExpressionMatchesWhatItsMemberMayDescribeAtTheTime() {
    Uuid fares = node.createTopic("fares", 1);
    var stay =
        ConsumerGroupHeartbeatRequest.DEFAULT.withGroupId("g").withMemberId("m").withMemberEpoch(1);
    var join =
        stay.withMemberEpoch(0)
            .withRebalanceTimeoutMs(10_000)
            .withSubscribedTopicRegex("f.*")
            .withTopicPartitions(List.of());

    guarded.grant("READ GROUP", "READ TOPIC fares");
    assertThat(assigned(join)).containsExactly(fares);

    guarded.grant("READ GROUP", "READ TOPIC");
    node.stop();
    node.start();
    node.world.runFor(1_000);
    assertThat(assigned(stay)).containsExactlyInAnyOrder(fares, plain.topicId());

    guarded.grant("READ GROUP", "READ TOPIC flights");
    assertThat(assigned(stay.withMemberEpoch(2))).containsExactly(plain.topicId());
  }

  @Test
  void aCollisionDoesNotNameAHiddenTopic() {
    node.createTopic("a_b", 1);

    showsOnlyWith(
        "DESCRIBE TOPIC",
        "a_b",
        new PlainRequests("a.b", Uuid.ZERO).request(ApiKey.CREATE_TOPICS),
        "CREATE TOPIC a.b");
  }

  @Test
  void onlyAnImporterCreatesATopicThatTheRulesExempt() {
    guarded.grant("ALTER_CONFIGS CLUSTER");
    guarded.call(Requests.alterConfig(4, "", "topic.rules.name.pattern", "none"));
    var copy =
        CreateTopicsRequest.CreatableTopic.DEFAULT
            .withName("copy")
            .withNumPartitions(1)
            .withReplicationFactor((short) 1)
            .withConfigs(
                List.of(
                    CreateTopicsRequest.CreatableTopicConfig.DEFAULT
                        .withName("import.source")
                        .withValue("a backup")));

    showsOnlyWith(
        "CLUSTER_ACTION CLUSTER",
        "numPartitions=1",
        CreateTopicsRequest.DEFAULT.withTopics(List.of(copy)),
        "CREATE TOPIC copy",
        "DESCRIBE_CONFIGS TOPIC copy");
  }

  @Test
  void onlyATopicsReaderSetsTheConfigsOfItsTable() {
    String key = "iceberg.enable";
    var topic =
        CreateTopicsRequest.CreatableTopic.DEFAULT
            .withName("new")
            .withNumPartitions(1)
            .withReplicationFactor((short) 1)
            .withConfigs(
                List.of(
                    CreateTopicsRequest.CreatableTopicConfig.DEFAULT
                        .withName(key)
                        .withValue("true")));
    var replaced =
        AlterConfigsRequest.AlterConfigsResource.DEFAULT
            .withResourceType((byte) 2)
            .withResourceName(NAME)
            .withConfigs(
                List.of(
                    AlterConfigsRequest.AlterableConfig.DEFAULT.withName(key).withValue("true")));

    for (RequestMessage request :
        List.<RequestMessage>of(
            CreateTopicsRequest.DEFAULT.withTopics(List.of(topic)),
            AlterConfigsRequest.DEFAULT.withResources(List.of(replaced)),
            Requests.alterConfig(2, NAME, "iceberg.mode", "append"))) {
      guarded.grant("CREATE TOPIC", "ALTER_CONFIGS TOPIC", "DESCRIBE_CONFIGS TOPIC");
      assertThat(errors(guarded.call(request))).containsExactly(TOPIC_AUTHORIZATION_FAILED);

      guarded.grant("CREATE TOPIC", "ALTER_CONFIGS TOPIC", "DESCRIBE_CONFIGS TOPIC", "READ TOPIC");
      assertThat(errors(guarded.call(request))).isEmpty();
    }
  }

  private void showsOnlyWith(String right, String shown, RequestMessage request, String... others) {
    guarded.grant(others);
    assertThat(guarded.call(request).toString()).doesNotContain(shown);
    guarded.grant(Stream.concat(Stream.of(others), Stream.of(right)).toArray(String[]::new));
    assertThat(guarded.call(request).toString()).contains(shown);
  }

  private List<Uuid> assigned(ConsumerGroupHeartbeatRequest heartbeat) {
    return node
        .caller()
        .call(heartbeat, ConsumerGroupHeartbeatResponse.class)
        .assignment()
        .topicPartitions()
        .stream()
        .map(topic -> topic.topicId())
        .toList();
  }
}
