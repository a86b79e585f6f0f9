package barnabas.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.wire.ApiKey;
import java.net.ConnectException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Several nodes in a test, with Kafka's Java client.
@Tag("slow")
class ClusterTest {

  @Test
  void whatWasAcknowledgedOutlivesEachLeader() throws Exception {
    try (var cluster = Barnabas.cluster(3);
        var producer = Clients.producer(cluster);
        var consumer = Clients.consumer(cluster, "readers", "fetch.max.wait.ms", "10")) {
      cluster.createTopic("orders");
      Fault lost = cluster.on(ApiKey.PRODUCE).loseAnswer();
      Clients.send(producer, "orders", "a");

      for (String value : List.of("b", "c")) {
        int leader = cluster.leader("orders", 0);
        cluster.kill(leader);
        Clients.send(producer, "orders", value);
        assertThat(cluster.leader("orders", 0)).isNotEqualTo(leader).isIn(cluster.nodes());
        cluster.revive(leader);
      }

      consumer.subscribe(List.of("orders"));
      assertThat(Clients.values(consumer, 3)).containsExactly("a", "b", "c");
      assertThat(lost.met()).isOne();
    }
  }

  @Test
  void anotherNodeBecomesControllerAndClearingRevivesTheKilledOne() {
    try (var cluster = Barnabas.builder().nodes(3).topic("orders").start()) {
      int first = cluster.controller();

      cluster.kill(first);

      assertThat(cluster.controller()).isNotEqualTo(first);
      cluster.createTopic("returns");
      cluster.clear();
      assertThat(cluster.nodes()).containsExactly(1, 2, 3);
      assertThat(cluster.leader("orders", 0)).isPositive();
      assertThatThrownBy(() -> cluster.leader("returns", 0)).hasMessageContaining("no partition");
    }
  }

  @Test
  void killedNodesRefuseAndComeBackWithTheirPortsAndData() throws Exception {
    for (var builder :
        List.of(Barnabas.builder(), Barnabas.builder().nodes(3).inTemporaryFolder())) {
      try (var cluster = builder.topic("orders").start();
          var producer = Clients.producer(cluster);
          var consumer = Clients.consumer(cluster, "readers", "fetch.max.wait.ms", "10")) {
        Clients.send(producer, "orders", "kept");
        List<Integer> nodes = cluster.nodes();

        nodes.forEach(cluster::kill);

        assertThatThrownBy(() -> new Socket("127.0.0.1", cluster.port()).close())
            .isInstanceOf(ConnectException.class);
        assertThatThrownBy(cluster::controller).hasMessageContaining("no quorum");
        nodes.forEach(cluster::revive);
        consumer.subscribe(List.of("orders"));
        assertThat(Clients.values(consumer, 1)).containsExactly("kept");
      }
    }
  }

  @Test
  void allNodesShareTheClock() throws Exception {
    var minute = Map.of("retention.ms", "60000");
    try (var cluster = Barnabas.builder().nodes(3).topic("orders", 1, minute).start();
        var producer = Clients.producer(cluster);
        var consumer = Clients.consumer(cluster, "readers")) {
      Clients.send(producer, "orders", "old");

      cluster.advance(Duration.ofMinutes(6));

      assertThat(consumer.beginningOffsets(List.of(new TopicPartition("orders", 0))))
          .containsValue(1L);
    }
  }

  @Test
  void limitsForClientsKeepNoNodeOut() throws Exception {
    try (var cluster =
        Barnabas.builder().nodes(3).config("max.connections", "1").topic("orders").start()) {
      cluster.kill(3);

      cluster.revive(3);

      cluster.kill(2);
      assertThat(cluster.leader("orders", 0)).isIn(1, 3);
    }
  }

  @Test
  void whatCannotBeIsRefusedWithItsReason() {
    assertThatThrownBy(() -> Barnabas.cluster(0))
        .hasMessage("a cluster must have 1 to 7 nodes, not 0");
    assertThatThrownBy(() -> Barnabas.builder().nodes(3).config("node.id", "5").start())
        .hasMessageContaining("sets node.id for each node");
    try (var broker = Barnabas.start()) {
      assertThatThrownBy(() -> broker.kill(2)).hasMessage("there is no node 2");
      assertThatThrownBy(() -> broker.revive(1)).hasMessage("node 1 is running");
    }
  }
}
