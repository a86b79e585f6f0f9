package barnabas.coordinator.hold;

import barnabas.coordinator.engine.Decision;
import barnabas.coordinator.schema.ShareProgress;
import barnabas.coordinator.state.CommittedOffset;
import barnabas.coordinator.state.GroupCommand;
import barnabas.coordinator.state.GroupEvent;
import barnabas.coordinator.state.ShareEvent;
import barnabas.coordinator.state.ShareGroup;
import barnabas.coordinator.state.StoredGroups;
import barnabas.metadata.image.PartitionId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Moves a group past transaction markers and aborted records, so that its hold does not keep them.
/// Nothing changes if the group has moved meanwhile. The result says whether the group was moved.
///
/// The stored offset must move, not only the hold. Otherwise the consumer's offset would be out of
/// range after the deletion, and `auto.offset.reset=latest` would skip all later records.
///
/// @param leaderEpoch the partition's present one, by which a consumer notices lost records
public record SkipUnreadable(
    String groupId, String topic, PartitionId id, long fromOffset, long toOffset, int leaderEpoch)
    implements GroupCommand<Boolean> {

  @Override
  public Decision<GroupEvent, Boolean> decide(StoredGroups groups) {
    GroupEvent event =
        groups.share(groupId) instanceof ShareGroup queue ? ofQueue(queue) : ofConsumers(groups);
    return event == null ? Decision.answer(false) : Decision.of(List.of(event), true);
  }

  private @Nullable GroupEvent ofQueue(ShareGroup queue) {
    ShareProgress progress = queue.progress().get(id);
    if (progress == null
        || progress.startOffset() != fromOffset
        || progress.nextOffset() != fromOffset) {
      return null;
    }
    ShareProgress moved =
        progress
            .withStartOffset(toOffset)
            .withNextOffset(toOffset)
            .withEpochs(List.of(new ShareProgress.ShareEpoch(leaderEpoch, toOffset)));
    return new ShareEvent.Progress(id, moved).of(groupId);
  }

  /// A plain commit would override the offset of an open transaction.
  private @Nullable GroupEvent ofConsumers(StoredGroups groups) {
    CommittedOffset commit = groups.offsets(groupId).offset(topic, id.index());
    if (commit == null
        || commit.offset() != fromOffset
        || !(commit.topicId().isZero() || commit.topicId().equals(id.topicId()))
        || groups.pending().contains(groupId, topic, id.index())) {
      return null;
    }
    return new GroupEvent.OffsetStored(
        groupId, topic, id.index(), commit.skipTo(toOffset, leaderEpoch));
  }
}
