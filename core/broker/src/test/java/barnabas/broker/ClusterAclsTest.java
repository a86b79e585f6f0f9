package barnabas.broker;

import static barnabas.broker.GuardedNode.NAME;
import static barnabas.broker.GuardedNode.errors;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.command.CreateAcls;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ApiKey;
import barnabas.wire.CreateAclsRequest;
import barnabas.wire.DeleteAclsRequest;
import barnabas.wire.DeleteAclsResponse;
import barnabas.wire.DescribeAclsRequest;
import barnabas.wire.DescribeAclsResponse;
import barnabas.wire.DescribeClusterRequest;
import barnabas.wire.DescribeQuorumRequest;
import barnabas.wire.ErrorCode;
import barnabas.wire.RequestMessage;
import barnabas.wire.ResponseMessage;
import barnabas.wire.RestartNodeRequest;
import barnabas.wire.WriteTxnMarkersRequest;
import barnabas.world.Network;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// ACLs in a cluster of three whose resources are open until they have an ACL.
class ClusterAclsTest {
  private static final CreateAclsRequest.AclCreation ONLY_ALICE =
      new CreateAclsRequest.AclCreation(
          (byte) 2, "fl", (byte) 4, "User:alice", "*", (byte) 2, (byte) 3, List.of());

  private final Nodes nodes =
      new Nodes(
          new SimWorld(1, SimTuning.CALM),
          3,
          3,
          Map.of(
              AccessPolicy.AUTHORIZER_KEY,
              GuardedNode.SETTINGS.get(AccessPolicy.AUTHORIZER_KEY),
              AccessPolicy.ALLOW_EVERYONE_KEY,
              "true"));
  private final PlainRequests plain = new PlainRequests(NAME, nodes.createTopic(NAME, 1));

  @Test
  void anAclIsCreatedDescribedAndDeletedThroughAnyBrokerAndHoldsOnOneThatWasDown() {
    byte any = 1;
    byte match = 2;
    nodes.stop(3);

    assertThat(ask(1, CreateAclsRequest.DEFAULT.withCreations(List.of(ONLY_ALICE)))).isEmpty();
    var described =
        nodes
            .caller(2)
            .call(
                new DescribeAclsRequest(any, NAME, match, null, null, any, any, List.of()),
                DescribeAclsResponse.class);
    nodes.start(3);

    assertThat(described.resources()).extracting(each -> each.resourceName()).containsExactly("fl");
    assertThat(ask(3, plain.request(ApiKey.FETCH)))
        .containsExactly(ErrorCode.TOPIC_AUTHORIZATION_FAILED);

    var filter =
        new DeleteAclsRequest.DeleteAclsFilter(any, NAME, match, null, null, any, any, List.of());
    var deleted =
        nodes
            .caller(3)
            .call(DeleteAclsRequest.DEFAULT.withFilters(List.of(filter)), DeleteAclsResponse.class);

    assertThat(deleted.filterResults().getFirst().matchingAcls()).hasSize(1);
    assertThat(ask(1, plain.request(ApiKey.METADATA))).isEmpty();
  }

  @Test
  void anUnknownCodeIsNeverTakenForAny() {
    assertThat(
            ask(
                1,
                CreateAclsRequest.DEFAULT.withCreations(
                    List.of(ONLY_ALICE.withOperation((byte) 99)))))
        .containsExactly(ErrorCode.INVALID_REQUEST);
    assertThat(
            ask(
                1,
                DeleteAclsRequest.DEFAULT.withFilters(
                    List.of(DeleteAclsRequest.DeleteAclsFilter.DEFAULT))))
        .containsExactly(ErrorCode.INVALID_REQUEST);
    assertThat(ask(1, DescribeAclsRequest.DEFAULT)).containsExactly(ErrorCode.INVALID_REQUEST);
  }

  @Test
  void onlyAnAclLetsAClientCommitATransactionAsBrokersDo() {
    var commit =
        WriteTxnMarkersRequest.DEFAULT.withMarkers(
            ((WriteTxnMarkersRequest) plain.request(ApiKey.WRITE_TXN_MARKERS))
                .markers().stream().map(marker -> marker.withTransactionResult(true)).toList());
    assertThat(ask(1, commit)).containsExactly(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);

    nodes.submit(new CreateAcls(List.of(GuardedNode.acl("CLUSTER_ACTION CLUSTER"))));
    nodes.world.runFor(100);

    assertThat(ask(1, commit)).doesNotContain(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
  }

  @Test
  void theControllerListenerObeysAcls() {
    nodes.submit(new CreateAcls(List.of(GuardedNode.acl("CREATE CLUSTER"))));
    nodes.world.runFor(100);

    for (RequestMessage request :
        List.of(
            DescribeQuorumRequest.DEFAULT,
            RestartNodeRequest.DEFAULT,
            DescribeClusterRequest.DEFAULT.withEndpointType((byte) 2))) {
      assertThat(askController(request)).containsExactly(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    }
  }

  @Test
  void aNodeAllowsNothingUntilItHasCaughtUp() {
    List.of(1, 2, 3).forEach(nodes::kill);
    nodes.launch(1);
    nodes.world.runFor(2_000);
    assertThat(askController(DescribeQuorumRequest.DEFAULT))
        .containsExactly(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);

    nodes.start(2, 3);
    nodes.await("node 1 serves", () -> nodes.serves(1));

    assertThat(askController(DescribeQuorumRequest.DEFAULT)).isEmpty();
  }

  private List<ErrorCode> ask(int id, RequestMessage request) {
    return errors(nodes.caller(id).call(request, ResponseMessage.class));
  }

  private List<ErrorCode> askController(RequestMessage request) {
    var caller = new Caller(nodes.world.node("client"), new Network.Address(Nodes.host(1), 9093));
    return errors(caller.call(request, ResponseMessage.class));
  }
}
