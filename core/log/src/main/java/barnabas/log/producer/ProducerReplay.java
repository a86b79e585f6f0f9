package barnabas.log.producer;

import barnabas.log.file.LogId;
import barnabas.log.file.SegmentScan;
import barnabas.record.BatchHeader;
import barnabas.record.MalformedBatchException;
import barnabas.record.RecordBatch;
import barnabas.world.Folder;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replays a log's batches into its producer state, and records where batches are missing. For use
/// inside a disk task.
public final class ProducerReplay {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerReplay.class);
  private static final int WARNINGS_MAX = 10;

  private final Folder folder;
  private final LogId log;
  private final ProducerStates states;
  private final long startOffset;
  private long nextOffset;
  private int warnings;

  /// False once the disk was full: pages stay in memory until the next checkpoint then.
  private boolean hasSpace = true;

  /// @param offset at which the states are
  public ProducerReplay(
      Folder folder, LogId log, ProducerStates states, long startOffset, long offset) {
    this.folder = folder;
    this.log = log;
    this.states = states;
    this.startOffset = startOffset;
    this.nextOffset = offset;
  }

  /// Applies the scan's current batch.
  public void apply(BatchHeader batch, SegmentScan scan) throws IOException {
    reach(batch.baseOffset());
    nextOffset = batch.nextOffset();
    if (!batch.isControl()) {
      states.apply(batch, 0);
      return;
    }
    try {
      states.applyControl(RecordBatch.of(batch, scan::recordBytes), 0);
    } catch (MalformedBatchException unreadable) {
      LOG.error(
          "log {}: cannot read the transaction marker at offset {}",
          log,
          batch.baseOffset(),
          unreadable);
      lostFrom(batch.baseOffset());
    }
    storePages();
  }

  /// Advances to an offset, and records any skipped batches as missing.
  public void reach(long offset) throws IOException {
    if (offset > nextOffset) {
      lostFrom(nextOffset);
      if (nextOffset < startOffset) {
        restoreDeleted(offset);
      }
      states.missed(nextOffset, offset);
      nextOffset = offset;
      storePages();
    }
  }

  /// Restores the producers of missing batches before the start offset from `deleted-producers`.
  /// Those batches are deleted, so no repair or fetch will bring them back.
  private void restoreDeleted(long gapEnd) throws IOException {
    ProducerStates deleted = ProducerFiles.read(folder, log, Math.min(gapEnd, startOffset));
    if (deleted != null) {
      states.restoreDeleted(deleted.before(startOffset));
      if (gapEnd > startOffset) {
        lostFrom(startOffset);
      }
    }
  }

  private void lostFrom(long offset) {
    if (!states.open().isEmpty() && ++warnings <= WARNINGS_MAX) {
      LOG.warn(
          "log {}: transaction markers may be lost at offset {}; rejecting read_committed"
              + " fetches between offset {} and that offset",
          log,
          offset,
          states.open().iterator().next().transactionOffset());
    }
    states.lostFrom(offset);
  }

  private void storePages() throws IOException {
    AbortedIndex aborted = states.ended().aborted();
    if (hasSpace && aborted.unstoredPages() > 0) {
      hasSpace = aborted.store(folder, log);
      if (hasSpace) {
        states.ended().stored(aborted);
      }
    }
  }
}
