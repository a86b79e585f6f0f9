package barnabas.log.recovery;

import barnabas.log.file.Checkpoint;
import barnabas.log.file.Damage;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.RecoveryPoint;
import java.util.List;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/// The plan for one log: the result of [RecoveryDecision], which [LogRecovery] applies.
///
/// @param facts the metadata with which the log continues, including its start offset
/// @param factsGuessed whether the file `facts` was unusable, so that the metadata is taken from an
///   entry or from the segments' names. That is logged as an error
/// @param entry the entry that the recovery point comes from; null if the point is the cut
/// @param point the segments are trusted up to here, and scanned from here on
/// @param acknowledgedEnd producers may have got an answer for each offset before it. The log never
///   ends earlier: records that are missing there are reported as damage
/// @param endUnknown whether the source of the acknowledged end is lost. Invalid bytes then count
///   as damage whenever a valid batch follows them. Otherwise the log ends at the first invalid
///   bytes after the acknowledged end, which a crash has left
/// @param purgedOffset the file `purged` has had at least this offset
/// @param segments the base offsets of the segments that the repairs leave
/// @param repairs the repairs, in the order in which they are made
record RecoveryPlan(
    LogMetadata facts,
    boolean factsGuessed,
    Checkpoint.@Nullable Entry entry,
    RecoveryPoint point,
    long acknowledgedEnd,
    boolean endUnknown,
    Producers producers,
    long purgedOffset,
    NavigableSet<Long> segments,
    List<Repair> repairs) {

  /// Where the producers' state at the recovery point comes from.
  enum Producers {
    /// The entry says that the log had no producers there.
    NONE,
    /// The snapshot that the entry names. If that snapshot is damaged, recovery falls back to
    /// [#REPLAY].
    SNAPSHOT,
    /// The newest readable snapshot and the batches after it, or else `deleted-producers` and all
    /// batches.
    REPLAY
  }

  /// One change of the log's folder. Each can be repeated.
  ///
  /// @param file a name in the log's folder
  record Repair(Action action, String file) {}

  enum Action {
    /// Writes `facts` again as it is, since a crash may have followed a failed sync. This is always
    /// the first repair. Each log that is newer than the checkpoint needs this repair, so
    /// [DirectoryRecovery] makes it for many logs at once, with shared syncs.
    CONFIRM_FACTS,
    /// Deletes a file whose writing was interrupted.
    DELETE_UNFINISHED,
    /// Deletes a `.blocks` or `.extents` file whose segment is gone.
    DELETE_BLOCKS,
    /// Cuts the bytes from a segment's file that the journal still has, since they may not be
    /// synced.
    DISTRUST_SORTED,
    /// Notes in `deleted-producers` that the producers before the start offset are unknown, unless
    /// that file is current.
    MARK_PRODUCERS_UNKNOWN,
    /// Writes and syncs both copies of `facts`, which were damaged or outdated.
    STORE_FACTS,
    /// Repeats the last truncation of a segment, whose sync may have failed.
    SYNC_CUT,
    /// Deletes a segment with its `.blocks` file.
    DELETE_SEGMENT,
    /// Deletes [LogRestart#MARKER], after the deletions before it are durable.
    DELETE_MARKER,
    /// Deletes a snapshot of producers that is after the recovery point.
    DELETE_SNAPSHOT
  }

  boolean confirmsFacts() {
    return !repairs.isEmpty() && repairs.getFirst().action == Action.CONFIRM_FACTS;
  }

  /// The offsets from the start offset to the first remaining segment, or to the acknowledged end
  /// if no segment remains. Null if there is no such gap.
  @Nullable Damage missingStart() {
    long first = segments.isEmpty() ? acknowledgedEnd : segments.first();
    return first > facts.startOffset()
        ? new Damage(facts.startOffset(), first, "their segment is missing")
        : null;
  }
}
