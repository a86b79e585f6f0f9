package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.SimWorld;
import barnabas.wire.ApiVersionsRequest;
import barnabas.wire.ApiVersionsResponse;
import barnabas.wire.DeleteRecordsRequest;
import barnabas.wire.DeleteRecordsRequest.DeleteRecordsPartition;
import barnabas.wire.DeleteRecordsRequest.DeleteRecordsTopic;
import barnabas.wire.DeleteRecordsResponse;
import barnabas.wire.DescribeClusterRequest;
import barnabas.wire.DescribeClusterResponse;
import barnabas.wire.DescribeTopicPartitionsRequest;
import barnabas.wire.DescribeTopicPartitionsRequest.Cursor;
import barnabas.wire.DescribeTopicPartitionsRequest.TopicRequest;
import barnabas.wire.DescribeTopicPartitionsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.FindCoordinatorResponse;
import barnabas.wire.MetadataRequest;
import barnabas.wire.MetadataResponse;
import barnabas.wire.SaslAuthenticateRequest;
import barnabas.wire.SaslAuthenticateResponse;
import barnabas.wire.SaslHandshakeRequest;
import barnabas.wire.SaslHandshakeResponse;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests invalid requests and requests for missing resources. The expected responses are those of
/// Apache Kafka 4.4.0.
class OddRequestsTest {
  private final OneNode node = new OneNode(new SimWorld(1));
  private final Caller caller = node.caller();

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aClientWithSaslHearsThatTheListenerHasNoneAndMayGoOn(int version) {
    var handshake =
        caller.call(
            SaslHandshakeRequest.DEFAULT.withMechanism("PLAIN"),
            version,
            SaslHandshakeResponse.class);
    var tokens = caller.call(SaslAuthenticateRequest.DEFAULT, SaslAuthenticateResponse.class);
    var metadata = caller.call(MetadataRequest.DEFAULT, MetadataResponse.class);

    assertThat(ErrorCode.of(handshake.errorCode())).isEqualTo(ErrorCode.ILLEGAL_SASL_STATE);
    assertThat(handshake.mechanisms()).isEmpty();
    assertThat(ErrorCode.of(tokens.errorCode())).isEqualTo(ErrorCode.ILLEGAL_SASL_STATE);
    assertThat(metadata.brokers()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      nullValues = "null",
      value = {
        "null, -1, NONE",
        "this, 1, NONE",
        "this, 7, REBOOTSTRAP_REQUIRED",
        "other, 1, REBOOTSTRAP_REQUIRED",
        "this, -1, INVALID_REQUEST",
        "null, 1, INVALID_REQUEST",
        "null, -5, INVALID_REQUEST",
      })
  void whoNamesTheBrokerThatIsMeantNamesItsClusterToo(
      String cluster, int nodeId, ErrorCode expected) {
    String clusterId =
        caller.call(DescribeClusterRequest.DEFAULT, DescribeClusterResponse.class).clusterId();
    ApiVersionsRequest request =
        ApiVersionsRequest.DEFAULT
            .withClientSoftwareName("test")
            .withClientSoftwareVersion("1")
            .withClusterId("this".equals(cluster) ? clusterId : cluster)
            .withNodeId(nodeId);

    ApiVersionsResponse response = caller.call(request, ApiVersionsResponse.class);

    assertThat(ErrorCode.of(response.errorCode())).isEqualTo(expected);
    assertThat(response.apiKeys().isEmpty()).isEqualTo(expected != ErrorCode.NONE);
  }

  @Test
  void otherClientsHearOnlyOfKafkasApis() {
    var request =
        ApiVersionsRequest.DEFAULT.withClientSoftwareName("test").withClientSoftwareVersion("1");

    assertThat(caller.call(request, ApiVersionsResponse.class).apiKeys())
        .isNotEmpty()
        .allMatch(each -> each.apiKey() < 1700);
  }

  @Test
  void aCoordinatorIsFoundWithTheMessageNone() {
    FindCoordinatorRequest request = FindCoordinatorRequest.DEFAULT.withKey("g");

    FindCoordinatorResponse found = caller.call(request, 3, FindCoordinatorResponse.class);

    assertThat(found.errorCode()).isZero();
    assertThat(found.errorMessage()).isEqualTo("NONE");
  }

  @Test
  void askingForTheLogOfTheMetadataDoesNotTryToMakeIt() {
    MetadataRequest request =
        Requests.metadata("__cluster_metadata").withAllowAutoTopicCreation(true);

    MetadataResponse response = caller.call(request, 4, MetadataResponse.class);

    assertThat(ErrorCode.of(response.topics().getFirst().errorCode()))
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }

  @Test
  void recordsOfKafkasOwnTopicsStay() {
    caller.call(FindCoordinatorRequest.DEFAULT.withKey("g"), 3, FindCoordinatorResponse.class);
    DeleteRecordsRequest request =
        DeleteRecordsRequest.DEFAULT.withTopics(
            List.of(
                new DeleteRecordsTopic(
                    "__consumer_offsets",
                    List.of(
                        new DeleteRecordsPartition(0, 0, List.of()),
                        new DeleteRecordsPartition(9_999, 0, List.of())),
                    List.of())));

    DeleteRecordsResponse response = caller.call(request, DeleteRecordsResponse.class);

    assertThat(response.topics().getFirst().partitions())
        .extracting(partition -> ErrorCode.of(partition.errorCode()))
        .containsExactly(ErrorCode.INVALID_TOPIC_EXCEPTION, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }

  @ParameterizedTest
  @CsvSource({"a, NONE", "c, NONE", "b, INVALID_REQUEST", "z, INVALID_REQUEST"})
  void topicsAreDescribedOnFromOneThatIsAskedFor(String from, ErrorCode expected) {
    node.createTopic("a", 1);
    node.createTopic("c", 1);
    DescribeTopicPartitionsRequest request =
        DescribeTopicPartitionsRequest.DEFAULT
            .withTopics(List.of(new TopicRequest("a", List.of()), new TopicRequest("c", List.of())))
            .withCursor(new Cursor(from, 0, List.of()));

    var response = caller.call(request, DescribeTopicPartitionsResponse.class);

    assertThat(response.topics())
        .isNotEmpty()
        .allMatch(topic -> ErrorCode.of(topic.errorCode()) == expected);
  }
}
