package barnabas.copy.standby;

import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.coordinator.schema.ShareProgress;
import barnabas.coordinator.state.CommittedOffset;
import barnabas.copy.state.QueueState;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.schema.StagedGroup.StagedOffset;
import barnabas.metadata.schema.StagedGroup.StagedPage;
import barnabas.wire.AlterShareGroupOffsetsRequest.BackedUpState;
import barnabas.wire.OffsetForLeaderEpochResponse.EpochEndOffset;
import java.util.Optional;

/// Translates the source's stored offsets into those that the standby gets at one point.
///
/// An offset is never beyond the point's end. After an unclean election it is also not beyond the
/// end of its leader epoch: the group has not read the records that replace the lost ones, and
/// could not detect that on the standby, whose leader epochs differ.
record GroupPositions(EpochEnds epochs, FollowedTopics topics) {

  boolean isFollowed(TopicPartition partition) {
    return topics.follower(partition) != null;
  }

  boolean isFollowed(PartitionId partition) {
    return topics.follower(partition) != null;
  }

  /// Empty if the standby lacks the topic, or the offset is of a deleted topic of that name.
  Optional<StagedOffset> ofGroup(TopicPartition partition, CommittedOffset stored) {
    PartitionFollower follower =
        stored.topicId().isZero()
            ? topics.follower(partition)
            : topics.follower(new PartitionId(stored.topicId(), partition.partition()));
    if (follower == null) {
      return Optional.empty();
    }
    long offset = Math.min(stored.offset(), epochs.of(follower, stored.leaderEpoch()).endOffset());
    return Optional.of(at(follower, offset).withMetadata(stored.metadata()));
  }

  /// Empty also if the queue has no position yet.
  Optional<StagedOffset> ofQueue(PartitionId partition, QueueState state) {
    PartitionFollower follower = topics.follower(partition);
    if (follower == null || !state.hasBegun()) {
      return Optional.empty();
    }
    long end = Math.min(state.progress().nextOffset(), follower.goal().endOffset());
    for (ShareProgress.ShareEpoch read : state.progress().epochs().reversed()) {
      EpochEndOffset found = epochs.of(follower, read.epoch());
      end = Math.min(end, found.endOffset());
      if (found.leaderEpoch() == read.epoch()) {
        break;
      }
      end = Math.min(end, Math.max(read.startOffset(), follower.goal().startOffset()));
    }
    if (!(state.upTo(end) instanceof BackedUpState stored)) {
      throw new ToolFailure("the source has a malformed state of a queue in " + follower.partition);
    }
    return Optional.of(
        at(follower, Math.min(state.progress().startOffset(), end))
            .withProgress(stored.progress())
            .withPages(
                stored.pages().stream().map(each -> new StagedPage(each.entries())).toList()));
  }

  private static StagedOffset at(PartitionFollower follower, long offset) {
    return StagedOffset.DEFAULT
        .withTopicId(follower.copyId)
        .withPartition(follower.partition.partition())
        .withOffset(offset);
  }
}
