package barnabas.metadata.command;

import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.RecoveredImage;
import barnabas.metadata.image.RemotePointer;
import barnabas.metadata.image.TierConfigs;
import barnabas.metadata.image.Topic;
import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.RemoteTopicDeleted;
import barnabas.wire.ErrorCode;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Leaders' changes of their partitions' [RemotePointer]s. The response has an error code for each
/// change, in order.
public record AlterRemoteLogs(List<Change> changes) implements Command<List<ErrorCode>> {
  public AlterRemoteLogs {
    changes = List.copyOf(changes);
  }

  /// A change of one pointer. Its start offset and swept number only rise.
  ///
  /// @param manifest null if it stays
  /// @param baseNumber the manifest that the new one builds on
  public record Change(
      PartitionId id,
      int leaderEpoch,
      RemotePointer.@Nullable Summary manifest,
      long baseNumber,
      long startOffset,
      long sweptNumber) {}

  @Override
  public Decision<List<ErrorCode>> decide(Situation situation) {
    ClusterImage image = situation.image();
    Map<PartitionId, RemotePointer> changed = new LinkedHashMap<>();
    List<ErrorCode> codes = new ArrayList<>();
    for (Change change : changes) {
      RemotePointer before = changed.getOrDefault(change.id, image.remoteLogs().pointer(change.id));
      codes.add(check(image, before, change));
      RemotePointer after =
          codes.getLast() == ErrorCode.NONE ? apply(image, before, change) : before;
      if (!after.equals(before)) {
        changed.put(change.id, after);
      }
    }
    List<Event> events = new ArrayList<>();
    changed.forEach((id, pointer) -> events.add(pointer.event(id)));
    return new Decision<>(events, List.copyOf(codes));
  }

  @Override
  public List<ErrorCode> refused(Verdict refusal) {
    return Collections.nCopies(changes.size(), refusal.code());
  }

  @Override
  public boolean repeatable() {
    return true;
  }

  /// A full disk is freed only after this command.
  @Override
  public boolean urgent() {
    return true;
  }

  private static ErrorCode check(ClusterImage image, RemotePointer pointer, Change change) {
    Topic topic = image.topic(change.id.topicId());
    PartitionState partition = image.partition(change.id);
    if (topic == null || partition == null) {
      return ErrorCode.UNKNOWN_TOPIC_ID;
    } else if (isFenced(change, partition)) {
      return ErrorCode.FENCED_LEADER_EPOCH;
    } else if (change.manifest == null || change.manifest.equals(pointer.manifest())) {
      return ErrorCode.NONE;
    }
    boolean allowed = TierConfigs.isEnabled(image, topic.name()) || change.manifest.bytes() == 0;
    return isOutdated(change, pointer) || !allowed
        ? ErrorCode.INVALID_UPDATE_VERSION
        : ErrorCode.NONE;
  }

  private static boolean isFenced(Change change, PartitionState partition) {
    return change.leaderEpoch != partition.leaderEpoch() || partition.leaderless();
  }

  private static boolean isOutdated(Change change, RemotePointer pointer) {
    return change.baseNumber != pointer.number();
  }

  private static RemotePointer apply(ClusterImage image, RemotePointer before, Change change) {
    RemotePointer.Summary manifest = change.manifest == null ? before.manifest() : change.manifest;
    long sweptNumber = Math.max(before.sweptNumber(), change.sweptNumber);
    RemotePointer.Sweep sweep = before.sweep();
    if (sweptNumber >= manifest.number() || !Features.reached(image, Features.OWNERSHIP_LEVEL)) {
      sweep = null;
    } else if (sweep == null
        || sweep.number() <= sweptNumber
        || RecoveredImage.isRecoveryBetween(sweep.leaderEpoch(), manifest.leaderEpoch())) {
      sweep = RemotePointer.Sweep.of(manifest, image.remoteLogs().tiers().ownedMs());
    }
    boolean sameManifest = manifest.equals(before.manifest());
    return new RemotePointer(
        manifest,
        Math.max(before.startOffset(), Math.max(change.startOffset, manifest.startOffset())),
        sweptNumber,
        sweep,
        sameManifest ? before.takeOver() : before.takeOver().after(manifest),
        sameManifest && before.trimmedToReplicas());
  }

  /// Raises the log start offset of a partition whose tiering is switched off, and sets
  /// [RemotePointer#trimmedToReplicas] in the same event.
  public record TrimToReplicas(PartitionId id, int leaderEpoch, long startOffset)
      implements Command.WithVerdict {
    @Override
    public Decision<Verdict> decide(Situation situation) {
      ClusterImage image = situation.image();
      RemotePointer before = image.remoteLogs().pointer(id);
      var change = new Change(id, leaderEpoch, null, 0, startOffset, 0);
      if (check(image, before, change) != ErrorCode.NONE
          || !(image.topic(id.topicId()) instanceof Topic topic)
          || TierConfigs.isEnabled(image, topic.name())
          || !before.hasRecords()) {
        return Decision.nothing(
            Verdict.of(ErrorCode.INVALID_UPDATE_VERSION, "The partition has changed meanwhile."));
      }
      Event trimmed = apply(image, before, change).event(id).withTrimmedToReplicas(true);
      return new Decision<>(List.of(trimmed), Verdict.NONE);
    }

    /// A full disk is freed only after this command.
    @Override
    public boolean urgent() {
      return true;
    }
  }

  /// Reports that a deleted topic has no objects left.
  public record Purged(Uuid topicId) implements Command.WithVerdict {
    @Override
    public Decision<Verdict> decide(Situation situation) {
      return situation.image().remoteLogs().deletedTopics().contains(topicId)
          ? new Decision<>(List.of(new RemoteTopicDeleted(topicId, true, 0)), Verdict.NONE)
          : Decision.nothing(Verdict.NONE);
    }
  }
}
