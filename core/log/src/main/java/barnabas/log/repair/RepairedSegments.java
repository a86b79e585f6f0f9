package barnabas.log.repair;

import barnabas.log.CopiedBatches;
import barnabas.log.file.BlockBuilder;
import barnabas.log.file.BlockFile;
import barnabas.log.file.BlockTable;
import barnabas.log.file.ChecksummedFile;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.RepairSwap;
import barnabas.record.BatchFilter;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Writes replacement segments next to a log's corrupt ones, with the same base offsets. Passed
/// between a repair's loop and its disk tasks; an interruption leaves the log unchanged.
final class RepairedSegments {
  private final LogId log;

  /// Where the next segments begin, and where the last one ends.
  private final ArrayDeque<Long> bounds;

  private final List<ByteBuffer> unwritten = new ArrayList<>();
  private final long baseMin;
  private final EpochHistory addedEpochs = new EpochHistory(List.of());
  private long base;
  private BlockBuilder blocks;
  private int written;
  private long offset;

  private boolean begun;

  /// @param bounds where each segment begins, then where the last one ends
  /// @param startOffset the log's: batches before it are not asked for
  /// @param firstIsMissing whether no segment holds the start, so that the first one may begin
  ///   earlier
  RepairedSegments(LogId log, List<Long> bounds, long startOffset, boolean firstIsMissing) {
    this.log = log;
    this.bounds = new ArrayDeque<>(bounds);
    this.base = this.bounds.removeFirst();
    this.blocks = new BlockBuilder(log, base, new BlockTable());
    this.baseMin = firstIsMissing ? 0 : base;
    this.offset = Math.max(base, startOffset);
  }

  /// The offset that is needed next.
  long offset() {
    return offset;
  }

  /// Whether all segments are whole and synced.
  boolean isComplete() {
    return bounds.isEmpty();
  }

  /// A log's leader epochs once it has these segments.
  EpochHistory epochsAfterSwap(EpochHistory before) {
    return before.replacing(addedEpochs, offset);
  }

  /// Adds batches for as long as they are valid and continue the existing ones.
  ///
  /// @param limitOffset records at or after it are left out
  /// @param epochs those that the batches must have, as far as they are known
  /// @return whether any was added
  boolean add(Folder folder, ByteBuffer batches, long limitOffset, EpochHistory epochs)
      throws IOException {
    long before = offset;
    for (RecordBatch batch : RecordBatches.in(batches)) {
      if (isComplete()
          || offset >= limitOffset
          || !fits(batch, limitOffset)
          || !isOf(epochs, batch)) {
        break;
      }
      if (!begun) {
        begin(folder, batch);
      }
      if (BatchFilter.isPlaceholder(batch)) {
        fill(folder, batch, Math.min(batch.nextOffset(), limitOffset));
      } else {
        put(folder, batch);
      }
    }
    flush(folder);
    return offset > before;
  }

  /// The log's start may be inside the first batch.
  private boolean fits(RecordBatch batch, long limitOffset) {
    long from = begun ? offset : Math.clamp(batch.baseOffset(), baseMin, offset);
    return CopiedBatches.fault(batch.bytes(), from, addedEpochs.latest()) == null
        && batch.nextOffset() > offset
        && (BatchFilter.isPlaceholder(batch)
            || batch.nextOffset() <= Math.min(limitOffset, bounds.getFirst()));
  }

  private boolean isOf(EpochHistory epochs, RecordBatch batch) {
    int known = epochs.epochAt(offset);
    return known == EpochHistory.NONE || known == batch.partitionLeaderEpoch();
  }

  /// Batches before the log's start get a placeholder.
  private void begin(Folder folder, RecordBatch first) throws IOException {
    RepairSwap.discard(folder, log);
    begun = true;
    if (first.baseOffset() < base && !BatchFilter.isPlaceholder(first)) {
      base = first.baseOffset();
      blocks = new BlockBuilder(log, base, new BlockTable());
    }
    offset = base;
    fill(folder, first, first.baseOffset());
  }

  /// Adds placeholders up to an offset, with the epoch and time of a batch.
  private void fill(Folder folder, RecordBatch like, long to) throws IOException {
    while (!isComplete() && offset < to) {
      put(folder, CopiedBatches.within(like, offset, Math.min(to, bounds.getFirst())));
    }
  }

  /// Records that another replica has not compacted yet may need more segments.
  private void put(Folder folder, RecordBatch batch) throws IOException {
    if (batch.sizeInBytes() > Integer.MAX_VALUE - blocks.endPosition()
        || batch.nextOffset() - base > Integer.MAX_VALUE) {
      closeSegment(folder);
    }
    unwritten.add(batch.bytes());
    blocks.add(batch);
    offset = batch.nextOffset();
    addedEpochs.wrote(batch.partitionLeaderEpoch(), batch.baseOffset());
    if (offset == bounds.getFirst()) {
      bounds.removeFirst();
      closeSegment(folder);
    }
  }

  private void closeSegment(Folder folder) throws IOException {
    flush(folder);
    blocks.close();
    ChecksummedFile.write(
        folder,
        RepairSwap.repaired(LogFiles.blocks(log, base)),
        BlockFile.unstored(log, base, blocks.table()));
    base = offset;
    blocks = new BlockBuilder(log, base, new BlockTable());
    written = 0;
  }

  private void flush(Folder folder) throws IOException {
    if (unwritten.isEmpty()) {
      return;
    }
    ByteBuffer bytes = ByteBuffer.allocate(blocks.endPosition() - written);
    unwritten.forEach(bytes::put);
    unwritten.clear();
    DiskFile file = folder.open(RepairSwap.repaired(LogFiles.segment(log, base)));
    try {
      file.write(written, bytes.flip());
      file.sync();
    } finally {
      file.close();
    }
    written = blocks.endPosition();
  }
}
