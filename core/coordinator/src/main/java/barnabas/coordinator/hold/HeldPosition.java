package barnabas.coordinator.hold;

import barnabas.coordinator.assignment.TopicCatalogue.TopicInfo;
import barnabas.coordinator.schema.ShareProgress;
import barnabas.coordinator.state.CommittedOffset;
import barnabas.coordinator.state.ShareGroup;
import barnabas.coordinator.state.StoredGroups;
import barnabas.metadata.image.PartitionId;
import org.jspecify.annotations.Nullable;

/// The first offset of a partition that a group may still read.
///
/// @param leaderEpoch that of the record before the offset; -1 if it is not known
public record HeldPosition(long offset, int leaderEpoch) {
  /// Of a group that has no offset, and so needs all records.
  static final HeldPosition NONE = new HeldPosition(-1, CommittedOffset.UNKNOWN_EPOCH);

  /// An offset in an open transaction counts if it is lower, since its commit can't be delayed.
  static HeldPosition of(StoredGroups stored, String groupId, TopicInfo topic, int partition) {
    if (stored.share(groupId) instanceof ShareGroup share) {
      return share.progress().get(new PartitionId(topic.id(), partition))
              instanceof ShareProgress queue
          ? new HeldPosition(queue.startOffset(), epochBefore(queue))
          : NONE;
    }
    HeldPosition lowest = of(stored.offsets(groupId).offset(topic.name(), partition), topic);
    for (CommittedOffset pending : stored.pending().offsets(groupId, topic.name(), partition)) {
      lowest = orLower(lowest, of(pending, topic));
    }
    return lowest;
  }

  private static HeldPosition orLower(HeldPosition position, HeldPosition other) {
    return other.offset < position.offset ? other : position;
  }

  private static HeldPosition of(@Nullable CommittedOffset commit, TopicInfo topic) {
    return commit != null && (commit.topicId().isZero() || commit.topicId().equals(topic.id()))
        ? new HeldPosition(commit.offset(), commit.leaderEpoch())
        : NONE;
  }

  /// The leader epoch of the record before a queue's start offset, or the earliest one that the
  /// queue has stored; -1 if it has none.
  private static int epochBefore(ShareProgress queue) {
    int epoch = CommittedOffset.UNKNOWN_EPOCH;
    for (ShareProgress.ShareEpoch each : queue.epochs()) {
      if (epoch < 0 || each.startOffset() < queue.startOffset()) {
        epoch = each.epoch();
      }
    }
    return epoch;
  }
}
