package barnabas.log.compaction;

import barnabas.log.file.SegmentExtent;
import barnabas.record.BatchHeader;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Summarizes the runs of data batches that a key scan has read, so that the copy can drop a run
/// without reading it again. Passed between the pass's loop and its disk tasks.
final class BatchRuns {

  /// Runs grow with the log, so that there are no more than this.
  private static final int RUNS_MAX = 8_192;

  private final long runBytes;

  /// By base offset.
  private final TreeMap<Long, Run> runs = new TreeMap<>();

  /// The run that is still too short to be kept.
  private @Nullable Run open;

  /// @param runBytesMin shorter runs are not worth a gap in sequential reads
  /// @param scannedBytes the size of the segments to scan
  BatchRuns(int runBytesMin, long scannedBytes) {
    this.runBytes = Math.max(runBytesMin, scannedBytes / RUNS_MAX + 1);
  }

  /// Adjacent batches of one segment and one leader epoch, without transaction markers.
  ///
  /// @param position where the first batch begins in the segment
  record Run(
      SegmentExtent segment,
      int position,
      int bytes,
      long baseOffset,
      long nextOffset,
      int leaderEpoch,
      long maxTimestamp,
      long recordCount) {

    static Run of(SegmentExtent segment, int position, BatchHeader batch) {
      return new Run(
          segment,
          position,
          batch.sizeInBytes(),
          batch.baseOffset(),
          batch.nextOffset(),
          batch.partitionLeaderEpoch(),
          batch.maxTimestamp(),
          batch.recordCount());
    }

    private boolean precedes(Run next) {
      return segment.equals(next.segment)
          && nextOffset == next.baseOffset
          && leaderEpoch == next.leaderEpoch;
    }

    private Run plus(Run next) {
      return new Run(
          segment,
          position,
          bytes + next.bytes,
          baseOffset,
          next.nextOffset,
          leaderEpoch,
          Math.max(maxTimestamp, next.maxTimestamp),
          recordCount + next.recordCount);
    }
  }

  /// Adds the batch that `cursor` gave last, all of whose keys were examined.
  void add(BatchCursor cursor, BatchHeader batch) {
    if (!KeyScan.hasKeys(batch)) {
      return;
    }
    Run next = Run.of(cursor.extent(), cursor.position() - batch.sizeInBytes(), batch);
    Run run = open != null && open.precedes(next) ? open.plus(next) : next;
    if (run.bytes >= runBytes) {
      runs.put(run.baseOffset, run);
      open = null;
    } else {
      open = run;
    }
  }

  /// Forgets the run that has this offset, so that the copy reads it.
  void retain(long offset) {
    Map.Entry<Long, Run> before = runs.floorEntry(offset);
    if (before != null && offset < before.getValue().nextOffset) {
      runs.remove(before.getKey());
    }
  }

  /// The run that begins at the cursor's next batch; null if there is none.
  @Nullable Run at(BatchCursor cursor) {
    Run run = runs.get(cursor.offset());
    return run != null && run.segment.equals(cursor.extent()) && run.position == cursor.position()
        ? run
        : null;
  }
}
