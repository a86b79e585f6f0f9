package barnabas.log.file;

import barnabas.record.BatchHeader;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Reader;
import barnabas.wire.Writer;
import java.nio.ByteBuffer;
import java.util.List;

/// The state of an unloaded log: enough to report its offsets, to compare it with other replicas,
/// and to know when retention or compaction is due. Immutable.
///
/// @param small whether the log has no folder, and its batches are in [SummaryFile#SMALL_LOGS]
/// @param entry its durable end is the log's end
/// @param journalFloor entries of earlier journal groups are ignored for this log
/// @param firstSegmentMs the time of the first segment's newest record; -1 if it has none
/// @param firstEpoch the leader epoch at the log's start; [EpochHistory#NONE] if it has no epochs
/// @param lastEpochOffset where `lastEpoch` begins
/// @param compactionDueMs when time alone makes a compaction due
/// @param compactionHash of the configs from which that time was computed; 0 without compaction
public record LogSummary(
    boolean small,
    Checkpoint.Entry entry,
    long journalFloor,
    long sizeBytes,
    int segmentCount,
    int firstSegmentBytes,
    long firstSegmentMs,
    int firstEpoch,
    int lastEpoch,
    long lastEpochOffset,
    long purgedOffset,
    long compactionDueMs,
    int compactionHash) {
  private static final Checkpoint.Entry EMPTY =
      new Checkpoint.Entry(0, 0, RecoveryPoint.start(0), false);

  /// Summarizes a small log, up to its first invalid batch.
  public static LogSummary ofSmall(long journalFloor, ByteBuffer batches, long committedOffset) {
    int size = 0;
    long end = 0;
    long newestMs = -1;
    int firstEpoch = EpochHistory.NONE;
    int lastEpoch = EpochHistory.NONE;
    long lastEpochOffset = 0;
    for (RecordBatch batch : RecordBatches.in(batches)) {
      int epoch = batch.partitionLeaderEpoch();
      if (!isSound(batch) || batch.baseOffset() != end || epoch < lastEpoch) {
        break;
      }
      firstEpoch = size == 0 ? epoch : firstEpoch;
      lastEpochOffset = epoch > lastEpoch ? end : lastEpochOffset;
      lastEpoch = epoch;
      size += batch.sizeInBytes();
      end = batch.nextOffset();
      newestMs = Math.max(newestMs, batch.maxTimestamp());
    }
    Checkpoint.Entry entry =
        end == 0
            ? EMPTY
            : EMPTY.withDurableEnd(end).withCommittedOffset(Math.min(committedOffset, end));
    return new LogSummary(
        true,
        entry,
        journalFloor,
        size,
        1,
        size,
        newestMs,
        firstEpoch,
        lastEpoch,
        lastEpochOffset,
        0,
        Long.MAX_VALUE,
        0);
  }

  /// Whether a batch is of the current format, and matches its checksum.
  public static boolean isSound(RecordBatch batch) {
    return batch.magic() == BatchHeader.CURRENT_MAGIC
        && batch.lastOffsetDelta() >= 0
        && batch.crcIsValid();
  }

  public long endOffset() {
    return entry.durableEnd();
  }

  /// Whether these are all batches of this small log, undamaged.
  public boolean describes(ByteBuffer batches) {
    LogSummary found = ofSmall(journalFloor, batches, 0);
    return found.sizeBytes == sizeBytes
        && found.endOffset() == endOffset()
        && found.firstEpoch == firstEpoch
        && found.lastEpoch == lastEpoch
        && found.lastEpochOffset == lastEpochOffset;
  }

  /// Writes the first and the last leader epoch into the batches of this small log, up to the first
  /// damaged batch. The CRC does not cover an epoch, and a small log has no epoch file.
  public void restoreEpochs(ByteBuffer batches) {
    long offset = 0;
    for (RecordBatch batch : RecordBatches.in(batches)) {
      if (offset >= endOffset() || !isSound(batch) || batch.baseOffset() != offset) {
        return;
      }
      if (offset >= lastEpochOffset) {
        batch.assign(offset, lastEpoch);
      } else if (offset == 0) {
        batch.assign(offset, firstEpoch);
      }
      offset = batch.nextOffset();
    }
  }

  /// The first and the last leader epoch, without those between them.
  public EpochHistory epochs() {
    EpochHistory epochs = new EpochHistory(List.of());
    epochs.wrote(firstEpoch, entry.startOffset());
    epochs.wrote(lastEpoch, lastEpochOffset);
    return epochs;
  }

  /// Corrects the epochs that were found in damaged files. Without the last one, other replicas
  /// would seem to diverge.
  public void restoreLastEpoch(EpochHistory found) {
    if (lastEpoch != EpochHistory.NONE) {
      found.cutFrom(lastEpochOffset);
      found.wrote(lastEpoch, lastEpochOffset);
    }
  }

  static LogSummary read(int version, Reader in) {
    boolean small = in.bool();
    long journalFloor = in.int64();
    long sizeBytes = in.int64();
    int segmentCount = in.int32();
    int firstSegmentBytes = in.int32();
    long firstSegmentMs = in.int64();
    int firstEpoch = in.int32();
    int lastEpoch = in.int32();
    long lastEpochOffset = in.int64();
    long purgedOffset = in.int64();
    long compactionDueMs = in.int64();
    int compactionHash = in.int32();
    Checkpoint.Entry entry = Checkpoint.Entry.read(version, in).withPurgedOffset(purgedOffset);
    if (sizeBytes < 0
        || (small && sizeBytes > SummaryFile.SMALL_BYTES_MAX)
        || entry.startOffset() < 0
        || entry.startOffset() > entry.durableEnd()) {
      throw new MalformedMessageException("invalid summary");
    }
    return new LogSummary(
        small,
        entry.equals(EMPTY) ? EMPTY : entry,
        journalFloor,
        sizeBytes,
        segmentCount,
        firstSegmentBytes,
        firstSegmentMs,
        firstEpoch,
        lastEpoch,
        lastEpochOffset,
        purgedOffset,
        compactionDueMs,
        compactionHash);
  }

  void write(int version, Writer out) {
    out.bool(small);
    out.int64(journalFloor);
    out.int64(sizeBytes);
    out.int32(segmentCount);
    out.int32(firstSegmentBytes);
    out.int64(firstSegmentMs);
    out.int32(firstEpoch);
    out.int32(lastEpoch);
    out.int64(lastEpochOffset);
    out.int64(purgedOffset);
    out.int64(compactionDueMs);
    out.int32(compactionHash);
    // The slot has the purged offset in a field of its own.
    entry.withPurgedOffset(0).write(version, out);
  }
}
