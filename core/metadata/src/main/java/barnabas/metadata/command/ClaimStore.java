package barnabas.metadata.command;

import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.ImageEvents;
import barnabas.metadata.image.Ownership;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.RecoveredImage;
import barnabas.metadata.image.RemotePointer;
import barnabas.metadata.image.TierConfigs;
import barnabas.metadata.image.Topic;
import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.ProducerIdsTaken;
import barnabas.metadata.schema.RemotePointerSet;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;

/// Registers a broker as a writer of the cluster's remote store, before its first upload. The
/// nested commands decide which cluster may write there.
///
/// The first claim sets the store's id. Another id replaces it only while no partition has remote
/// records, and no writer of the old store can commit any: each is fenced, or has restarted.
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

  /// Changes the cluster's claim to a store, unless another change came first.
  public record SetOwnership(Ownership.Store store, Ownership next) implements Command.WithVerdict {
    @Override
    public Decision<Verdict> decide(Situation situation) {
      Ownership before = situation.image().remoteLogs().ownership(store);
      Verdict level =
          Features.check(situation.image(), Features.OWNERSHIP_LEVEL, "The ownership of a store");
      if (level.refused() || before.equals(next)) {
        return Decision.nothing(level);
      }
      return next.version() == before.version() + 1
          ? new Decision<>(List.of(next.event(store)), Verdict.NONE)
          : Decision.nothing(
              Verdict.of(ErrorCode.INVALID_UPDATE_VERSION, "another broker has changed the claim"));
    }

    @Override
    public boolean repeatable() {
      return true;
    }

    /// A full disk is freed only after an upload, which needs the ownership.
    @Override
    public boolean urgent() {
      return true;
    }
  }

  /// Makes the cluster the owner of the stores that it was refused, and lets partitions continue as
  /// the operator has confirmed (ADR 43). To such a partition it is a recovery of the quorum: its
  /// leader epoch skips ahead, and its leader stores a manifest before it serves again.
  ///
  /// @param generation that of the remote store's claim when the operator's command began
  /// @param leaderEpoch the highest that the store's manifests have
  /// @param nextProducerId above all producer ids in those manifests
  public record TakeOverStores(
      int generation, int leaderEpoch, long nextProducerId, List<Partition> partitions)
      implements Command.WithVerdict {
    /// A partition with objects in the store. Unless its own manifest stays unchanged, its topic
    /// becomes tiered.
    ///
    /// @param replacedEndOffset see [RemotePointer.TakeOver]
    public record Partition(
        PartitionId id, RemotePointer.Adoption adoption, long replacedEndOffset) {}

    public TakeOverStores {
      partitions = List.copyOf(partitions);
    }

    @Override
    public Decision<Verdict> decide(Situation situation) {
      ClusterImage image = situation.image();
      Verdict refusal = check(image);
      if (refusal.refused()) {
        return Decision.nothing(refusal);
      }
      List<Event> events = new ArrayList<>();
      long usedId = Math.max(image.nextProducerId(), nextProducerId);
      events.add(new ProducerIdsTaken(RecoveredImage.skipProducerIds(usedId), -1, -1));
      partitions.stream()
          .filter(each -> each.adoption != RemotePointer.Adoption.OWN)
          .flatMap(each -> Stream.ofNullable(image.topic(each.id.topicId())))
          .map(Topic::name)
          .distinct()
          .filter(name -> !TierConfigs.isEnabled(image, name))
          .forEach(
              name ->
                  events.add(
                      ImageEvents.config(ConfigResource.topic(name), TierConfigs.ENABLE, "true")));
      for (Partition each : partitions) {
        if (image.partition(each.id) instanceof PartitionState state) {
          events.add(confirmed(image.remoteLogs().pointer(each.id), each));
          events.add(
              ImageEvents.partition(each.id.topicId(), each.id.index(), state)
                  .withLeaderEpoch(
                      RecoveredImage.skipEpochs(Math.max(leaderEpoch, state.leaderEpoch())))
                  .withPartitionEpoch(state.partitionEpoch() + 1));
        }
      }
      for (Ownership.Store store : Ownership.Store.values()) {
        Ownership claim = image.remoteLogs().ownership(store);
        // The command has watched only the remote store for an owner that still runs.
        if (claim.isRefused()) {
          events.add(claim.superseding(store == Ownership.Store.TABLES).event(store));
        }
      }
      return new Decision<>(
          events, Verdict.NONE, List.of(Note.warning("an operator has taken over the stores")));
    }

    /// The claims change last, so each part of the events is safe: no leader can store a manifest
    /// before.
    @Override
    public boolean urgent() {
      return true;
    }

    @Override
    public long items() {
      return partitions.size();
    }

    private Verdict check(ClusterImage image) {
      if (leaderEpoch < 0
          || leaderEpoch > AdoptTopic.EPOCH_MAX
          || nextProducerId > Long.MAX_VALUE / 2
          || partitions.stream().anyMatch(each -> !mayBeTiered(image, each))) {
        return Verdict.of(ErrorCode.INVALID_REQUEST, "The take-over's description is invalid.");
      } else if (generation != image.remoteLogs().tiers().token().generation()) {
        return Verdict.of(
            ErrorCode.INVALID_UPDATE_VERSION,
            "The store was taken over meanwhile; run the command again.");
      }
      return Features.check(image, Features.OWNERSHIP_LEVEL, "A take-over");
    }

    private static boolean mayBeTiered(ClusterImage image, Partition partition) {
      return partition.adoption != RemotePointer.Adoption.NONE
          && !(image.topic(partition.id.topicId()) instanceof Topic topic
              && InternalTopic.isWrittenByBrokers(topic.name()));
    }

    private static RemotePointerSet confirmed(RemotePointer pointer, Partition partition) {
      // After a recovery, the records that are given up may be this cluster's own later uploads.
      long givenUpEnd = partition.adoption.keepsOwnManifest() ? partition.replacedEndOffset : 0;
      long formerEnd =
          Math.max(pointer.takeOver().formerEndOffset(), pointer.manifest().endOffset());
      return pointer
          .event(partition.id)
          .withSweep(null)
          .withReplacedEndOffset(partition.replacedEndOffset)
          .withAdoption(partition.adoption.code())
          .withFormerEndOffset(Math.max(formerEnd, givenUpEnd));
    }
  }
}
