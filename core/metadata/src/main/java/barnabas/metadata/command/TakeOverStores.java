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

/// Makes this cluster the owner of each store for which its claim was refused (ADR 43). Each listed
/// partition continues from the manifest that the operator has confirmed. As after a recovery of
/// the quorum, the partition's leader epoch skips ahead, and its leader stores a new manifest
/// before it serves again.
///
/// @param generation the generation of the claim to the remote store when the operator's command
///   began
/// @param leaderEpoch the highest leader epoch in the store's manifests
/// @param nextProducerId an id above all producer ids in those manifests
public record TakeOverStores(
    int generation, int leaderEpoch, long nextProducerId, List<Partition> partitions)
    implements Command.WithVerdict {
  /// A partition with objects in the store. The take-over enables tiering for its topic, unless
  /// `adoption` is [RemotePointer.Adoption#OWN].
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
      // The operator's command has checked only the remote store for a former owner that still
      // runs. So the claim to the store of Iceberg tables gives way if it meets such an owner.
      if (claim.isRefused()) {
        events.add(claim.superseding(store == Ownership.Store.TABLES).event(store));
      }
    }
    return new Decision<>(
        events, Verdict.NONE, List.of(Note.warning("an operator has taken over the stores")));
  }

  /// An urgent command may be split over several log entries, so every prefix of its events must be
  /// safe. That holds here: the claims change last, and until then no leader can store a manifest.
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
    // A partition that keeps its own manifest gives up the store's newer records. After a recovery
    // of the quorum, this cluster may have uploaded those records itself, so they count towards the
    // former end of its remote log.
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
