package barnabas.log;

import barnabas.log.file.BlockFile;
import barnabas.log.file.BlockTable;
import barnabas.log.file.BytesFile;
import barnabas.log.file.FileWindow;
import barnabas.log.file.LogId;
import barnabas.log.file.SegmentExtent;
import barnabas.log.file.SegmentFile;
import barnabas.record.BatchHeader;
import barnabas.record.MalformedBatchException;
import barnabas.record.RecordReader;
import barnabas.record.UnusableCodecException;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds a record by timestamp: selects candidate blocks from the block index, then scans their
/// batches and the records of the matching batch. Runs as a disk task on immutable inputs.
final class TimestampSearch {

  /// No record.
  static final Hit NOTHING = new Hit(-1, -1, Long.MAX_VALUE);

  private final LogId log;
  private final List<SegmentExtent> segments;
  private final Kind kind;
  private final long timestampMs;
  private final long startOffset;
  private final long limitOffset;
  private Hit best = NOTHING;
  private long damagedOffset = Long.MAX_VALUE;

  private TimestampSearch(
      LogId log,
      List<SegmentExtent> segments,
      Kind kind,
      long timestampMs,
      long startOffset,
      long limitOffset) {
    this.log = log;
    this.segments = segments;
    this.kind = kind;
    this.timestampMs = timestampMs;
    this.startOffset = startOffset;
    this.limitOffset = limitOffset;
  }

  /// The kind of search.
  enum Kind {
    /// The first record at or after a time.
    FIRST_FROM,
    /// The first record with the largest timestamp.
    LARGEST
  }

  /// A record that was found.
  ///
  /// @param damagedOffset the first offset that was skipped as corrupt, or the largest value
  record Hit(long timestampMs, long offset, long damagedOffset) {}

  /// A search in the segments that can hold the record.
  static TimestampSearch of(
      LogId log,
      List<Segment> segments,
      Kind kind,
      long timestampMs,
      long startOffset,
      long limitOffset) {
    List<SegmentExtent> candidates = new ArrayList<>();
    for (Segment segment : segments) {
      boolean tooOld = kind == Kind.FIRST_FROM && !segment.mayReach(timestampMs);
      if (!tooOld && segment.baseOffset() < limitOffset && segment.nextOffset() > startOffset) {
        candidates.add(segment.extent());
      }
    }
    return new TimestampSearch(log, candidates, kind, timestampMs, startOffset, limitOffset);
  }

  /// The record, or [#NOTHING].
  Hit run(Folder folder) throws IOException {
    for (SegmentExtent segment : segments) {
      if (search(folder, segment)) {
        break;
      }
    }
    return new Hit(best.timestampMs, best.offset, damagedOffset);
  }

  /// Searches the batches of a small log.
  static Hit inMemory(LogId log, ByteBuffer batches, Kind kind, long timestampMs, long limitOffset)
      throws IOException {
    var search = new TimestampSearch(log, List.of(), kind, timestampMs, 0, limitOffset);
    int size = batches.remaining();
    search.search(new FileWindow(new BytesFile(log.folderName(), batches), size), 0, size, 0);
    return search.best;
  }

  /// @return whether the search is over
  private boolean search(Folder folder, SegmentExtent segment) throws IOException {
    long base = segment.baseOffset();
    BlockTable table = BlockFile.read(folder, log, base, segment.size());
    try (SegmentFile file = SegmentFile.open(folder, log, base)) {
      FileWindow window = new FileWindow(file, segment.size());
      for (int block = 0; block < table.count(); block++) {
        long offset = base + table.offsetDelta(block);
        boolean promising = mayHold(table.maxTimestamp(block));
        if (promising && search(window, table.position(block), table.end(block), offset)) {
          return true;
        }
      }
      return search(window, table.endPosition(), segment.size(), base + table.endDelta());
    }
  }

  /// Searches a byte range whose first batch has the base offset `offset`. Skips corrupt data, and
  /// does not read at or after the limit, which may not be written yet.
  private boolean search(FileWindow window, int from, int to, long offset) throws IOException {
    int position = from;
    long expected = offset;
    while (position < to && expected < limitOffset) {
      @Nullable BatchHeader batch = window.batchAt(position);
      if (batch == null || batch.baseOffset() != expected) {
        damagedOffset = expected < startOffset ? damagedOffset : Math.min(damagedOffset, expected);
        int next = window.next(position, expected + 1, limitOffset - 1);
        batch = next < 0 || next >= to ? null : window.batchAt(next);
        if (batch == null) {
          return false;
        }
        position = next;
      }
      expected = batch.nextOffset();
      position += batch.sizeInBytes();
      if (mayHold(batch.maxTimestamp()) && expected > startOffset && search(batch, window)) {
        return true;
      }
    }
    return false;
  }

  private boolean mayHold(long maxTimestamp) {
    return kind == Kind.FIRST_FROM
        ? maxTimestamp >= timestampMs
        : maxTimestamp > best.timestampMs();
  }

  private boolean search(BatchHeader batch, FileWindow window) throws IOException {
    try (RecordReader record = RecordReader.of(batch, window.recordBytes())) {
      while (record.next()) {
        boolean counts = record.offset() >= startOffset && record.offset() < limitOffset;
        if (counts && mayHold(record.timestampMs())) {
          best = new Hit(record.timestampMs(), record.offset(), damagedOffset);
          if (kind == Kind.FIRST_FROM) {
            return true;
          }
        }
      }
      return false;
    } catch (MalformedBatchException | UnusableCodecException unreadable) {
      throw new IOException("log " + log + ", offset " + batch.baseOffset(), unreadable);
    }
  }
}
