package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.PartitionLog;
import barnabas.log.readiness.Need;
import barnabas.replica.Partition;
import barnabas.replica.model.DeletedRecords;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchResponse;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// States in which a follower, or a consumer that reads from it, must not wait for ever.
final class StalledFollowerTest {
  @Test
  void aLogStaysLoadedUntilTheLeaderRepeatsItsRecords() {
    var three = new ThreeReplicas(3, Map.of("log.unload.idle.ms", "10"));
    three.commit("a");
    PartitionLog log = three.poll(3, Partition::log);
    three.nodes.await("the log is unloaded", () -> !log.isReady(Need.READ));
    three.world.wires().slow(Nodes.host(1), Nodes.host(3), 200_000_000);

    three.send(1, 1, "b");
    three.world.runFor(2_000);

    assertThat(log.endOffset()).isEqualTo(2);
    assertThat(log.isReady(Need.READ)).isFalse();
  }

  @Test
  void theLeaderServesConsumersWhileADeletedTransactionIsOpen() {
    var three =
        new ThreeReplicas(
            3,
            Map.of(
                "transaction.state.log.num.partitions",
                "1",
                "offsets.topic.num.partitions",
                "1",
                "broker.rack",
                "rack-",
                "replica.selector.class",
                "org.apache.kafka.common.replica.RackAwareReplicaSelector"));
    var producer = new TransactionalCaller(three.nodes, "t", true);
    assertThat(producer.init()).isEqualTo(ErrorCode.NONE);
    assertThat(producer.send(0, 0)).isEqualTo(ErrorCode.NONE);
    three.commit("a");

    three.<DeletedRecords>ask(1, (partition, answer) -> partition.deleteRecords(1, 1_000, answer));

    assertThat(readReplica(three)).isEqualTo(-1);
    assertThat(producer.end(false)).isEqualTo(ErrorCode.NONE);
    assertThat(readReplica(three)).isEqualTo(3);
  }

  private static int readReplica(ThreeReplicas three) {
    three.world.runFor(2_000);
    var request = OneNode.fetch(ThreeReplicas.TOPIC, 0, 1).withRackId("rack-3");
    return OneNode.only(three.nodes.caller(1).call(request, 12, FetchResponse.class))
        .preferredReadReplica();
  }
}
