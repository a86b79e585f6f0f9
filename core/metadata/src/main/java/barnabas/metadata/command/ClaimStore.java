package barnabas.metadata.command;

import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.ImageEvents;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.RemotePointer;
import barnabas.metadata.image.TierConfigs;
import barnabas.metadata.image.Topic;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;

/// Registers a broker as a writer of the cluster's remote store, before the broker's first upload.
/// [SetOwnership] and [TakeOverStores] decide which cluster may write there.
///
/// The first claim sets the store's id. A claim with another id succeeds only if no partition has
/// remote records, and no writer of the old store can still commit an upload. That is, each such
/// writer is fenced or has restarted.
public record ClaimStore(long brokerEpoch, String storeId) implements Command.WithVerdict {

  private static final String WRITERS_KEY = TierConfigs.STORE_ID + ".writers";

  @Override
  public Decision<Verdict> decide(Situation situation) {
    ClusterImage image = situation.image();
    Verdict refusal = checkWriting(image);
    if (refusal.refused() || isGranted(image)) {
      return Decision.nothing(refusal);
    }
    var epochs = new StringJoiner("\n").add(Long.toString(brokerEpoch));
    if (storeId.equals(config(image, TierConfigs.STORE_ID))) {
      writers(image).forEach(each -> epochs.add(Long.toString(each.epoch())));
    }
    return new Decision<>(
        List.of(
            ImageEvents.config(ConfigResource.ALL_BROKERS, TierConfigs.STORE_ID, storeId),
            ImageEvents.config(ConfigResource.ALL_BROKERS, WRITERS_KEY, epochs.toString())),
        Verdict.NONE);
  }

  @Override
  public boolean repeatable() {
    return true;
  }

  /// A full disk is freed only after an upload.
  @Override
  public boolean urgent() {
    return true;
  }

  public boolean isGranted(ClusterImage image) {
    return storeId.equals(config(image, TierConfigs.STORE_ID))
        && writers(image).anyMatch(each -> each.epoch() == brokerEpoch);
  }

  /// Refuses a store that lacks the cluster's records.
  ///
  /// @param storeId empty if the store has none
  public static Verdict checkReading(ClusterImage image, String storeId) {
    String known = config(image, TierConfigs.STORE_ID);
    boolean differs = storeId.isEmpty() || !(known.isEmpty() || known.equals(storeId));
    return differs
            && (image.remoteLogs().hasRecords() || (!known.isEmpty() && awaitsAdoption(image)))
        ? Verdict.of(
            ErrorCode.INVALID_CONFIG,
            "the cluster's records are in %s",
            known.isEmpty() ? "another store" : "the store with the id " + known)
        : Verdict.NONE;
  }

  /// Whether the store may have records that a recovery of the quorum has forgotten.
  private static boolean awaitsAdoption(ClusterImage image) {
    for (Topic topic : image.topics().values()) {
      if (!TierConfigs.isEnabled(image, topic.name())) {
        continue;
      }
      for (int i = 0; i < topic.partitions().size(); i++) {
        RemotePointer pointer = image.remoteLogs().pointer(new PartitionId(topic.id(), i));
        if (pointer.awaitsAdoption(topic.partitions().get(i).leaderEpoch())) {
          return true;
        }
      }
    }
    return false;
  }

  private Verdict checkWriting(ClusterImage image) {
    String known = config(image, TierConfigs.STORE_ID);
    if (image.brokers().values().stream().noneMatch(each -> each.epoch() == brokerEpoch)) {
      return Verdict.of(ErrorCode.STALE_BROKER_EPOCH, "the broker is not registered");
    }
    List<Integer> running = writers(image).filter(each -> !each.fenced()).map(Broker::id).toList();
    if (!known.isEmpty() && !known.equals(storeId) && !running.isEmpty()) {
      return Verdict.of(
          ErrorCode.INVALID_CONFIG,
          "the brokers %s write to the store with the id %s",
          running,
          known);
    }
    Verdict level = Features.check(image, Features.TIERING_LEVEL, "Tiered storage");
    return level.refused() ? level : checkReading(image, storeId);
  }

  private static Stream<Broker> writers(ClusterImage image) {
    List<String> epochs = config(image, WRITERS_KEY).lines().toList();
    return image.brokers().values().stream()
        .filter(each -> epochs.contains(Long.toString(each.epoch())));
  }

  private static String config(ClusterImage image, String key) {
    return image.configs(ConfigResource.ALL_BROKERS).getOrDefault(key, "");
  }
}
