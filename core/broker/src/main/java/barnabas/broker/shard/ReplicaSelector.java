package barnabas.broker.shard;

import barnabas.metadata.image.Configs;
import org.slf4j.LoggerFactory;

/// Interprets `replica.selector.class`. Kafka's two classes are recognized by name; no class is
/// loaded.
public final class ReplicaSelector {
  private static final String KEY = "replica.selector.class";
  private static final String RACK_AWARE =
      "org.apache.kafka.common.replica.RackAwareReplicaSelector";

  private ReplicaSelector() {}

  /// Whether consumers read from a replica in their rack (KIP-392).
  static boolean isRackAware(Configs configs) {
    return name(configs).equals(RACK_AWARE);
  }

  public static void warnIfUnknown(Configs configs) {
    String name = name(configs);
    if (!name.isEmpty() && !name.equals(RACK_AWARE) && !name.endsWith("LeaderSelector")) {
      LoggerFactory.getLogger(ReplicaSelector.class)
          .warn(
              "{}={} is not known, so consumers read from leaders. For racks, set {}",
              KEY,
              name,
              RACK_AWARE);
    }
  }

  private static String name(Configs configs) {
    return configs.fixed().getOrDefault(KEY, "").trim();
  }
}
