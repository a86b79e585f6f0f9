package barnabas.broker;

import static barnabas.broker.SaslNodes.ALICE;
import static barnabas.broker.SaslNodes.BOB;
import static barnabas.broker.SaslNodes.assertServed;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.auth.Bytes;
import barnabas.auth.ClientMechanism;
import barnabas.auth.PlainClient;
import barnabas.auth.Scram;
import barnabas.auth.ScramClient;
import barnabas.auth.Secret;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.acl.Acl;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Permission;
import barnabas.metadata.acl.ResourcePattern;
import barnabas.metadata.acl.ResourceType;
import barnabas.metadata.command.CreateAcls;
import barnabas.wire.AlterUserScramCredentialsRequest;
import barnabas.wire.CreateDelegationTokenRequest;
import barnabas.wire.CreateDelegationTokenResponse;
import barnabas.wire.DescribeAclsRequest;
import barnabas.wire.DescribeDelegationTokenRequest;
import barnabas.wire.DescribeDelegationTokenResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.ExpireDelegationTokenRequest;
import barnabas.wire.MetadataRequest;
import barnabas.wire.RenewDelegationTokenRequest;
import barnabas.wire.RenewDelegationTokenResponse;
import barnabas.wire.RequestMessage;
import barnabas.wire.ResponseMessage;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests delegation tokens: their APIs, and authentication with them.
class DelegationTokensTest {
  private static final CreateDelegationTokenRequest CREATE = CreateDelegationTokenRequest.DEFAULT;
  private static final DescribeDelegationTokenRequest DESCRIBE =
      DescribeDelegationTokenRequest.DEFAULT.withOwners(null);
  private static final String KEY = "the brokers' key";

  private SaslNodes cluster = nodes(1, Map.of());

  @Test
  void aTokenHasThePermissionsOfItsOwnerButCannotGetTokens() {
    allow("alice", Operation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster");
    var token = create(ALICE, CREATE);
    Caller ofAlice = as(login(token));
    Caller ofBob = as(login(create(BOB, CREATE)));
    var acls =
        DescribeAclsRequest.DEFAULT
            .withResourceTypeFilter((byte) 1)
            .withPatternTypeFilter((byte) 1)
            .withOperation((byte) 1)
            .withPermissionType((byte) 1);

    assertThat(error(ofAlice, acls)).isEqualTo(ErrorCode.NONE);
    assertThat(error(ofBob, acls)).isEqualTo(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    for (RequestMessage request : List.of(CREATE, DESCRIBE, renew(token), expire(token, -1))) {
      assertThat(error(ofAlice, request)).isEqualTo(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
      assertThat(error(cluster.nodes.caller(1), request))
          .isEqualTo(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
    }
  }

  @Test
  void aTokenIsNoPasswordAndAPasswordNoToken() {
    var token = create(ALICE, CREATE);

    for (ClientMechanism wrong :
        List.of(
            new PlainClient(token.tokenId(), password(token)),
            new ScramClient(Scram.SHA_256, token.tokenId(), password(token)),
            new ScramClient(Scram.SHA_256, token.tokenId(), SaslNodes.PENCIL, true),
            new ScramClient(Scram.SHA_256, "alice", SaslNodes.PENCIL, true))) {
      assertRefused(wrong);
    }
  }

  @Test
  void aSessionEndsWithItsTokenUnlessThatIsRenewed() {
    var token = create(ALICE, CREATE);
    Caller caller = cluster.caller();
    assertThat(cluster.logIn(caller, login(token)).sessionLifetimeMs()).isBetween(9_000L, 10_000L);

    cluster.world.runFor(8_000);
    var renewed = as(ALICE).call(renew(token), RenewDelegationTokenResponse.class);
    assertThat(cluster.logIn(caller, login(token)).sessionLifetimeMs()).isBetween(6_000L, 7_000L);
    cluster.world.runFor(5_000);
    assertServed(caller);
    cluster.world.runFor(2_000);
    caller.send(MetadataRequest.DEFAULT, 12);

    assertThat(renewed.expiryTimestampMs()).isEqualTo(token.issueTimestampMs() + 15_000);
    cluster.assertShutOut(caller);
    assertRefused(login(token));
    assertThat(error(as(ALICE), renew(token))).isEqualTo(ErrorCode.DELEGATION_TOKEN_EXPIRED);
  }

  @Test
  void removingATokenEndsItsSessions() {
    var renewer = new CreateDelegationTokenRequest.CreatableRenewers("User", "bob");
    var token = create(ALICE, CREATE.withRenewers(List.of(renewer)));
    Caller caller = as(login(token));

    assertThat(error(as(BOB), expire(token, -1))).isEqualTo(ErrorCode.NONE);

    cluster.assertShutOut(caller);
    assertThat(error(as(BOB), expire(token, -1))).isEqualTo(ErrorCode.DELEGATION_TOKEN_NOT_FOUND);
  }

  @Test
  void theTokensOfOthersNeedAnAclEvenWhereEveryoneIsAllowed() {
    cluster = nodes(1, Map.of("allow.everyone.if.no.acl.found", "true"));
    var forAlice = CREATE.withOwnerPrincipalType("User").withOwnerPrincipalName("alice");
    var first = create(ALICE, CREATE);
    create(ALICE, CREATE);
    Caller bob = as(BOB);

    assertThat(error(bob, forAlice)).isEqualTo(ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED);
    assertThat(error(bob, renew(first))).isEqualTo(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
    assertThat(described(bob)).isEmpty();
    allow("bob", Operation.DESCRIBE, ResourceType.DELEGATION_TOKEN, first.tokenId());
    assertThat(described(bob)).containsExactly(first.hmac());
    allow("bob", Operation.DESCRIBE_TOKENS, ResourceType.USER, "User:alice");
    assertThat(described(bob)).hasSize(2);
    allow("bob", Operation.CREATE_TOKENS, ResourceType.USER, "User:alice");
    var third = create(BOB, forAlice);
    assertThat(List.of(third.principalName(), third.tokenRequesterPrincipalName()))
        .containsExactly("alice", "bob");
  }

  @Test
  void theConnectionOfADeletedUserIsClosedBeforeItGetsAToken() {
    Caller alice = as(ALICE);
    var deletion =
        new AlterUserScramCredentialsRequest(
            List.of(
                new AlterUserScramCredentialsRequest.ScramCredentialDeletion(
                    "alice", Scram.SHA_256.code())),
            List.of());

    assertThat(error(cluster.nodes.caller(1), deletion)).isEqualTo(ErrorCode.NONE);

    cluster.assertShutOut(alice);
  }

  @Test
  void expiredTokensAreRemoved() {
    create(ALICE, CREATE);
    cluster.world.runFor(55_000);
    var fresh = create(ALICE, CREATE);

    cluster.world.runFor(7_000);

    assertThat(described(as(ALICE))).containsExactly(fresh.hmac());
  }

  @Test
  void aTokenOutlivesItsControllerAndRestartsWithoutItsSecretBeingStored() {
    cluster =
        nodes(
            3,
            Map.of(
                "delegation.token.expiry.time.ms",
                "600000",
                "delegation.token.max.lifetime.ms",
                "" + Long.MAX_VALUE));
    var token = create(ALICE, CREATE);
    int controller = cluster.nodes.controller();

    cluster.nodes.kill(controller);
    cluster.world.runFor(10_000);
    Caller survivor = cluster.nodes.outsideCaller(controller % 3 + 1);
    cluster.logIn(survivor, ALICE);
    assertThat(error(survivor, renew(token))).isEqualTo(ErrorCode.NONE);
    cluster.nodes.start(controller);

    for (int id = 1; id <= 3; id++) {
      assertThat(cluster.logIn(cluster.nodes.outsideCaller(id), login(token)).errorCode()).isZero();
    }
    assertThat(token.maxTimestampMs()).isEqualTo(Long.MAX_VALUE);
    assertThat(cluster.nodes.image().users().tokens().toString())
        .contains(token.tokenId())
        .doesNotContain(KEY, password(token).reveal());
  }

  @Test
  void withoutASecretKeyThereAreNoTokens() {
    cluster = new SaslNodes(1, 0, Map.of());

    assertThat(error(as(ALICE), CREATE)).isEqualTo(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED);
    assertThat(error(as(ALICE), DESCRIBE)).isEqualTo(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED);
  }

  private static SaslNodes nodes(int count, Map<String, String> more) {
    Map<String, String> settings = new HashMap<>();
    settings.put(
        AccessPolicy.AUTHORIZER_KEY, GuardedNode.SETTINGS.get(AccessPolicy.AUTHORIZER_KEY));
    settings.put("super.users", "User:ANONYMOUS");
    settings.put("delegation.token.secret.key", KEY);
    settings.put("delegation.token.expiry.time.ms", "10000");
    settings.put("delegation.token.max.lifetime.ms", "15000");
    settings.put("delegation.token.expiry.check.interval.ms", "60000");
    settings.putAll(more);
    return new SaslNodes(count, 0, settings);
  }

  private Caller as(ClientMechanism who) {
    Caller caller = cluster.caller();
    assertThat(cluster.logIn(caller, who).errorCode()).isZero();
    return caller;
  }

  private void assertRefused(ClientMechanism who) {
    assertThat(cluster.logIn(cluster.caller(), who).errorCode())
        .isEqualTo(ErrorCode.SASL_AUTHENTICATION_FAILED.code());
  }

  private CreateDelegationTokenResponse create(
      ScramClient who, CreateDelegationTokenRequest request) {
    var token = as(who).call(request, CreateDelegationTokenResponse.class);
    assertThat(token.errorCode()).isZero();
    return token;
  }

  private void allow(String user, Operation operation, ResourceType type, String name) {
    var acl =
        new Acl(
            ResourcePattern.literal(type, name), "User:" + user, "*", operation, Permission.ALLOW);
    cluster.nodes.submit(new CreateAcls(List.of(acl)));
  }

  private static List<ByteBuffer> described(Caller caller) {
    return caller.call(DESCRIBE, DescribeDelegationTokenResponse.class).tokens().stream()
        .map(each -> each.hmac())
        .toList();
  }

  private static ErrorCode error(Caller caller, RequestMessage request) {
    return ErrorCode.firstIn(caller.call(request, ResponseMessage.class));
  }

  private static RequestMessage renew(CreateDelegationTokenResponse token) {
    return new RenewDelegationTokenRequest(token.hmac(), -1);
  }

  private static RequestMessage expire(CreateDelegationTokenResponse token, long periodMs) {
    return new ExpireDelegationTokenRequest(token.hmac(), periodMs);
  }

  private static ScramClient login(CreateDelegationTokenResponse token) {
    return new ScramClient(Scram.SHA_256, token.tokenId(), password(token), true);
  }

  private static Secret password(CreateDelegationTokenResponse token) {
    return Secret.of(Base64.getEncoder().encodeToString(Bytes.copy(token.hmac())));
  }
}
