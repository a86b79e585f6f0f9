package barnabas.sim.scenario;

import java.util.List;

/// What an operator does to a cluster while clients work and faults come. Nodes are named by their
/// ids; a `choice` picks one of several, modulo their count.
public sealed interface Operation {

  /// Takes several steps, each repeated until it is done. Procedures run one after the other.
  sealed interface Procedure extends Operation {}

  /// A partition is to have these replicas, whether it is moving or not.
  record Reassign(String topic, int choice, List<Integer> target) implements Operation {}

  /// A partition's move is given up.
  record Cancel(String topic, int choice) implements Operation {}

  /// A node is to keep a partition in one of its log directories, whether it has a replica yet or
  /// not.
  record MoveDirectory(String topic, int choice, int nodeId, int directory) implements Operation {}

  /// Copying a topic is slowed down for a while.
  record Throttle(String topic, Rate rate, long bytesPerSecond, long ms) implements Operation {}

  /// A node is stopped, and started with this release or the previous one.
  record Restart(int nodeId, boolean previous) implements Procedure {}

  /// The feature level is asked for once, whatever the nodes run.
  record FinalizeEarly() implements Procedure {}

  /// Nodes that run the previous release get this one, and the feature level is raised.
  record Upgrade() implements Procedure {}

  /// The nodes that come later start, and one that is on its own gets the settings of a cluster.
  record Expand() implements Procedure {}

  /// All partitions get three replicas, those of internal topics unasked.
  record Replicate() implements Procedure {}

  /// A node is drained, loses its vote and is unregistered.
  ///
  /// @param dead whether it is gone for good before that
  record Remove(int nodeId, boolean dead) implements Procedure {}

  /// The last node is restarted with the settings of a node on its own.
  record StandAlone() implements Procedure {}

  /// What a throttle limits.
  enum Rate {
    LEADER("leader.replication.throttled.rate"),
    FOLLOWER("follower.replication.throttled.rate"),
    DIRECTORIES("replica.alter.log.dirs.io.max.bytes.per.second");

    public final String key;

    Rate(String key) {
      this.key = key;
    }
  }
}
