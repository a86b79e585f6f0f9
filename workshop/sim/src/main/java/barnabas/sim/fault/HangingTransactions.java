package barnabas.sim.fault;

import barnabas.broker.Node;
import barnabas.broker.shard.Shard;
import barnabas.client.TopicPartition;
import barnabas.log.PartitionLog;
import barnabas.log.producer.ProducerSummary;
import barnabas.log.readiness.Need;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.replica.Partition;
import barnabas.replica.model.Marker;
import barnabas.sim.cluster.ClusterObserver;
import barnabas.sim.loss.Losses;
import barnabas.sim.ports.SimWorld;
import barnabas.sim.scenario.EventLog;
import barnabas.sim.scenario.TaskScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Aborts the transactions that hang because their marker or their coordinator's state was lost, as
/// `transactions abort` does. It sees only leaders. It has no mutable state.
record HangingTransactions(
    SimWorld world, EventLog chronicle, ClusterObserver insight, Losses losses) {
  /// Longer than the timeout of any transaction.
  private static final long HANGING_MS = 40_000;

  /// Looks for them from time to time, for the rest of the run.
  void watch() {
    new TaskScheduler(world)
        .later(
            HANGING_MS,
            () -> {
              insight.partitions().forEach(this::inspect);
              watch();
            });
  }

  private void inspect(TopicPartition name, PartitionState state) {
    boolean lost = !losses.of(name).isEmpty() || !losses.ofTopic(Losses.TRANSACTIONS).isEmpty();
    if (lost && !state.leaderless()) {
      at(state.leader(), name, leader -> hanging(leader).forEach(open -> abort(leader, open)));
    }
  }

  private void at(int nodeId, TopicPartition name, Consumer<Partition> task) {
    if (insight.node(nodeId).node() instanceof Node node
        && insight.image().topic(name.topic()) instanceof Topic topic) {
      Shard owner = node.shards().getFirst().owner(topic.id(), name.partition());
      owner
          .loop()
          .post(
              () -> {
                if (owner.partitions().find(topic.id(), name.partition())
                    instanceof Partition partition) {
                  task.accept(partition);
                }
              });
    }
  }

  private List<ProducerSummary> hanging(Partition partition) {
    List<ProducerSummary> found = new ArrayList<>();
    if (partition.isLeading()
        && partition.log() instanceof PartitionLog log
        && log.isReady(Need.FILES)) {
      for (var open : log.producers().open()) {
        if (world.nanos() - open.openedNanos() >= HANGING_MS * 1_000_000) {
          log.producers().summaries().stream()
              .filter(each -> each.producerId() == open.producerId)
              .forEach(found::add);
        }
      }
    }
    return found;
  }

  private void abort(Partition partition, ProducerSummary producer) {
    world.count("a hanging transaction is aborted");
    var marker =
        new Marker(
            producer.producerId(),
            producer.epoch(),
            false,
            Math.max(0, producer.coordinatorEpoch()),
            false,
            Long.MAX_VALUE,
            -1);
    partition.appendMarker(
        marker,
        error ->
            chronicle.log(
                () ->
                    "the abort of %s in %s gets %s".formatted(producer, partition.topic(), error)));
  }
}
