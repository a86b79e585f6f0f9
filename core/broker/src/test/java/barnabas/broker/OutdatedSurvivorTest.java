package barnabas.broker;

import static barnabas.broker.LostQuorum.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.acl.Acl;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Permission;
import barnabas.metadata.acl.ResourcePattern;
import barnabas.metadata.acl.ResourceType;
import barnabas.metadata.command.CreateAcls;
import barnabas.metadata.command.ElectLeaders;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.RecoveredImage;
import barnabas.wire.DeleteTopicsRequest;
import barnabas.wire.DeleteTopicsResponse;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A cluster is recovered from a node whose metadata is behind the logs of other survivors. The
/// voters are 1 to 3.
final class OutdatedSurvivorTest {
  private final LostQuorum cluster =
      new LostQuorum(
          1,
          5,
          Map.of(
              "min.insync.replicas",
              "1",
              AccessPolicy.AUTHORIZER_KEY,
              "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
              "allow.everyone.if.no.acl.found",
              "true"));
  private final Nodes nodes = cluster.nodes;

  @ParameterizedTest
  @CsvSource({"4, 5, false", "5, 4, false", "4, 5, true"})
  void theReplicaWithTheMostRecordsLeads(int first, int second, boolean stopsCleanly) {
    commitOnlyOnNode5();
    if (stopsCleanly) {
      nodes.stop(5);
    }

    recover(1, 4, 5);
    nodes.start(first);
    nodes.start(second);

    cluster.awaitInSync(TOPIC, 3);
    assertThat(cluster.highWatermark(TOPIC)).isEqualTo(3);
  }

  @Test
  void aReplicaThatTheMetadataCallsOutOfSyncMayLead() {
    cluster.create(TOPIC, 4, 5);
    cluster.end(5);
    cluster.awaitInSync(TOPIC, 1);
    cluster.end(1);
    nodes.start(5);
    cluster.awaitInSync(TOPIC, 2);
    cluster.end(4);
    cluster.awaitInSync(TOPIC, 1);
    cluster.commit(TOPIC, "a");

    recover(1, 4, 5);
    nodes.start(4);
    nodes.start(5);

    cluster.awaitInSync(TOPIC, 2);
    assertThat(cluster.highWatermark(TOPIC)).isEqualTo(1);
  }

  @Test
  void anUncleanElectionEndsTheWaitForASurvivor() {
    commitOnlyOnNode5();
    recover(1, 4, 5);
    nodes.start(4);
    cluster.world.runFor(5_000);
    assertThat(nodes.state(TOPIC, 0).leaderless()).isTrue();

    nodes.submit(new ElectLeaders(true, null));

    cluster.awaitInSync(TOPIC, 2);
    assertThat(cluster.highWatermark(TOPIC)).isEqualTo(2);
  }

  @Test
  void everyNodeGoesBackToTheTopicsConfigsAndAclsOfTheSurvivor() {
    cluster.create(TOPIC, 4, 5);
    cluster.create("deleted", 1, 4);
    cluster.commit("deleted", "a");
    ClusterImage before = nodes.image();
    cluster.end(1);
    cluster.awaitInSync("deleted", 1);
    cluster.create("late", 4, 5);
    cluster.commit("late", "a", "b");
    String lateLog = nodes.image().topic("late").id() + ".0";
    nodes
        .caller(4)
        .call(
            DeleteTopicsRequest.DEFAULT.withTopicNames(List.of("deleted")).withTimeoutMs(5_000),
            5,
            DeleteTopicsResponse.class);
    cluster.commit(TOPIC, "a");
    nodes.submit(Requests.setConfig(ConfigResource.topic(TOPIC), "max.message.bytes", "100"));
    cluster.world.runFor(200);
    assertThat(nodes.produce(TOPIC, 0, "x".repeat(200))).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
    nodes.submit(
        new CreateAcls(
            List.of(
                new Acl(
                    ResourcePattern.literal(ResourceType.TOPIC, TOPIC),
                    "User:owner",
                    Acl.ANY_HOST,
                    Operation.WRITE,
                    Permission.ALLOW))));
    cluster.world.runFor(200);
    assertThat(nodes.produce(TOPIC, 0, "b")).isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    assertThat(nodes.image().topic("deleted")).isNull();

    recover(1, 4, 5);
    nodes.start(4, 5);

    List.of(TOPIC, "deleted").forEach(topic -> cluster.awaitInSync(topic, 2));
    cluster.commit(TOPIC, "x".repeat(200));
    assertThat(cluster.highWatermark(TOPIC)).isEqualTo(2);
    assertThat(cluster.highWatermark("deleted")).isEqualTo(1);
    for (int id : List.of(4, 5)) {
      assertThat(nodes.node(id).image().topics().keySet()).isEqualTo(before.topics().keySet());
      assertThat(cluster.recordsSetAside(id, lateLog)).isEqualTo(2);
    }
  }

  @Test
  void aSecondRecoveryBeforeTheFirstElectionComparesTheLogsToo() {
    commitOnlyOnNode5();
    recover(1, 2, 4, 5);
    nodes.start(2);
    cluster.awaitVoters(1, 1, 2);

    recover(2, 4, 5);
    nodes.start(4);
    nodes.start(5);

    cluster.awaitInSync(TOPIC, 2);
    assertThat(RecoveredImage.recoveries(nodes.image())).isEqualTo(2);
    assertThat(cluster.highWatermark(TOPIC)).isEqualTo(3);
  }

  /// Node 1 has one record, node 4 two and node 5 three. Node 1 takes all for in sync.
  private void commitOnlyOnNode5() {
    cluster.create(TOPIC, 1, 4, 5);
    cluster.commit(TOPIC, "a");
    cluster.end(1);
    cluster.awaitInSync(TOPIC, 2);
    cluster.commit(TOPIC, "b");
    cluster.end(4);
    cluster.awaitInSync(TOPIC, 1);
    cluster.commit(TOPIC, "c");
  }

  private void recover(int id, Integer... others) {
    cluster.end(1, 2, 3, 4, 5);
    cluster.recover(id, others);
    List.of(others).forEach(cluster::rejoin);
    nodes.start(id);
  }
}
