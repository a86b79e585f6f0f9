package barnabas.broker;

import static barnabas.broker.LostQuorum.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.record.BatchBuilder;
import barnabas.sim.ports.Mutant;
import barnabas.wire.DeleteRecordsRequest;
import barnabas.wire.DeleteRecordsRequest.DeleteRecordsPartition;
import barnabas.wire.DeleteRecordsRequest.DeleteRecordsTopic;
import barnabas.wire.DeleteRecordsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.ProduceResponse;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A producer retries a deleted batch at a leader that never had it.
final class DeletedRetryTest {
  private final LostQuorum cluster = new LostQuorum(1, 3);
  private final Nodes nodes = cluster.nodes;

  @Test
  void aFollowerLearnsTheProducersOfDeletedBatches() {
    cluster.create(TOPIC, 1, 2, 3);
    nodes.stop(2);
    assertThat(send(1)).isZero();
    cluster.commit(TOPIC, "deleted", "kept in the same batch");
    var topic =
        new DeleteRecordsTopic(
            TOPIC, List.of(new DeleteRecordsPartition(0, 2, List.of())), List.of());
    nodes
        .caller(1)
        .call(
            DeleteRecordsRequest.DEFAULT.withTimeoutMs(2_000).withTopics(List.of(topic)),
            DeleteRecordsResponse.class);

    nodes.start(2);
    cluster.awaitInSync(TOPIC, 3);
    cluster.end(2);
    nodes.start(2);
    cluster.awaitInSync(TOPIC, 3);
    nodes.stop(1);
    cluster.awaitInSync(TOPIC, 2);

    assertThat(send(2)).isZero();
  }

  @Test
  void theTestRevealsALeaderThatSendsNoProducers() throws Exception {
    Object mutant =
        new Mutant("replica.leader.Followers", "needsProducers", "replica", "coordinator", "broker")
            .create(getClass());

    assertThat(Mutant.fails(mutant, "aFollowerLearnsTheProducersOfDeletedBatches")).isTrue();
  }

  /// Returns the batch's offset.
  private long send(int leader) {
    var batch =
        new BatchBuilder()
            .producer(7, (short) 0, 0)
            .append(nodes.machine(leader).wallMs(), null, ByteBuffer.allocate(1))
            .build();
    var response =
        nodes
            .caller(leader)
            .call(OneNode.produce(TOPIC, 0, batch.bytes()), 9, ProduceResponse.class);
    assertThat(ErrorCode.firstIn(response)).isEqualTo(ErrorCode.NONE);
    return response.responses().getFirst().partitionResponses().getFirst().baseOffset();
  }
}
