package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.measure.MetricsQuery;
import barnabas.broker.measure.NodeMetrics;
import barnabas.broker.measure.PartitionMetrics;
import barnabas.broker.measure.ShardMetrics;
import barnabas.broker.measure.TopicMetrics;
import barnabas.broker.session.SessionLimits;
import barnabas.broker.shard.Shard;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ProduceResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests which partitions a node lists in its metrics when it has too many to list all.
class LargeNodeMetricsTest {
  private final OneNode node =
      new OneNode(
          new SimWorld(1),
          1,
          SessionLimits.DEFAULT,
          Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1"));
  private MetricsQuery query = new MetricsQuery(3, false, List.of());

  @Test
  void aboveTheLimitHealthyPartitionsAreOnlySummedUnlessAllAreAskedFor() {
    node.createTopic("flights", 3);
    append(0, 10);
    append(2, 10);
    ShardMetrics small = collect();
    assertThat(small.partitions()).hasSize(3);

    node.createTopic("more", 1);
    ShardMetrics large = collect();

    assertThat(large.partitions()).isEmpty();
    assertThat(large.totals().led()).isEqualTo(4);
    TopicMetrics flights = large.topics().iterator().next();
    assertThat(flights.retainedRecords()).isEqualTo(2);
    assertThat(flights.sizeBytes())
        .isEqualTo(small.partitions().stream().mapToLong(PartitionMetrics::sizeBytes).sum());
    query = query.withAllPartitions(true);
    assertThat(collect().partitions()).hasSize(4);
  }

  @Test
  void aPartitionIsListedWhileATransactionBlocksIt() {
    node.createTopic("flights", 4);
    var producer = new TransactionalCaller(node, "billing", true);
    producer.init();
    producer.send(1, 0);
    assertThat(listed()).isEmpty();

    node.world.runFor(31_000);
    assertThat(listed()).containsExactly(1);

    node.world.runFor(31_000);
    assertThat(listed()).isEmpty();
  }

  @Test
  void aPartitionIsListedWhileItIsBusy() {
    node.createTopic("flights", 4);
    for (int i = 0; i < 2; i++) {
      append(1, 600_000);
      append(2, 600_000);
    }
    assertThat(listed()).isEmpty();

    append(2, 600_000);
    append(2, 600_000);
    node.world.runFor(60_000);
    assertThat(listed()).containsExactly(2);
    assertThat(listed()).containsExactly(2);

    node.world.runFor(60_000);
    assertThat(listed()).isEmpty();
  }

  @Test
  void allPartitionsInTroubleAreCountedAndAThousandAreListed() {
    Shard shard = node.owner(node.createTopic("flights", 1_010), 0);
    shard.loop().post(() -> shard.partitions().all().forEach(each -> each.fail("a test")));

    ShardMetrics metrics = collect();

    assertThat(metrics.partitions()).hasSize(1_000).allMatch(PartitionMetrics::offline);
    assertThat(metrics.totals().offline()).isEqualTo(1_010);
    assertThat(metrics.totals().troubledLeftOut()).isEqualTo(10);
  }

  private void append(int partition, int bytes) {
    var request = OneNode.produce("flights", partition, OneNode.batch("x".repeat(bytes)));
    assertThat(OneNode.only(node.caller().call(request, 9, ProduceResponse.class)).errorCode())
        .isZero();
  }

  private List<Integer> listed() {
    return collect().partitions().stream().map(PartitionMetrics::partition).toList();
  }

  private ShardMetrics collect() {
    NodeMetrics metrics = node.snapshot(query);
    query = query.after(metrics);
    return metrics.shards().getFirst();
  }
}
