package barnabas.log.recovery;

import static java.util.Objects.requireNonNull;

import barnabas.log.file.Checkpoint;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.LogSummary;
import barnabas.log.file.RecoveryPoint;
import barnabas.log.file.SummaryFile;
import org.jspecify.annotations.Nullable;

/// The three places that store a log's position, and the rules that say which place to trust.
///
/// They are written at different times, and each may be missing, damaged, or an older copy that
/// someone has put back. The *generation* orders them: each truncation raises it, and a new
/// generation is durable in `facts` before any entry has that generation. So there are two rules:
///
/// 1. Only sources of the highest generation count. An entry from before a truncation names
///    positions at which other batches may be now. If `facts` has generation 3 and the checkpoint
///    has 4, then `facts` is an older copy.
/// 2. An entry's recovery point counts only if its segment is not before the cut in `facts`.
///    Compaction moves the cut forward before it rewrites the earlier segments, and a replay of the
///    journal from an earlier point would write old batches into those new files.
///
/// @param facts the log's own file; null if it is missing, or both of its copies are damaged
/// @param checkpoint the log's entry in the directory's checkpoint; null if there is none
/// @param slot the entry with which the log was last unloaded, from `summaries`; null if there is
///   none
record LogSources(
    LogMetadata.@Nullable Stored facts,
    Checkpoint.@Nullable Entry checkpoint,
    Checkpoint.@Nullable Entry slot) {

  /// Ignores the slot of a loaded log if that slot may be from an earlier log with the same name,
  /// as in an older copy of `summaries`. A log that is created again starts at generation 0, so the
  /// old slot could have the highest generation and pass for the newest source. The journal floor
  /// tells the two apart, since floors only rise within a directory: a slot that really is newer
  /// than `facts` also has the higher floor.
  static LogSources of(
      LogMetadata.@Nullable Stored facts,
      Checkpoint.@Nullable Entry checkpoint,
      SummaryFile.@Nullable Slot slot) {
    boolean ignored =
        slot == null
            || (slot.loaded() && facts != null && mayBeOfEarlierLog(slot.summary(), facts.facts()));
    return new LogSources(
        facts, checkpoint, ignored ? null : requireNonNull(slot).summary().entry());
  }

  private static boolean mayBeOfEarlierLog(LogSummary slot, LogMetadata facts) {
    return slot.journalFloor() < facts.journalFloor()
        || (slot.journalFloor() == facts.journalFloor()
            && slot.entry().generation() > facts.generation());
  }

  /// The content of `facts`; null if it is unreadable, or an older copy.
  @Nullable LogMetadata currentFacts() {
    return facts == null || areFactsOlder() ? null : facts.facts();
  }

  /// The newest entry of the highest generation. Its start offset and its durable end are valid,
  /// even if its recovery point no longer counts.
  Checkpoint.@Nullable Entry newestEntry() {
    return newer(
        hasHighestGeneration(checkpoint) ? checkpoint : null,
        hasHighestGeneration(slot) ? slot : null);
  }

  /// The newest entry whose recovery point counts.
  Checkpoint.@Nullable Entry currentEntry() {
    return newer(counts(checkpoint) ? checkpoint : null, counts(slot) ? slot : null);
  }

  /// Whether the recovery point of an entry counts, by both rules.
  boolean counts(Checkpoint.@Nullable Entry entry) {
    return entry != null && hasHighestGeneration(entry) && !isBeforeCut(entry);
  }

  /// The recovery point. Everything before this point is synced and indexed, so it needs no replay
  /// and no scan. Null if no source is left.
  @Nullable RecoveryPoint point() {
    if (currentEntry() instanceof Checkpoint.Entry entry) {
      return entry.point();
    }
    return currentFacts() instanceof LogMetadata current ? current.cut() : null;
  }

  /// The first journal group that applies to this log. Earlier groups were written before the log's
  /// last truncation, or for an earlier log with the same name.
  long journalFloor() {
    return currentFacts() instanceof LogMetadata current ? current.journalFloor() : 0;
  }

  /// The highest purged offset in an entry. It never falls, not even with a truncation, so entries
  /// of all generations count.
  long purgedOffset() {
    return Math.max(
        checkpoint == null ? 0 : checkpoint.purgedOffset(), slot == null ? 0 : slot.purgedOffset());
  }

  private boolean areFactsOlder() {
    return facts != null && facts.facts().generation() < highestGeneration();
  }

  private boolean isBeforeCut(Checkpoint.Entry entry) {
    return currentFacts() instanceof LogMetadata current && !current.admits(entry);
  }

  private boolean hasHighestGeneration(Checkpoint.@Nullable Entry entry) {
    return entry != null && entry.generation() == highestGeneration();
  }

  private int highestGeneration() {
    int highest = facts == null ? Integer.MIN_VALUE : facts.facts().generation();
    return raise(raise(highest, checkpoint), slot);
  }

  private static int raise(int generation, Checkpoint.@Nullable Entry entry) {
    return entry == null ? generation : Math.max(generation, entry.generation());
  }

  private static Checkpoint.@Nullable Entry newer(
      Checkpoint.@Nullable Entry checkpoint, Checkpoint.@Nullable Entry slot) {
    return isSlotNewer(checkpoint, slot) ? slot : checkpoint;
  }

  private static boolean isSlotNewer(
      Checkpoint.@Nullable Entry checkpoint, Checkpoint.@Nullable Entry slot) {
    return slot != null && (checkpoint == null || isAhead(slot, checkpoint));
  }

  /// Whether `entry` was written after `other`. Within a generation, the four compared values only
  /// rise, so any higher value identifies the later entry.
  private static boolean isAhead(Checkpoint.Entry entry, Checkpoint.Entry other) {
    return entry.startOffset() > other.startOffset()
        || entry.durableEnd() > other.durableEnd()
        || entry.point().offset() > other.point().offset()
        || entry.point().segmentBase() > other.point().segmentBase();
  }
}
