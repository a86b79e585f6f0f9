package barnabas.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.auth.ListenerSecurity;
import barnabas.auth.Principal;
import barnabas.auth.UserIdentity;
import barnabas.broker.HttpAccess.RequiredTopicPermission;
import barnabas.broker.HttpAccess.Verdict;
import barnabas.metadata.acl.Operation;
import barnabas.world.Network.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests the authentication and authorization requests that the SQL server sends to its broker.
class HttpAccessTest {
  private static final Address CLIENT = new Address("client", 1);

  @Test
  void aLoginGivesThePrincipalOnlyForTheRightPassword() {
    Nodes nodes = new SaslNodes(1, 0, Map.of()).nodes;
    Node node = nodes.node(1);
    var access = new HttpAccess(node, "SQL", node.settings().listeners().getLast().security());
    List<String> answers = new ArrayList<>();

    for (String token : List.of("\0alice\0pencil", "\0alice\0pen", "\0bob\0alice\0pencil")) {
      access.login(
          CLIENT, token.getBytes(UTF_8), true, (verdict, who) -> answers.add(verdict + who));
      nodes.world.runFor(2_000);
    }

    assertThat(answers).containsExactly("ALLOWEDUser:alice", "UNKNOWN", "UNKNOWN");
  }

  @Test
  void aRightHoldsForItsTopicAndOnlyAskedForRefusalsAreAudited() {
    var broker = new GuardedNode();
    broker.grant("READ TOPIC orders");

    assertThat(decide(broker, Operation.READ, "orders", true)).isEqualTo(Verdict.ALLOWED);
    assertThat(decide(broker, Operation.DESCRIBE, "orders", true)).isEqualTo(Verdict.ALLOWED);
    assertThat(decide(broker, Operation.WRITE, "orders", true)).isEqualTo(Verdict.FORBIDDEN);
    assertThat(decide(broker, Operation.READ, "wages", false)).isEqualTo(Verdict.FORBIDDEN);

    assertThat(broker.node.machine.meter().value("authorization_refusals", "api", "Sql")).isOne();
  }

  @Test
  void ofTheRightsOnTheClusterOnlyCreateReachesTopics() {
    var broker = new GuardedNode();
    broker.grant("ALL CLUSTER");

    assertThat(decide(broker, Operation.CREATE, "orders", true)).isEqualTo(Verdict.ALLOWED);
    assertThat(decide(broker, Operation.DELETE, "orders", true)).isEqualTo(Verdict.FORBIDDEN);
  }

  private static Verdict decide(
      GuardedNode broker, Operation operation, String topic, boolean audited) {
    List<Verdict> verdicts = new ArrayList<>();
    new HttpAccess(broker.node.node, "SQL", ListenerSecurity.PLAINTEXT)
        .toTopic(
            CLIENT,
            UserIdentity.withoutGroups(Principal.ANONYMOUS),
            new RequiredTopicPermission("Sql", operation, topic, audited),
            verdicts::add);
    broker.node.world.runFor(100);
    return verdicts.getFirst();
  }
}
