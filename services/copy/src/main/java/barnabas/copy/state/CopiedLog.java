package barnabas.copy.state;

import barnabas.client.TopicPartition;
import barnabas.coordinator.schema.ShareProgress;
import barnabas.wire.OffsetForLeaderEpochResponse.EpochEndOffset;
import barnabas.wire.Uuid;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// A partition's copy, as far as the positions of groups depend on it.
///
/// A position is never beyond the copy's end. After an unclean election it is also not beyond the
/// end of its leader epoch: the group has not read the records that replace the lost ones, and
/// could not detect that in the copy, whose leader epochs differ (KIP-320).
///
/// @param epochEnds gives the source's latest leader epoch up to a given one, and its end
public record CopiedLog(
    TopicPartition partition,
    long startOffset,
    long endOffset,
    IntFunction<EpochEndOffset> epochEnds) {
  /// Finds the copies of a source's partitions.
  public interface Finder {
    /// Null if there is none, as for a deleted topic.
    ///
    /// @param sourceId zero if only the name is known
    @Nullable CopiedLog find(Uuid sourceId, String topic, int index);
  }

  /// @param leaderEpoch of the last record that the group has read; -1 if it is not known
  long positionOf(long offset, int leaderEpoch) {
    return Math.min(
        Math.min(offset, endOffset),
        leaderEpoch < 0 ? offset : epochEnds.apply(leaderEpoch).endOffset());
  }

  /// The offset up to which a queue's state is valid.
  long positionOf(ShareProgress queue) {
    long end = Math.min(queue.nextOffset(), endOffset);
    for (ShareProgress.ShareEpoch read : queue.epochs().reversed()) {
      EpochEndOffset found = epochEnds.apply(read.epoch());
      end = Math.min(end, found.endOffset());
      if (found.leaderEpoch() == read.epoch()) {
        break;
      }
      end = Math.min(end, Math.max(read.startOffset(), startOffset));
    }
    return end;
  }
}
