package barnabas.log.file;

import barnabas.record.BatchHeader;
import barnabas.world.Folder;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The expected leader epochs for a segment scan, used to detect corrupt epoch fields, which batch
/// CRCs do not cover. For use inside a disk task.
///
/// @param history the log's leader epochs, as far as they are known
/// @param knownUpTo the history gives the epoch of every batch before this offset
public record SegmentEpochs(Folder folder, LogId log, EpochHistory history, long knownUpTo) {

  /// The epoch that wrote the batch at an offset; none if that isn't known.
  int known(long offset) {
    return offset < knownUpTo ? history.epochAt(offset) : EpochHistory.NONE;
  }

  /// The epoch of the record before an offset.
  int before(long offset) {
    return history.epochAt(offset - 1);
  }

  /// The epoch of the first batch of the segment that begins at an offset; none if there is no such
  /// segment, or no whole batch there.
  int ofSegmentAt(long base) throws IOException {
    String path = LogFiles.segment(log, base);
    if (!folder.exists(path)) {
      return EpochHistory.NONE;
    }
    try (SegmentFile file = SegmentFile.open(folder, log, base)) {
      @Nullable BatchHeader first = new FileWindow(file, file.size()).batchAt(0);
      return first != null && first.baseOffset() == base
          ? first.partitionLeaderEpoch()
          : EpochHistory.NONE;
    }
  }
}
