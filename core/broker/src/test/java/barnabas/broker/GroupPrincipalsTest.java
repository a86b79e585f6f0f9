package barnabas.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.auth.Bytes;
import barnabas.auth.Principal;
import barnabas.auth.Scram;
import barnabas.auth.ScramClient;
import barnabas.auth.Secret;
import barnabas.auth.ServerExchange;
import barnabas.auth.ServerMechanism;
import barnabas.auth.UserIdentity;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.PatternType;
import barnabas.metadata.acl.Permission;
import barnabas.metadata.acl.ResourceType;
import barnabas.wire.ConsumerGroupHeartbeatRequest;
import barnabas.wire.ConsumerGroupHeartbeatResponse;
import barnabas.wire.CreateAclsRequest;
import barnabas.wire.CreateAclsResponse;
import barnabas.wire.CreateDelegationTokenRequest;
import barnabas.wire.CreateDelegationTokenResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.FindCoordinatorResponse;
import barnabas.wire.ProduceResponse;
import barnabas.wire.SaslAuthenticateResponse;
import barnabas.wire.SaslHandshakeResponse;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests ACLs that name the groups of a login: staff may do everything, and guests nothing with
/// topics.
class GroupPrincipalsTest {
  private final SaslNodes broker = new SaslNodes(1, 60_000, settings(), new ClaimedGroups());
  private final Caller caller = broker.caller();

  @BeforeEach
  void grant() {
    broker.nodes.createTopic("t", 1);
    var acls =
        List.of(
            acl("Group:staff", ResourceType.TOPIC, Permission.ALLOW),
            acl("Group:staff", ResourceType.GROUP, Permission.ALLOW),
            acl("Group:guests", ResourceType.TOPIC, Permission.DENY));
    broker
        .nodes
        .caller(1)
        .call(CreateAclsRequest.DEFAULT.withCreations(acls), CreateAclsResponse.class);
  }

  @Test
  void eachConnectionHasTheGroupsOfItsLatestLogin() {
    Caller other = broker.caller();
    logIn(other, "staff");

    for (String groups : List.of("staff", "staff,guests", "root", "staff")) {
      logIn(caller, groups);

      assertThat(writes(caller)).as(groups).isEqualTo(groups.equals("staff"));
      assertThat(writes(other)).isTrue();
    }
  }

  @Test
  void aRegularExpressionFollowsTheGroups() {
    logIn(caller, "staff");
    var beat = ConsumerGroupHeartbeatRequest.DEFAULT.withGroupId("g").withMemberId("m");
    caller.call(
        FindCoordinatorRequest.DEFAULT.withCoordinatorKeys(List.of("g")),
        FindCoordinatorResponse.class);
    broker.world.runFor(2_000);
    var joined =
        caller.call(
            beat.withRebalanceTimeoutMs(9_000)
                .withSubscribedTopicRegex("t.*")
                .withTopicPartitions(List.of()),
            ConsumerGroupHeartbeatResponse.class);

    logIn(caller, "staff,guests");
    var denied =
        caller.call(
            beat.withMemberEpoch(joined.memberEpoch()), ConsumerGroupHeartbeatResponse.class);

    assertThat(joined.assignment().topicPartitions()).hasSize(1);
    assertThat(denied.assignment().topicPartitions()).isEmpty();
  }

  @Test
  void aLoginWithGroupsGetsNoDelegationToken() {
    logIn(caller, "guests");

    var answer =
        caller.call(CreateDelegationTokenRequest.DEFAULT, CreateDelegationTokenResponse.class);

    assertThat(answer.errorCode()).isEqualTo(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.code());
  }

  @Test
  void anEarlierDelegationTokenObeysOnlyTheDenialsOfItsOwnersLastGroups() {
    Caller byPassword = broker.caller();
    broker.logIn(byPassword, SaslNodes.ALICE);
    var token =
        byPassword.call(CreateDelegationTokenRequest.DEFAULT, CreateDelegationTokenResponse.class);
    Secret hmac = Secret.of(Base64.getEncoder().encodeToString(Bytes.copy(token.hmac())));
    Caller byToken = broker.caller();
    broker.logIn(byToken, new ScramClient(Scram.SHA_256, token.tokenId(), hmac, true));
    logIn(caller, "staff");
    broker.world.runFor(1_000);
    assertThat(writes(byToken)).isFalse();
    var own = List.of(acl("User:alice", ResourceType.TOPIC, Permission.ALLOW));
    broker
        .nodes
        .caller(1)
        .call(CreateAclsRequest.DEFAULT.withCreations(own), CreateAclsResponse.class);

    for (String groups : List.of("staff", "staff,guests", "staff")) {
      logIn(caller, groups);
      broker.world.runFor(1_000);

      assertThat(writes(byToken)).as(groups).isEqualTo(groups.equals("staff"));
      assertThat(writes(byPassword)).isTrue();
    }
  }

  @Test
  void aUsersNameCannotPassForAGroup() {
    var user = new UserIdentity(Principal.user("a\nGroup:staff\nUser:b"), List.of("User:c"));

    assertThat(UserIdentity.decode(user.encode())).isEqualTo(user);
  }

  private static Map<String, String> settings() {
    var settings = new HashMap<>(GuardedNode.SETTINGS);
    settings.put("super.users", "User:ANONYMOUS;Group:root");
    settings.put("delegation.token.secret.key", "the key");
    return settings;
  }

  private static CreateAclsRequest.AclCreation acl(
      String group, ResourceType type, Permission permission) {
    return new CreateAclsRequest.AclCreation(
        type.code(),
        "*",
        PatternType.LITERAL.code(),
        group,
        "*",
        Operation.ALL.code(),
        permission.code());
  }

  private static void logIn(Caller client, String groups) {
    client.call(SaslNodes.handshake("GROUPS"), SaslHandshakeResponse.class);
    assertThat(client.call(SaslNodes.token(groups), SaslAuthenticateResponse.class).errorCode())
        .isZero();
  }

  private static boolean writes(Caller client) {
    var request = OneNode.produce("t", 0, OneNode.batch("x"));
    return OneNode.only(client.call(request, 9, ProduceResponse.class)).errorCode() == 0;
  }

  private record ClaimedGroups() implements ServerMechanism {
    @Override
    public String name() {
      return "GROUPS";
    }

    @Override
    public ServerExchange begin(Context context) {
      return (token, then) -> {
        var user =
            new UserIdentity(Principal.user("alice"), List.of(new String(token, UTF_8).split(",")));
        then.accept(new ServerExchange.Accepted(user, new byte[0], Long.MAX_VALUE, null));
      };
    }
  }
}
