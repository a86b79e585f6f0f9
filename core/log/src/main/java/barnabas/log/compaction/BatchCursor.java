package barnabas.log.compaction;

import barnabas.log.file.EpochHistory;
import barnabas.log.file.FileWindow;
import barnabas.log.file.SegmentFacts;
import barnabas.record.BatchHeader;
import barnabas.record.ByteInput;
import barnabas.world.DiskFile;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/// Walks all batches of a closed segment, each of which must be sound, follow from the one before
/// and have the leader epoch that wrote its offset: no checksum covers that one, and a copy would
/// make damage in it look sound. For use inside disk tasks, a piece at a time.
final class BatchCursor {

  private final DiskFile file;
  private final SegmentFacts facts;
  private final EpochHistory epochs;
  private final FileWindow window;
  private int position;
  private long offset;

  /// @param epochs those that wrote the log; the cursor's own
  BatchCursor(DiskFile file, SegmentFacts facts, EpochHistory epochs) {
    this.file = file;
    this.facts = facts;
    this.epochs = epochs;
    this.window = new FileWindow(file, facts.size());
    this.offset = facts.baseOffset();
  }

  /// The next batch, good until the next call; null at the end.
  ///
  /// @throws SegmentDamaged if something else is there
  @Nullable BatchHeader next() throws IOException {
    if (position == facts.size()) {
      if (offset != facts.nextOffset()) {
        throw damaged("it ends");
      }
      return null;
    }
    BatchHeader batch;
    try {
      batch = window.batchAt(position);
    } catch (IOException unreadable) {
      throw (SegmentDamaged) damaged("it can't be read").initCause(unreadable);
    }
    if (batch == null || !follows(batch)) {
      throw damaged("no sound batch is");
    }
    position += batch.sizeInBytes();
    offset = batch.nextOffset();
    return batch;
  }

  private boolean follows(BatchHeader batch) {
    int epoch = epochs.epochAt(batch.baseOffset());
    return batch.baseOffset() == offset
        && batch.nextOffset() <= facts.nextOffset()
        && (epoch == EpochHistory.NONE || epoch == batch.partitionLeaderEpoch());
  }

  /// The bytes behind the header of the batch that was given last.
  ByteInput recordBytes() {
    return window.recordBytes();
  }

  /// Writes the whole batch that was given last to `sink`.
  void copyBatch(OutputStream sink) throws IOException {
    window.copyBatch(sink);
  }

  /// What it walks.
  DiskFile file() {
    return file;
  }

  /// Bytes walked over so far.
  int position() {
    return position;
  }

  /// What a batch is that was just given and whose records can't be read.
  SegmentDamaged unreadable(RuntimeException cause) {
    SegmentDamaged damage = damaged(cause.getMessage() + ", before what is");
    damage.initCause(cause);
    return damage;
  }

  private SegmentDamaged damaged(String what) {
    return new SegmentDamaged(
        "%s at %d, offset %d, of %s".formatted(what, position, offset, file.path()), offset);
  }
}
