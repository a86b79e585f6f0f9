package barnabas.log.file;

import barnabas.record.RecordBatch;
import barnabas.world.Folder;
import barnabas.world.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/// The timestamps that determine a segment's age, in epoch milliseconds.
///
/// @param firstMs the first record's timestamp or, without one, the file's creation time
/// @param maxTimestamp the largest timestamp; negative if no record has one
/// @param changedMs the file's modification time; -1 if the records have timestamps
/// @param guessed whether the records were unreadable, so that only file times are known
public record SegmentTimes(long firstMs, long maxTimestamp, long changedMs, boolean guessed) {

  /// The times of a segment without records.
  public static final SegmentTimes NONE = new SegmentTimes(-1, -1, -1, false);

  /// Asks the file system.
  public interface FileTimes {
    Folder.Times get() throws IOException;
  }

  /// The times of a segment's file. Runs in a disk task.
  ///
  /// @param maxTimestamp the largest timestamp of its records, below 0 if they have none
  public static SegmentTimes read(ReadableFile file, FileTimes fileTimes, long maxTimestamp)
      throws IOException {
    long firstMs = firstTimestamp(file);
    if (firstMs >= 0 && maxTimestamp >= 0) {
      return new SegmentTimes(firstMs, maxTimestamp, -1, false);
    }
    Folder.Times times = fileTimes.get();
    return new SegmentTimes(
        firstMs >= 0 ? firstMs : times.madeMs(), maxTimestamp, times.changedMs(), false);
  }

  /// Negative if there is no timestamp or the header is unreadable; later batches may still be
  /// readable.
  private static long firstTimestamp(ReadableFile file) {
    ByteBuffer header = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
    try {
      file.read(0, header);
    } catch (IOException unreadable) {
      return -1;
    }
    return RecordBatch.firstTimestamp(header.flip());
  }

  /// The times of a file whose records can't be read. Runs in a disk task.
  public static SegmentTimes ofUnreadable(Folder folder, String path) throws IOException {
    Folder.Times times = folder.times(path);
    return new SegmentTimes(times.madeMs(), -1, times.changedMs(), true);
  }
}
