package barnabas.log.recovery;

import barnabas.log.file.Backlog;
import barnabas.log.file.Checkpoint;
import barnabas.log.file.Damage;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogId;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.SegmentExtent;
import barnabas.log.file.SegmentFile;
import barnabas.log.producer.ProducerStates;
import barnabas.world.Folder;
import barnabas.world.Invariant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of a log as recovered from its files, at startup or after a truncation. Passed from
/// the disk task to the owning loop.
///
/// @param segments oldest first, at least one; appends go to the last one
/// @param backlogs the parts of those that are not sorted
/// @param endOffset the offset that the next record gets
/// @param checkpoint its entry for the next checkpoint
/// @param damages committed records that are not readable
/// @param purgedOffset tombstones and markers before it may have been removed
public record RecoveredLog(
    LogId log,
    LogMetadata facts,
    List<SegmentExtent> segments,
    List<Backlog> backlogs,
    long endOffset,
    Checkpoint.Entry checkpoint,
    EpochHistory epochs,
    ProducerStates producers,
    List<Damage> damages,
    long purgedOffset) {

  public RecoveredLog {
    Invariant.check(!segments.isEmpty(), "a recovered log must have an active segment", log);
    Invariant.equal(
        segments.getLast().nextOffset(), endOffset, "a log must end with its active segment", log);
    Invariant.ordered(facts.startOffset(), endOffset, "start offset must be <= end offset", log);
    Invariant.equal(
        checkpoint.startOffset(),
        facts.startOffset(),
        "a checkpoint must have its log's start offset",
        log);
  }

  /// Its first backlog with bytes in the journal's files before a number; null if there is none.
  public @Nullable Backlog backlogBefore(long journalFile) {
    return backlogs.stream()
        .filter(each -> each.firstFile() < journalFile)
        .findFirst()
        .orElse(null);
  }

  /// Sorts those bytes of a backlog or, if its file has all bytes, deletes the index. After a
  /// failure this object still describes the files. Runs in a disk task.
  public RecoveredLog sort(
      Folder folder, Backlog backlog, long journalFile, boolean skipsUnreadable)
      throws IOException {
    List<Backlog> left = new ArrayList<>(backlogs);
    try (SegmentFile file = SegmentFile.open(folder, log, backlog.segmentBase())) {
      if (backlog.position() < file.size()) {
        if (skipsUnreadable) {
          file.skipUnreadableFrames();
        }
        file.sort(journalFile);
        left.set(
            left.indexOf(backlog),
            file.backlog() instanceof Backlog rest
                ? rest
                : new Backlog(backlog.segmentBase(), file.fileBytes(), backlog.firstFile()));
      } else {
        file.deleteExtents();
        left.remove(backlog);
      }
    }
    return new RecoveredLog(
        log,
        facts,
        segments,
        List.copyOf(left),
        endOffset,
        checkpoint,
        epochs,
        producers,
        damages,
        purgedOffset);
  }

  /// Whether records that were synced are missing at its end.
  public boolean isShortened() {
    return !damages.isEmpty() && damages.getLast().toOffset() == endOffset;
  }
}
