package barnabas.log.file;

import barnabas.record.RecordBatch;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;

/// What tells the age of a segment's records, in milliseconds since 1970.
///
/// @param firstMs the timestamp of the first record; when the file was made, if it has none
/// @param maxTimestamp the largest timestamp, below 0 if no record has one
/// @param changedMs when the file was last written to; -1 where timestamps tell more
/// @param guessed whether the records could not be read, so that only their file tells
public record SegmentTimes(long firstMs, long maxTimestamp, long changedMs, boolean guessed) {

  /// Of a segment without records.
  public static final SegmentTimes NONE = new SegmentTimes(-1, -1, -1, false);

  /// The times of a segment's file. A disk task's work.
  ///
  /// @param maxTimestamp the largest timestamp of its records, below 0 if they have none
  public static SegmentTimes read(Folder folder, String path, DiskFile file, long maxTimestamp)
      throws IOException {
    long firstMs = firstTimestamp(file);
    if (firstMs >= 0 && maxTimestamp >= 0) {
      return new SegmentTimes(firstMs, maxTimestamp, -1, false);
    }
    Folder.Times times = folder.times(path);
    return new SegmentTimes(
        firstMs >= 0 ? firstMs : times.madeMs(), maxTimestamp, times.changedMs(), false);
  }

  /// Below 0 where there is none or it can't be read: what lies behind it may be read all the same.
  private static long firstTimestamp(DiskFile file) {
    ByteBuffer header = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
    try {
      file.read(0, header);
    } catch (IOException unreadable) {
      return -1;
    }
    return RecordBatch.firstTimestamp(header.flip());
  }

  /// The times of a file whose records can't be read. A disk task's work.
  public static SegmentTimes ofUnreadable(Folder folder, String path) throws IOException {
    Folder.Times times = folder.times(path);
    return new SegmentTimes(times.madeMs(), -1, times.changedMs(), true);
  }
}
