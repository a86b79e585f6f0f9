package barnabas.replica.common;

import barnabas.log.file.EpochHistory;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.replica.schema.Delivery;
import barnabas.replica.schema.Poll;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Decides whether a follower's log is a prefix of the leader's, by leader epochs (KIP-101,
/// KIP-279). Two logs with a record of the same epoch at the same offset agree up to that offset.
///
/// @param purgedOffset before it, compaction may have removed tombstones and markers
public record LogComparison(
    EpochHistory epochs, long startOffset, long endOffset, long purgedOffset) {

  /// The truncation or reset that a follower needs before it can copy; null if none.
  ///
  /// @param complete whether the follower has all committed records. It may be elected at any
  ///   moment, so it must keep them
  public Delivery.@Nullable Correction correction(Poll.Open follower, boolean complete) {
    long end = follower.endOffset();
    boolean empty = follower.startOffset() == end;
    if (end < startOffset) {
      return restart();
    }
    if (follower.lastEpoch() == EpochHistory.NONE || (empty && complete)) {
      return (complete ? end <= endOffset : end == startOffset) ? null : restart();
    }
    EpochHistory.EpochEnd common = endOf(follower.lastEpoch());
    if (diverges(follower, common)) {
      return empty
          ? restart()
          : Delivery.Correction.DEFAULT
              .withDivergingEpoch(common.epoch())
              .withDivergingEndOffset(common.endOffset());
    }
    // Records that can't be compared may have left producers and transactions that never were.
    return !complete && (!reachesBackTo(follower.lastEpoch()) || missesTombstones(follower))
        ? restart()
        : null;
  }

  public Match match(Poll.Open follower) {
    EpochHistory.EpochEnd common = endOf(follower.lastEpoch());
    return new Match(
        Math.min(follower.endOffset(), common.endOffset()),
        common.epoch() == follower.lastEpoch() && common.endOffset() > startOffset);
  }

  /// The offset up to which a follower's batches are this log's.
  ///
  /// @param certain false if this log lacks the follower's last epoch. Then the logs may diverge
  ///   earlier, and each batch's epoch must be compared
  public record Match(long offset, boolean certain) {
    public static final Match NONE = new Match(0, false);
  }

  /// The offset to which a follower truncates: the earlier end of the diverging epoch. If the
  /// follower lacks that epoch, the next comparison may truncate more.
  public static long commonEnd(
      EpochHistory own, long ownEndOffset, Delivery.Correction correction) {
    EpochHistory.EpochEnd end = own.endOf(correction.divergingEpoch(), ownEndOffset);
    return Math.min(correction.divergingEndOffset(), end == null ? ownEndOffset : end.endOffset());
  }

  /// Whether all batches have a leader epoch.
  ///
  /// Records sent by `sendfile` change if the leader truncates its log before they have left.
  public static boolean areOfEpoch(ByteBuffer batches, int epoch) {
    for (RecordBatch batch : RecordBatches.in(batches)) {
      if (batch.partitionLeaderEpoch() != epoch) {
        return false;
      }
    }
    return true;
  }

  private static boolean diverges(Poll.Open follower, EpochHistory.EpochEnd common) {
    return common.epoch() != follower.lastEpoch() || common.endOffset() < follower.endOffset();
  }

  /// The leader retains tombstones for a follower only once it knows that follower's position.
  private boolean missesTombstones(Poll.Open follower) {
    return !follower.resumes()
        && follower.endOffset() > startOffset
        && follower.endOffset() < purgedOffset;
  }

  private boolean reachesBackTo(int epoch) {
    return epochs.latest() != EpochHistory.NONE && epochs.entries().getFirst().epoch() <= epoch;
  }

  private EpochHistory.EpochEnd endOf(int epoch) {
    EpochHistory.EpochEnd end = epochs.endOf(Math.min(epoch, epochs.latest()), endOffset);
    return end == null ? new EpochHistory.EpochEnd(epoch, endOffset) : end;
  }

  /// Makes a follower discard its log.
  public Delivery.Correction restart() {
    return Delivery.Correction.DEFAULT.withRestartOffset(startOffset);
  }
}
