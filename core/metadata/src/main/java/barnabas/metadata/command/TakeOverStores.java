package barnabas.metadata.command;

import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.config.Verdict;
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
import java.util.stream.Stream;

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
    long formerEnd = Math.max(pointer.takeOver().formerEndOffset(), pointer.manifest().endOffset());
    return pointer
        .event(partition.id)
        .withSweep(null)
        .withReplacedEndOffset(partition.replacedEndOffset)
        .withAdoption(partition.adoption.code())
        .withFormerEndOffset(Math.max(formerEnd, givenUpEnd));
  }
}
