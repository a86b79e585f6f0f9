package barnabas.broker;

import barnabas.broker.measure.ClusterReading;
import barnabas.broker.measure.LagReport;
import barnabas.broker.measure.NodeReading;
import barnabas.broker.measure.ShardReading;
import barnabas.broker.measure.TransactionReport;
import barnabas.broker.measure.Watches;
import barnabas.broker.shard.Shard;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Collects a snapshot of a node's metrics, with one message to each loop and one back. Created on
/// the quorum's loop, then owned by the node's first loop.
final class MetricsCollector {
  private final Node node;
  private final Shard asking;
  private final @Nullable ShardReading[] shards;
  private final Consumer<NodeReading> done;
  private final ClusterReading cluster;
  private @Nullable LagReport lag;
  private TransactionReport transactions = TransactionReport.NONE;
  private int open;

  private MetricsCollector(Node node, Consumer<NodeReading> done) {
    this.node = node;
    this.asking = node.shards().getFirst();
    this.shards = new ShardReading[node.shards().size()];
    this.done = done;
    this.cluster =
        new ClusterReading(
            node.image(),
            node.metadata().index(),
            node.quorumStatus(),
            node.world().quorumLoop().wallMs());
  }

  /// @param done called on the node's first loop
  static void of(Node node, Consumer<NodeReading> done) {
    node.world()
        .quorumLoop()
        .post(
            () -> {
              MetricsCollector survey = new MetricsCollector(node, done);
              survey.asking.loop().post(survey::begin);
            });
  }

  private void begin() {
    open = shards.length + 2;
    for (Shard shard : node.shards()) {
      asking.look(
          shard,
          () -> {
            ShardReading reading =
                ShardReading.of(shard, node.desks(shard), node.settings().configs());
            shard.look(
                asking,
                () -> {
                  shards[shard.number()] = reading;
                  arrived();
                });
          });
    }
    Watches watches = node.watches();
    watches
        .transactions()
        .look(
            report -> {
              transactions = report;
              arrived();
            });
    watches
        .lag()
        .look(
            report -> {
              lag = report;
              arrived();
            });
  }

  private void arrived() {
    LagReport report = lag;
    if (--open == 0 && report != null) {
      done.accept(new NodeReading(node.id(), cluster, List.of(shards), report, transactions));
    }
  }
}
