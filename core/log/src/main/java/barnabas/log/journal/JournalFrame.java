package barnabas.log.journal;

import barnabas.log.file.LogId;
import barnabas.world.Folder;

/// The header of one journaled batch.
///
/// @param group the number of the group that it was written with
/// @param baseOffset of the first record
/// @param segmentBaseOffset names the segment
/// @param position where in the segment's file the batch belongs, in bytes
/// @param length of the batch, in bytes
/// @param compressedLength of the batch in the journal; 0 if it is not compressed
/// @param durableEnd the log's synced offset when the batch was handed over. Missing offsets below
///   it are damage
public record JournalFrame(
    long group,
    LogId log,
    long baseOffset,
    long segmentBaseOffset,
    long position,
    int length,
    int compressedLength,
    long durableEnd) {
  /// Whether the frame may be a [SectorRemainder]. Its bytes then begin inside a record, and must
  /// not be read as batches. Nothing else in the header tells the two kinds apart.
  public boolean mayBeRemainder() {
    return position > 0 && position % Folder.SECTOR_BYTES == 0 && length < Folder.SECTOR_BYTES;
  }

  boolean isCompressed() {
    return compressedLength != 0;
  }

  /// The bytes after the frame's header, without padding.
  int storedLength() {
    return isCompressed() ? compressedLength : length;
  }

  /// Whether the frame only fills a gap in its group.
  boolean isPadding() {
    return log.topicId().high() == 0 && log.topicId().low() == 0;
  }
}
