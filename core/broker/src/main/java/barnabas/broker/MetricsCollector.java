package barnabas.broker;

import barnabas.broker.measure.ClusterMetrics;
import barnabas.broker.measure.LagReport;
import barnabas.broker.measure.MetricsQuery;
import barnabas.broker.measure.NodeMetrics;
import barnabas.broker.measure.NodeMonitors;
import barnabas.broker.measure.ShardMetrics;
import barnabas.broker.measure.ShardScan;
import barnabas.broker.measure.TransactionReport;
import barnabas.broker.shard.ResultCollector;
import barnabas.broker.shard.Shard;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Collects a snapshot of a node's metrics, which each loop reads for itself. Created on the
/// quorum's loop, then owned by the node's first loop.
final class MetricsCollector {
  private final NodeContext node;
  private final NodeServices services;
  private final MetricsQuery query;
  private final Shard asking;
  private final @Nullable ShardMetrics[] shards;
  private final Consumer<NodeMetrics> done;
  private final ClusterMetrics cluster;
  private @Nullable LagReport lag;
  private TransactionReport transactions = TransactionReport.NONE;
  private boolean large;
  private int open;

  private MetricsCollector(
      NodeContext node, NodeServices services, MetricsQuery query, Consumer<NodeMetrics> done) {
    this.node = node;
    this.services = services;
    this.query = query;
    this.asking = node.shards().getFirst();
    this.shards = new ShardMetrics[node.shards().size()];
    this.done = done;
    this.cluster =
        new ClusterMetrics(
            node.image(),
            node.metadata().index(),
            node.quorum().status(),
            node.ports().quorumLoop().wallMs());
  }

  /// @param done called on the node's first loop
  static void of(
      NodeContext node, NodeServices services, MetricsQuery query, Consumer<NodeMetrics> done) {
    node.ports()
        .quorumLoop()
        .post(
            () -> {
              MetricsCollector snapshot = new MetricsCollector(node, services, query, done);
              snapshot.asking.loop().post(snapshot::countReplicas);
            });
  }

  private void countReplicas() {
    ResultCollector.<Shard, Integer>all(
        node.shards(),
        (shard, answer) ->
            asking.query(
                shard,
                () -> {
                  int count = shard.partitions().count();
                  shard.query(asking, () -> answer.accept(count));
                }),
        counts -> {
          large = counts.stream().mapToInt(Integer::intValue).sum() > query.replicasMax();
          begin();
        });
  }

  private void begin() {
    open = shards.length + 2;
    for (Shard shard : node.shards()) {
      ShardScan scan = new ShardScan(shard, query, large);
      Consumer<ShardMetrics> back =
          reading ->
              shard.query(
                  asking,
                  () -> {
                    shards[shard.number()] = reading;
                    arrived();
                  });
      asking.query(shard, () -> scan.run(services.listenerContexts(shard), back));
    }
    NodeMonitors watches = services.watches();
    watches
        .transactions()
        .poll(
            report -> {
              transactions = report;
              arrived();
            });
    watches
        .lag()
        .poll(
            report -> {
              lag = report;
              arrived();
            });
  }

  private void arrived() {
    LagReport report = lag;
    if (--open == 0 && report != null) {
      int offline =
          (int) node.disks().stream().filter(disk -> asking.isOffline(disk.path())).count();
      done.accept(
          new NodeMetrics(
              node.id(), large, offline, cluster, List.of(shards), report, transactions));
    }
  }
}
