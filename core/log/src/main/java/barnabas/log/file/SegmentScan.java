package barnabas.log.file;

import barnabas.record.BatchHeader;
import barnabas.record.ByteInput;
import barnabas.world.ReadableFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Scans a segment batch by batch and builds its block index. A batch is accepted only if it is
/// complete, its CRC matches, and its offset and leader epoch continue the preceding batches. This
/// rejects zeros and stale bytes of an older file. For use inside a disk task.
public final class SegmentScan {

  private final long segmentBase;
  private final int size;
  private final FileWindow window;
  private final BlockBuilder blocks;
  private final List<Damage> damages = new ArrayList<>();
  private final SegmentEpochs epochs;

  /// The previous batch's epoch, and whether this scan validated that batch without the known
  /// history.
  private int leaderEpoch;

  private boolean begun;

  /// @param blocks the blocks that are already known; the scan starts after them
  public SegmentScan(
      ReadableFile file, long segmentBase, int size, BlockBuilder blocks, SegmentEpochs epochs) {
    this.segmentBase = segmentBase;
    this.size = size;
    this.window = new FileWindow(file, size);
    this.blocks = blocks;
    this.epochs = epochs;
    this.leaderEpoch = epochs.before(segmentBase + blocks.endDelta());
  }

  /// Scans until the data is not a valid batch. If offsets below `committedOffset` are missing
  /// there, records them as damaged and resumes at the next valid batch, if any.
  public void run(long committedOffset, Visitor visitor) throws IOException {
    for (; ; ) {
      BatchHeader batch = validBatch();
      if (batch != null) {
        leaderEpoch = batch.partitionLeaderEpoch();
        begun |= batch.baseOffset() >= epochs.knownUpTo();
        blocks.add(batch);
        visitor.batch(batch);
      } else if (endOffset() >= committedOffset || !skipDamage(committedOffset)) {
        return;
      }
    }
  }

  /// The size of the file without its unacknowledged tail, after [#run]. Damaged bytes below
  /// `committedOffset` are kept, but no later batch, because its offsets will be assigned again.
  public int retainedBytes(long committedOffset) throws IOException {
    if (endOffset() >= committedOffset) {
      return blocks.endPosition();
    }
    int tail = window.next(blocks.endPosition(), committedOffset + 1, Long.MAX_VALUE);
    return tail < 0 ? size : tail;
  }

  /// The offset after the last batch.
  public long endOffset() {
    return segmentBase + blocks.endDelta();
  }

  /// The bytes after the header of the batch that a visitor is being shown.
  public ByteInput recordBytes() {
    return window.recordBytes();
  }

  /// The corrupt ranges that were skipped.
  public List<Damage> damages() {
    return damages;
  }

  /// The batch at this place, if there is one that belongs here; null if not.
  private @Nullable BatchHeader validBatch() throws IOException {
    BatchHeader batch = window.batchAt(blocks.endPosition());
    if (batch == null || !follows(batch)) {
      return null;
    }
    int epoch = batch.partitionLeaderEpoch();
    int known = epochs.known(batch.lastOffset());
    if (known != EpochHistory.NONE) {
      return epoch == known ? batch : null;
    }
    if (epoch == leaderEpoch) {
      return batch;
    }
    return mayFollow(epoch, epochAfter(batch)) ? window.batchAt(blocks.endPosition()) : null;
  }

  private boolean follows(BatchHeader batch) {
    return batch.baseOffset() == endOffset()
        && batch.lastOffset() - segmentBase < Integer.MAX_VALUE;
  }

  /// Epochs never decrease. If this batch and its neighbours violate that, one is corrupt, and the
  /// next batch decides: if it continues the previous one, this batch is corrupt. An epoch known
  /// before the scan is trusted less than one that the scan found.
  private boolean mayFollow(int epoch, int behind) {
    return epoch > leaderEpoch
        ? behind == EpochHistory.NONE || behind < leaderEpoch || behind >= epoch
        : !begun && behind < leaderEpoch && epoch >= 0;
  }

  /// The epoch of the next valid batch: normally the adjacent one, otherwise the first after a
  /// corrupt range or in the next segment. NONE if there is no such batch.
  private int epochAfter(BatchHeader batch) throws IOException {
    long nextOffset = batch.nextOffset();
    int end = blocks.endPosition() + batch.sizeInBytes();
    int at = window.next(end - 1, nextOffset, segmentBase + Integer.MAX_VALUE);
    @Nullable BatchHeader next = at < 0 ? null : window.batchAt(at);
    return next == null ? epochs.ofSegmentAt(nextOffset) : next.partitionLeaderEpoch();
  }

  private boolean skipDamage(long committedOffset) throws IOException {
    int from = blocks.endPosition();
    int next = window.next(from, endOffset() + 1, committedOffset);
    @Nullable BatchHeader batch = next < 0 ? null : window.batchAt(next);
    if (batch == null || batch.baseOffset() - segmentBase >= Integer.MAX_VALUE) {
      return false;
    }
    damages.add(new Damage(endOffset(), batch.baseOffset(), "no valid batch at position " + from));
    blocks.skip(next, (int) (batch.baseOffset() - segmentBase));
    return true;
  }

  /// Receives each batch of a scan.
  public interface Visitor {
    /// @param batch valid only during the call
    void batch(BatchHeader batch) throws IOException;
  }
}
