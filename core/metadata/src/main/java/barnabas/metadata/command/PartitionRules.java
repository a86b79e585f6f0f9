package barnabas.metadata.command;

import static barnabas.wire.ErrorCode.INVALID_REPLICATION_FACTOR;
import static barnabas.wire.ErrorCode.INVALID_REPLICA_ASSIGNMENT;
import static barnabas.wire.ErrorCode.POLICY_VIOLATION;

import barnabas.metadata.config.ConfigRange;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Cordons;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Validates partition counts and replica assignments for creation and reassignment. It runs before
/// anything is allocated in proportion to the requested numbers.
final class PartitionRules {
  private PartitionRules() {}

  /// Whether a topic with `before` partitions may have `wanted`.
  ///
  /// @param spaceLeft partitions that the request may still make
  static Verdict count(
      Configs configs, ClusterImage image, String topic, int before, long wanted, long spaceLeft) {
    if (ReplicaLimits.exempts(topic, wanted)) {
      return Verdict.NONE;
    }
    long topicMax = configs.brokerNumber(image, "max.partitions.per.topic");
    if (wanted > topicMax) {
      return Verdict.of(
          POLICY_VIOLATION,
          "%d partitions are too many for a topic; max.partitions.per.topic is %d.",
          wanted,
          topicMax);
    }
    long clusterMax = configs.brokerNumber(image, "max.partitions");
    if (image.partitionCount() + wanted - before > clusterMax) {
      return Verdict.of(
          POLICY_VIOLATION,
          "The cluster has %d partitions and would have %d; max.partitions is %d.",
          image.partitionCount(),
          image.partitionCount() + wanted - before,
          clusterMax);
    }
    if (wanted - before > spaceLeft) {
      return Verdict.of(
          POLICY_VIOLATION,
          "At most %d partitions may be created by one request.",
          CreateTopics.PARTITIONS_MAX);
    }
    return Verdict.NONE;
  }

  /// Whether there are enough brokers for this many replicas.
  static Verdict factor(ClusterImage image, int factor) {
    List<Broker> open = Cordons.uncordoned(image);
    int cordoned = image.brokers().size() - open.size();
    String besides = cordoned == 0 ? "" : ", not counting " + cordoned + " cordoned";
    if (!open.isEmpty() && open.stream().allMatch(Broker::fenced)) {
      return Verdict.of(INVALID_REPLICATION_FACTOR, "All brokers are fenced%s.", besides);
    }
    return factor <= open.size()
        ? Verdict.NONE
        : Verdict.of(
            INVALID_REPLICATION_FACTOR,
            "Replication factor: %d larger than available brokers: %d%s.",
            factor,
            open.size(),
            besides);
  }

  /// Whether new partitions may have these replicas: as many for each, and one that can lead.
  static Verdict assignment(
      ClusterImage image, ReplicaLimits limits, List<List<Integer>> partitions, int factor) {
    for (List<Integer> replicas : partitions) {
      Verdict verdict = replicas(image, replicas, List.of());
      if (verdict.refused()) {
        return verdict;
      }
      if (replicas.stream().noneMatch(image::isActive)) {
        return Verdict.of(
            INVALID_REPLICA_ASSIGNMENT,
            "All brokers of a partition are fenced: %s.",
            shown(replicas));
      }
      if (replicas.size() != factor) {
        return Verdict.of(
            INVALID_REPLICA_ASSIGNMENT,
            "A partition has %d replicas, another one %d.",
            replicas.size(),
            factor);
      }
    }
    return limits.addAll(partitions);
  }

  /// Whether a partition may have these replicas.
  ///
  /// @param present its current replicas; they may stay regardless of their brokers' state
  static Verdict replicas(ClusterImage image, List<Integer> replicas, List<Integer> present) {
    if (replicas.isEmpty()) {
      return Verdict.of(INVALID_REPLICA_ASSIGNMENT, "A partition must have at least one replica.");
    }
    Set<Integer> added = new TreeSet<>(replicas);
    if (added.size() != replicas.size()) {
      return Verdict.of(
          INVALID_REPLICA_ASSIGNMENT, "A partition has a broker twice: %s.", shown(replicas));
    }
    added.removeAll(present);
    for (int id : added) {
      Broker broker = image.brokers().get(id);
      if (broker == null || Cordons.covers(image, broker)) {
        return Verdict.of(
            INVALID_REPLICA_ASSIGNMENT,
            "Broker %d of a manual assignment is %s.",
            id,
            broker == null ? "not registered" : "cordoned");
      }
    }
    return Verdict.NONE;
  }

  private static String shown(List<Integer> replicas) {
    return ConfigRange.shortened(replicas.toString());
  }
}
