package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.auth.ListenerSecurity;
import barnabas.auth.PlainClient;
import barnabas.auth.PlainServer;
import barnabas.auth.Principal;
import barnabas.auth.PrincipalRules;
import barnabas.auth.Secret;
import barnabas.auth.SecurityProtocol;
import barnabas.auth.UserIdentity;
import barnabas.broker.shard.ClusterTrust;
import barnabas.link.DialCredentials;
import barnabas.link.Peer;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.quorum.Discovery;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.DescribeQuorumRequest;
import barnabas.wire.DescribeQuorumResponse;
import barnabas.wire.SaslAuthenticateResponse;
import barnabas.wire.SaslHandshakeResponse;
import barnabas.world.Network;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Secured controller listeners of nodes that do not have the current metadata yet.
class SecuredStartTest {
  private static final String CONTROLLER = "CONTROLLER";
  private static final List<Peer> VOTERS =
      IntStream.rangeClosed(1, 3).mapToObj(id -> new Peer(id, address(id))).toList();

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anEarlyLoginChangesNothingIfStoredConfigsReplaceTheUsersOfTheFile(boolean replaced) {
    Nodes nodes = new Nodes(new SimWorld(1), 3);
    if (replaced) {
      var change = Requests.setConfig(ConfigResource.broker(1), "sasl.jaas.config", "others");
      nodes.submit(change);
    }
    for (int id = 1; id <= 3; id++) {
      nodes.kill(id);
      nodes.cluster(id, secured(id, new Discovery(VOTERS, List.of(), true), "secret"));
    }
    nodes.launch(1);
    nodes.world.runFor(500);
    Caller early = new Caller(nodes.world.node("client"), address(1));
    early.call(SaslNodes.handshake("PLAIN"), SaslHandshakeResponse.class);
    early.call(SaslNodes.token("\0node\0secret"), SaslAuthenticateResponse.class);
    early.call(DescribeQuorumRequest.DEFAULT, DescribeQuorumResponse.class);

    early.send(Requests.alterConfig(4, "", "log.retention.ms", "5"), 1);
    nodes.start(2, 3);
    nodes.world.runFor(2_000);

    assertThat(nodes.serves(1)).isTrue();
    assertThat(early.isClosed()).isEqualTo(replaced);
    assertThat(nodes.image().configs(ConfigResource.ALL_BROKERS).isEmpty()).isEqualTo(replaced);
  }

  @Test
  void aStandaloneNodeWhoseLoginIsRefusedFormsNoCluster() {
    Nodes nodes = new Nodes(new SimWorld(1), 3);
    List<Network.Address> all = VOTERS.stream().map(Peer::address).toList();
    for (int id = 1; id <= 3; id++) {
      nodes.kill(id);
      nodes.cluster(id, secured(id, new Discovery(VOTERS, List.of(), true), "secret"));
    }
    nodes.start(2, 3);
    nodes.directories(1, "empty");
    nodes.cluster(1, secured(1, new Discovery(VOTERS.subList(0, 1), all, true), "wrong"));

    nodes.launch(1);
    nodes.world.runFor(20_000);

    assertThat(nodes.serves(1)).isFalse();
    assertThat(nodes.failures).isEmpty();
    assertThat(nodes.node(2).context().quorum().voterHosts())
        .containsExactly("node-1", "node-2", "node-3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlySuperUsersHaveClusterActionUntilTheAclsAreKnown(boolean caughtUp) {
    var fixed = new TreeMap<String, String>();
    fixed.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    fixed.put("allow.everyone.if.no.acl.found", "true");
    fixed.put("super.users", "User:listed");

    var trust =
        new ClusterTrust(
            new Configs(ConfigCatalogue.load(), 1, fixed),
            Discovery.ALONE,
            () -> ClusterImage.EMPTY,
            () -> caughtUp,
            () -> List.of("joined"));

    assertThat(
            trust.allowsClusterAction(UserIdentity.withoutGroups(Principal.user("other")), "one"))
        .isEqualTo(caughtUp);
    assertThat(
            trust.allowsClusterAction(UserIdentity.withoutGroups(Principal.user("listed")), "one"))
        .isTrue();
    assertThat(trust.nodeHosts()).containsExactly("joined");
  }

  private static ClusterSettings secured(int id, Discovery discovery, String password) {
    var plain = new PlainServer(Map.of("node", Secret.of("secret")));
    var security =
        new ListenerSecurity(
            SecurityProtocol.SASL_PLAINTEXT,
            List.of(new ListenerSecurity.EnabledMechanism(plain, 0)),
            PrincipalRules.DEFAULT,
            ListenerSecurity.Limits.DEFAULT);
    var login = new DialCredentials(null, new PlainClient("node", Secret.of(password)), () -> null);
    return new ClusterSettings(
        discovery,
        true,
        List.of(new NodeSettings.Listener(CONTROLLER, security, null, address(id), null)),
        "PLAINTEXT",
        CONTROLLER,
        Map.of(CONTROLLER, login, "PLAINTEXT", DialCredentials.PLAIN));
  }

  private static Network.Address address(int id) {
    return new Network.Address(Nodes.host(id), 9093);
  }
}
