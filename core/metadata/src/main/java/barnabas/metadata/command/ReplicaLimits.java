package barnabas.metadata.command;

import static barnabas.wire.ErrorCode.POLICY_VIOLATION;
import static java.util.Objects.requireNonNull;

import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Requester;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Counts the replicas that a command adds against each broker's `max.broker.partitions` (KIP-578).
/// Owned by that command while it runs.
public final class ReplicaLimits {
  public static final String KEY = Configs.REPLICA_LIMIT_KEY;

  private static final int EXEMPT_PARTITIONS_MAX = 1_000;

  private final Configs configs;
  private final ClusterImage image;
  private final Map<Integer, Long> free;
  private final boolean exempt;

  ReplicaLimits(Configs configs, ClusterImage image) {
    this(configs, image, new HashMap<>(), false);
  }

  private ReplicaLimits(
      Configs configs, ClusterImage image, Map<Integer, Long> free, boolean exempt) {
    this.configs = configs;
    this.image = image;
    this.free = free;
    this.exempt = exempt;
  }

  /// Whether no limit on partitions or replicas refuses a topic of this size: groups, transactions
  /// and schemas must work in a full cluster too (KIP-578). Its replicas still count.
  public static boolean exempts(String topic, long partitions) {
    return InternalTopic.isWrittenByBrokers(topic) && partitions <= EXEMPT_PARTITIONS_MAX;
  }

  /// The same counts, for adding the replicas of a topic that is to have this many partitions.
  ReplicaLimits of(String topic, long partitions) {
    return new ReplicaLimits(configs, image, free, exempts(topic, partitions));
  }

  boolean isFull(int brokerId) {
    // An exempt replica is subtracted too, so the broker's entry must exist.
    long left = free.computeIfAbsent(brokerId, id -> limit(id) - image.replicas().of(id));
    return left <= 0 && !exempt;
  }

  /// Adds a replica to each of these brokers, or to none if one is full.
  Verdict add(Collection<Integer> brokerIds) {
    for (int id : brokerIds) {
      if (isFull(id)) {
        return Verdict.of(
            POLICY_VIOLATION,
            "Broker %d would have more than %d replicas, its %s.",
            id,
            limit(id),
            KEY);
      }
    }
    brokerIds.forEach(id -> free.merge(id, -1L, Long::sum));
    return Verdict.NONE;
  }

  /// The same for several partitions, up to the first that does not fit.
  Verdict addAll(List<List<Integer>> partitions) {
    return partitions.stream()
        .map(this::add)
        .filter(Verdict::refused)
        .findFirst()
        .orElse(Verdict.NONE);
  }

  /// A broker of an earlier release registers no limit, and gets that of the asking node.
  private long limit(int brokerId) {
    Broker broker = requireNonNull(image.brokers().get(brokerId));
    var registered = new Requester(brokerId, broker.settings(), broker.features());
    return configs.askedBy(registered).brokerNumber(image, KEY);
  }
}
