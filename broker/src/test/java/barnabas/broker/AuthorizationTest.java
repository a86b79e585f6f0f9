package barnabas.broker;

import static barnabas.wire.ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
import static barnabas.wire.ErrorCode.GROUP_AUTHORIZATION_FAILED;
import static barnabas.wire.ErrorCode.TOPIC_AUTHORIZATION_FAILED;
import static barnabas.wire.ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.session.Authorizer;
import barnabas.broker.session.Interception;
import barnabas.broker.session.Requests;
import barnabas.metadata.acl.Operation;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ApiKey;
import barnabas.wire.ConsumerGroupDescribeRequest;
import barnabas.wire.ConsumerGroupHeartbeatRequest;
import barnabas.wire.CreateTopicsRequest;
import barnabas.wire.CreateTopicsResponse;
import barnabas.wire.DeleteTopicsRequest;
import barnabas.wire.DescribeClusterRequest;
import barnabas.wire.DescribeClusterResponse;
import barnabas.wire.DescribeGroupsRequest;
import barnabas.wire.DescribeGroupsResponse;
import barnabas.wire.DescribeLogDirsResponse;
import barnabas.wire.DescribeTopicPartitionsRequest;
import barnabas.wire.DescribeTransactionsRequest;
import barnabas.wire.ErrorCode;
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
import barnabas.wire.RequestMessage;
import barnabas.wire.ResponseMessage;
import barnabas.world.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Every handler asks for the rights that Kafka wants for its API, and acts on a no.
class AuthorizationTest {
  private static final String NAME = "flights";

  /// These come before a client has said who it is.
  private static final List<ApiKey> FREE =
      List.of(ApiKey.API_VERSIONS, ApiKey.SASL_HANDSHAKE, ApiKey.SASL_AUTHENTICATE);

  /// These never refuse, and leave out what the client may not see. Each has its own test.
  private static final List<ApiKey> FILTERED =
      List.of(ApiKey.LIST_GROUPS, ApiKey.LIST_TRANSACTIONS, ApiKey.DESCRIBE_CLUSTER);

  private Authorizer authorizer = Authorizer.ALLOW_ALL;
  private final OneNode node =
      new OneNode(
          new SimWorld(1),
          new Authorizing(),
          Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1"));
  private final PlainRequests plain = new PlainRequests(NAME, node.createTopic(NAME, 1));
  private final TransactionalCaller producer = new TransactionalCaller(node, "t", true);
  private final Caller caller = node.caller();

  /// The rights that a plain request needs, all of them.
  private static List<String> needs(ApiKey key, int version) {
    return switch (key) {
      case PRODUCE -> List.of("WRITE TOPIC");
      case FETCH, DESCRIBE_PRODUCERS -> List.of("READ TOPIC");
      case LIST_OFFSETS, METADATA, DESCRIBE_TOPIC_PARTITIONS, OFFSET_FOR_LEADER_EPOCH ->
          List.of("DESCRIBE TOPIC");
      case CREATE_TOPICS -> List.of("CREATE TOPIC");
      case DELETE_TOPICS, DELETE_RECORDS -> List.of("DELETE TOPIC");
      case CREATE_PARTITIONS -> List.of("ALTER TOPIC");
      case DESCRIBE_CONFIGS -> List.of("DESCRIBE_CONFIGS TOPIC");
      case ALTER_CONFIGS, INCREMENTAL_ALTER_CONFIGS -> List.of("ALTER_CONFIGS TOPIC");
      case JOIN_GROUP, SYNC_GROUP, HEARTBEAT, LEAVE_GROUP -> List.of("READ GROUP");
      case CONSUMER_GROUP_HEARTBEAT -> List.of("READ GROUP", "DESCRIBE TOPIC");
      case FIND_COORDINATOR, DESCRIBE_GROUPS, CONSUMER_GROUP_DESCRIBE -> List.of("DESCRIBE GROUP");
      case DELETE_GROUPS -> List.of("DELETE GROUP");
      case OFFSET_COMMIT -> List.of("READ GROUP", "READ TOPIC");
      case OFFSET_FETCH -> List.of("DESCRIBE GROUP", "DESCRIBE TOPIC");
      case OFFSET_DELETE -> List.of("DELETE GROUP", "READ TOPIC");
      case INIT_PRODUCER_ID, END_TXN -> List.of("WRITE TRANSACTIONAL_ID");
      case ADD_PARTITIONS_TO_TXN ->
          version < 4
              ? List.of("WRITE TRANSACTIONAL_ID", "WRITE TOPIC")
              : List.of("CLUSTER_ACTION CLUSTER");
      case ADD_OFFSETS_TO_TXN -> List.of("WRITE TRANSACTIONAL_ID", "READ GROUP");
      case TXN_OFFSET_COMMIT -> List.of("WRITE TRANSACTIONAL_ID", "READ GROUP", "READ TOPIC");
      case DESCRIBE_TRANSACTIONS -> List.of("DESCRIBE TRANSACTIONAL_ID");
      case WRITE_TXN_MARKERS,
          ELECT_LEADERS,
          ALTER_PARTITION_REASSIGNMENTS,
          UPDATE_FEATURES,
          RESTART_NODE,
          ALTER_REPLICA_LOG_DIRS,
          ADD_RAFT_VOTER,
          REMOVE_RAFT_VOTER,
          UNREGISTER_BROKER ->
          List.of("ALTER CLUSTER");
      case DESCRIBE_ACLS,
          DESCRIBE_LOG_DIRS,
          DESCRIBE_NODE,
          DESCRIBE_QUORUM,
          DESCRIBE_USER_SCRAM_CREDENTIALS,
          LIST_PARTITION_REASSIGNMENTS ->
          List.of("DESCRIBE CLUSTER");
      case DESCRIBE_CLIENT_QUOTAS, LIST_CONFIG_RESOURCES -> List.of("DESCRIBE_CONFIGS CLUSTER");
      case ALTER_CLIENT_QUOTAS -> List.of("ALTER_CONFIGS CLUSTER");
      default ->
          throw new AssertionError(
              "Say here which rights " + key + " needs, and have its handler ask for them.");
    };
  }

  static Stream<ApiKey> served() {
    return Apis.advertised().stream()
        .map(line -> ApiKey.of(Short.parseShort(line.substring(0, line.indexOf(':')))))
        .filter(key -> !FREE.contains(key) && !FILTERED.contains(key));
  }

  @AfterEach
  void noBugWasMet() {
    assertThat(node.bugs()).isZero();
  }

  @ParameterizedTest
  @MethodSource("served")
  void everyApiNeedsEachOfItsRightsAndNoOther(ApiKey key) {
    List<Object> before = stored();

    for (int version = key.lowestVersion(); version <= key.highestVersion(); version++) {
      for (String lacking : needs(key, version)) {
        grant(
            needs(key, version).stream()
                .filter(right -> !right.equals(lacking))
                .toArray(String[]::new));
        ResponseMessage answer = caller.call(plain.request(key), version, ResponseMessage.class);
        if (key == ApiKey.DESCRIBE_LOG_DIRS && version < 3) {
          assertThat(answer)
              .as("has no place for an error")
              .isEqualTo(DescribeLogDirsResponse.DEFAULT);
        } else {
          ErrorCode error = ErrorCode.valueOf(lacking.split(" ", -1)[1] + "_AUTHORIZATION_FAILED");
          assertThat(errors(answer)).as("%s v%d without %s", key, version, lacking).contains(error);
        }
      }
    }

    assertThat(stored()).isEqualTo(before);
    grant(needs(key, key.highestVersion()).toArray(String[]::new));
    assertThat(errors(call(plain.request(key))))
        .noneMatch(error -> error.name().contains("AUTHORIZATION"));
  }

  @ParameterizedTest
  @MethodSource("served")
  void aRefusalDoesNotTellWhetherTheTopicExists(ApiKey key) {
    RequestMessage absent = new PlainRequests("absent", plain.topicId()).request(key);
    grant("READ GROUP", "DESCRIBE GROUP", "DELETE GROUP", "WRITE TRANSACTIONAL_ID");

    ResponseMessage there =
        caller.call(plain.request(key), key.lowestVersion(), ResponseMessage.class);
    ResponseMessage notThere = caller.call(absent, key.lowestVersion(), ResponseMessage.class);

    assertThat(errors(notThere)).isEqualTo(errors(there));
  }

  @Test
  void listingsHoldOnlyWhatTheClientMayDescribe() {
    producer.init();
    producer.send(0, 0);
    var commit = (OffsetCommitRequest) plain.request(ApiKey.OFFSET_COMMIT);
    call(commit.withMemberId("").withGroupInstanceId(null));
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
    call(
        ConsumerGroupHeartbeatRequest.DEFAULT
            .withGroupId("g")
            .withMemberId("m")
            .withRebalanceTimeoutMs(10_000)
            .withSubscribedTopicNames(List.of(NAME))
            .withTopicPartitions(List.of()));

    showsOnlyWith(
        "DESCRIBE TOPIC",
        NAME,
        ConsumerGroupDescribeRequest.DEFAULT.withGroupIds(List.of("g")),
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

    grant("DESCRIBE CLUSTER", "ALTER CLUSTER", "DESCRIBE TOPIC", "READ TOPIC", "DESCRIBE GROUP");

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
    authorizer =
        (_, operation, resource) -> operation == Operation.CREATE && resource.name().equals("mine");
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
      grant(alone);
      assertThat(errors(call(request))).containsExactly(TOPIC_AUTHORIZATION_FAILED);
      assertThat(node.image().topic("new")).isNull();
    }

    grant("DESCRIBE TOPIC", "CREATE CLUSTER");
    assertThat(errors(call(request))).isEmpty();
  }

  @Test
  void configsOfBrokersLoggersAndGroupsNeedRightsOfTheirOwn() {
    grant("ALTER_CONFIGS TOPIC");
    var one = IncrementalAlterConfigsRequest.AlterConfigsResource.DEFAULT.withResourceName("1");

    ResponseMessage answer =
        call(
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

    grant("WRITE TOPIC", "DESCRIBE GROUP");

    assertThat(producer.send(0, 0)).isEqualTo(TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    assertThat(errors(call(find))).containsExactly(TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    assertThat(errors(call(idempotent))).containsExactly(CLUSTER_AUTHORIZATION_FAILED);
    grant("WRITE ANY_TOPIC");
    assertThat(errors(call(idempotent))).isEmpty();
  }

  @Test
  void aFetchSessionDoesNotOutliveTheRightToRead() {
    int session =
        caller
            .call(OneNode.fetch(NAME, 0, 0).withSessionEpoch(0), 12, FetchResponse.class)
            .sessionId();
    call(plain.request(ApiKey.PRODUCE));

    grant();
    var next =
        OneNode.fetch(NAME, 0, 0).withTopics(List.of()).withSessionId(session).withSessionEpoch(1);

    assertThat(errors(caller.call(next, 12, FetchResponse.class)))
        .containsExactly(TOPIC_AUTHORIZATION_FAILED);
  }

  private void showsOnlyWith(String right, String shown, RequestMessage request, String... others) {
    grant(others);
    assertThat(call(request).toString()).doesNotContain(shown);
    grant(Stream.concat(Stream.of(others), Stream.of(right)).toArray(String[]::new));
    assertThat(call(request).toString()).contains(shown);
  }

  /// Denies everything else.
  private void grant(String... rights) {
    authorizer =
        (_, operation, resource) -> List.of(rights).contains(operation + " " + resource.type());
  }

  private ResponseMessage call(RequestMessage request) {
    return caller.call(request, ResponseMessage.class);
  }

  /// The metadata, and how every log stands.
  private List<Object> stored() {
    node.world.runFor(1_000);
    return List.of(
        node.image(),
        node.survey().shards().stream().flatMap(shard -> shard.partitions().stream()).toList());
  }

  private static List<ErrorCode> errors(ResponseMessage answer) {
    List<ErrorCode> errors = new ArrayList<>();
    answer.errors(code -> errors.add(ErrorCode.of(code)));
    return errors;
  }

  private final class Authorizing implements Interception {
    @Override
    public Requests before(Loop loop, Requests handlers) {
      return handlers;
    }

    @Override
    public Authorizer authorizer(Authorizer own) {
      return (request, operation, resource) -> authorizer.allows(request, operation, resource);
    }
  }
}
