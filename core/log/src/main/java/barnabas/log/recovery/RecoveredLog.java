package barnabas.log.recovery;

import barnabas.log.file.Backlog;
import barnabas.log.file.Checkpoint;
import barnabas.log.file.Damage;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.JournalFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.SegmentExtent;
import barnabas.log.producer.ProducerStates;
import barnabas.world.Invariant;
import java.util.List;
import java.util.stream.Stream;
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

  /// Its first backlog with bytes in the journal's files before a number, or with only its index
  /// left; null if there is none.
  public @Nullable Backlog backlogBefore(long journalFile) {
    return backlogs.stream()
        .filter(each -> each.firstFile() < journalFile || each.firstFile() == JournalFiles.NONE)
        .findFirst()
        .orElse(null);
  }

  public SegmentExtent segmentOf(Backlog backlog) {
    return segments.stream()
        .filter(each -> each.baseOffset() == backlog.segmentBase())
        .findFirst()
        .orElseThrow();
  }

  /// The same after some sorting.
  ///
  /// @param rest null if the segment is sorted
  public RecoveredLog withBacklog(Backlog before, @Nullable Backlog rest) {
    return withBacklogs(
        backlogs.stream()
            .flatMap(
                each -> Stream.ofNullable(each.equals(before) ? each.continuedBy(rest) : each)));
  }

  RecoveredLog withDoubtedBacklogs() {
    return withBacklogs(backlogs.stream().map(Backlog::doubted));
  }

  private RecoveredLog withBacklogs(Stream<Backlog> others) {
    return new RecoveredLog(
        log,
        facts,
        segments,
        others.toList(),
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
