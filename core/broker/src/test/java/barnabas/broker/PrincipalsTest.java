package barnabas.broker;

import static barnabas.broker.GuardedNode.errors;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.auth.ScramClient;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.acl.Acl;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Permission;
import barnabas.metadata.acl.ResourcePattern;
import barnabas.metadata.acl.ResourceType;
import barnabas.metadata.command.AlterQuotas;
import barnabas.metadata.command.CreateAcls;
import barnabas.metadata.config.QuotaEntity;
import barnabas.wire.ErrorCode;
import barnabas.wire.ProduceResponse;
import barnabas.world.Network;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests that permissions and quotas apply to the authenticated user.
class PrincipalsTest {
  private SaslNodes broker;

  @Test
  void eachUserHasTheirOwnRights() {
    start(
        Map.of(
            AccessPolicy.AUTHORIZER_KEY,
            GuardedNode.SETTINGS.get(AccessPolicy.AUTHORIZER_KEY),
            AccessPolicy.SUPER_USERS_KEY,
            "User:ANONYMOUS"));
    var topic = ResourcePattern.literal(ResourceType.TOPIC, "t");

    broker.nodes.submit(
        new CreateAcls(
            List.of(
                new Acl(topic, "User:alice", "*", Operation.WRITE, Permission.ALLOW),
                new Acl(topic, "User:bob", "192.0.2.0/24", Operation.WRITE, Permission.ALLOW))));

    assertThat(errors(produce(SaslNodes.ALICE, "app"))).isEmpty();
    assertThat(errors(produce(SaslNodes.BOB, "app")))
        .containsExactly(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }

  @Test
  void aUsersClientsShareItsQuotaUnlessOneHasItsOwn() {
    start(Map.of());
    limit(new QuotaEntity("alice", null, null), 10_000);
    limit(new QuotaEntity("alice", "bulk", null), 1_000_000);

    assertThat(produce(SaslNodes.ALICE, "one").throttleTimeMs()).isZero();
    assertThat(produce(SaslNodes.ALICE, "two").throttleTimeMs()).isPositive();
    assertThat(produce(SaslNodes.ALICE, "bulk").throttleTimeMs()).isZero();
    assertThat(produce(SaslNodes.BOB, "two").throttleTimeMs()).isZero();
  }

  private void start(Map<String, String> settings) {
    broker = new SaslNodes(1, 0, settings);
    broker.nodes.createTopic("t", 1);
  }

  private void limit(QuotaEntity entity, int bytesPerSecond) {
    var rate = new AlterQuotas.Operation("producer_byte_rate", bytesPerSecond, false);
    broker.nodes.submit(
        new AlterQuotas(List.of(new AlterQuotas.Change(entity, List.of(rate))), false));
  }

  private ProduceResponse produce(ScramClient user, String clientId) {
    var caller =
        new Caller(broker.world.node("client"), new Network.Address(Nodes.host(1), 9094), clientId);
    broker.logIn(caller, user);
    return caller.call(
        OneNode.produce("t", 0, OneNode.batch("x".repeat(9_000))), 9, ProduceResponse.class);
  }
}
