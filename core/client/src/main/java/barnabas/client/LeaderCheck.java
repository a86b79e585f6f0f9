package barnabas.client;

import java.util.ArrayDeque;
import java.util.List;

/// Asks a partition's other in-sync replicas whether its leader has been replaced. Used once, on
/// the client's loop.
///
/// A deposed leader that does not know it yet reports its successor's offsets as out of range. A
/// consumer that trusted it would skip records, or read all of them again.
final class LeaderCheck {
  private final Cluster cluster;
  private final TopicPartition name;
  private final int leaderEpoch;
  private final ArrayDeque<Integer> unasked = new ArrayDeque<>();

  /// @param known by which the leader was chosen
  LeaderCheck(Cluster cluster, Topology known, TopicPartition name) {
    this.cluster = cluster;
    this.name = name;
    this.leaderEpoch = known.leaderEpoch(name);
    Topology.Partition partition = known.partition(name);
    if (partition != null) {
      unasked.addAll(partition.inSyncReplicas());
      unasked.remove(partition.leaderId());
    }
  }

  /// @param doubted runs if one of them knows a later epoch, or does not answer
  void run(Runnable confirmed, Runnable doubted) {
    Integer replica = unasked.poll();
    if (replica == null) {
      confirmed.run();
      return;
    }
    cluster.send(
        replica,
        cluster.question(List.of(name.topic()), false),
        Reply.of(
            response -> {
              if (Topology.NOTHING.updated(response).leaderEpoch(name) > leaderEpoch) {
                doubted.run();
              } else {
                run(confirmed, doubted);
              }
            },
            (_, _) -> doubted.run()));
  }
}
