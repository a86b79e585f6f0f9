package barnabas.log.recovery;

import barnabas.log.file.BlockFile;
import barnabas.log.file.BlockTable;
import barnabas.log.file.ChecksummedFile;
import barnabas.log.file.EpochFile;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.FileWindow;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.LogTasks;
import barnabas.log.file.RecoveryPoint;
import barnabas.log.file.SegmentExtent;
import barnabas.log.file.SegmentFile;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.log.producer.ProducerStates;
import barnabas.record.BatchHeader;
import barnabas.world.Folder;
import barnabas.world.Invariant;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Truncates a log to an offset, as a follower does when it has diverged from its leader. If the
/// disk is full, the same instance is run again.
public final class LogTruncation implements LogRebuild {
  private final LogCut whole;
  private final List<SegmentExtent> segments;
  private final long blankOffset;
  private final LogId log;
  private final long offset;

  /// Kept from the first run, which may have changed the files.
  private @Nullable RecoveryPoint place;

  /// @param whole the cut as it would be if a segment started at its offset, which is not before
  ///   the log's start
  /// @param blankOffset an offset at which the producer state was empty
  public LogTruncation(LogCut whole, List<SegmentExtent> segments, long blankOffset) {
    this.whole = whole;
    this.segments = segments;
    this.blankOffset = blankOffset;
    this.log = whole.log();
    this.offset = whole.point().offset();
    Invariant.ordered(
        whole.facts().startOffset(), offset, "a truncation must not precede the log's start", log);
  }

  @Override
  public RecoveredLog run(Folder folder) throws IOException {
    LogMetadata after = cutFiles(folder);
    LogTasks.keepCompacted(folder, log, after);
    return LogRecovery.of(folder, log, after, epochs());
  }

  /// The log's leader epochs.
  List<EpochHistory.Entry> epochs() {
    return whole.epochs();
  }

  /// Truncates the files, and returns the new metadata.
  LogMetadata cutFiles(Folder folder) throws IOException {
    if (place == null) {
      place = place(folder);
    }
    long start = whole.facts().startOffset();
    RecoveryPoint cut = place.offset() < start ? RecoveryPoint.start(start) : place;
    if (blankOffset > 0 && blankOffset <= cut.offset()) {
      noteBlank(folder);
    }
    return whole.at(cut).cutFiles(folder);
  }

  /// Without a snapshot, the whole log would be read to find its producers.
  private void noteBlank(Folder folder) throws IOException {
    if (!folder.exists(LogFiles.producers(log, blankOffset))) {
      LogTasks.storeState(
          folder,
          log,
          new EpochFile.Content(whole.facts().generation(), blankOffset, List.of()),
          ProducerSnapshot.encode(ChecksummedFile.VERSION, blankOffset, new ProducerStates()));
    }
  }

  /// The position of the first batch to remove.
  private RecoveryPoint place(Folder folder) throws IOException {
    SegmentExtent holding = segments.getFirst();
    for (SegmentExtent segment : segments) {
      if (segment.baseOffset() <= offset) {
        holding = segment;
      }
    }
    long base = holding.baseOffset();
    if (offset <= base) {
      return RecoveryPoint.start(offset);
    }
    try (SegmentFile file = SegmentFile.open(folder, log, base)) {
      // Appends that failed on a full disk count towards the segment's size, but are not in its
      // file.
      int size = Math.min(holding.size(), file.size());
      BlockTable known = BlockFile.read(folder, log, base, size);
      int block = known.holding((int) Math.min(offset - base, Integer.MAX_VALUE));
      return walk(
          new FileWindow(file, size),
          size,
          new RecoveryPoint(base, known.position(block), base + known.offsetDelta(block)));
    }
  }

  /// Corrupt offsets before the cut are kept: they may be committed, and must not be assigned
  /// again.
  private RecoveryPoint walk(FileWindow window, int size, RecoveryPoint from) throws IOException {
    long base = from.segmentBase();
    int position = from.position();
    long end = from.offset();
    while (end < offset) {
      BatchHeader batch = window.batchAt(position);
      if (batch != null && batch.baseOffset() == end) {
        if (batch.nextOffset() > offset) {
          break;
        }
        position += batch.sizeInBytes();
        end = batch.nextOffset();
      } else {
        int next = window.next(position, end + 1, base + Integer.MAX_VALUE);
        BatchHeader behind = next < 0 ? null : window.batchAt(next);
        if (behind == null) {
          return position == size
              ? RecoveryPoint.start(offset)
              : new RecoveryPoint(base, size, offset);
        }
        position = next;
        end = Math.min(offset, behind.baseOffset());
      }
    }
    return new RecoveryPoint(base, position, end);
  }
}
