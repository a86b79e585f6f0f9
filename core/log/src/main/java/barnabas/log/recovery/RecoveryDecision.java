package barnabas.log.recovery;

import barnabas.log.file.Checkpoint;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.RecoveryPoint;
import barnabas.log.producer.ProducerFiles;
import barnabas.log.recovery.LogEvidence.State;
import barnabas.log.recovery.RecoveryPlan.Action;
import barnabas.log.recovery.RecoveryPlan.Producers;
import barnabas.log.recovery.RecoveryPlan.Repair;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Decides how one log is recovered. A pure function from [LogEvidence] to a [RecoveryPlan]: it
/// reads and changes no file, so `RecoveryDecisionTest` can try every combination of its inputs.
/// That test also generates the table in docs/format/log.md.
///
/// A start, the load of an unloaded log, the end of a truncation and `barnabas log` all use it.
final class RecoveryDecision {
  private RecoveryDecision() {}

  static RecoveryPlan decide(LogEvidence evidence) {
    LogMetadata facts = facts(evidence);
    Checkpoint.Entry entry = evidence.sources().currentEntry();
    RecoveryPoint point = entry != null ? entry.point() : facts.cut();
    boolean endUnknown = isEndUnknown(evidence);
    NavigableSet<Long> segments = keptSegments(evidence, facts, endUnknown);
    return new RecoveryPlan(
        facts,
        evidence.facts() != State.VALID,
        entry,
        point,
        acknowledgedEnd(evidence, facts, point, segments),
        endUnknown,
        producers(entry, segments),
        evidence.sources().purgedOffset(),
        segments,
        repairs(evidence, facts, point, segments));
  }

  /// The stored metadata, or a guess if `facts` is unusable. Neither exposes a record that is known
  /// to be deleted.
  private static LogMetadata facts(LogEvidence evidence) {
    LogMetadata stored = evidence.sources().currentFacts();
    Checkpoint.Entry newest = evidence.sources().newestEntry();
    NavigableSet<Long> segments = evidence.files().segments();
    if (stored != null) {
      // `facts` may be an older copy from before a deletion of records. Such a copy has the same
      // generation as the entry, but a lower start offset.
      return newest != null && newest.startOffset() > stored.startOffset()
          ? stored.withStartOffset(newest.startOffset()).withDeletedProducers(true)
          : stored;
    }
    long first = segments.isEmpty() ? 0 : segments.first();
    LogMetadata guess =
        newest == null
            ? new LogMetadata(0, first, 0, RecoveryPoint.start(first))
            : new LogMetadata(
                newest.generation(), Math.max(newest.startOffset(), first), 0, newest.point());
    return guess.withDeletedProducers(guess.startOffset() > 0);
  }

  /// Whether the log's acknowledged end is unknown, because the entry that stored it may be lost.
  /// After a crash, the journal's frames also give that end, if the journal has frames of this log.
  private static boolean isEndUnknown(LogEvidence evidence) {
    boolean entryLost =
        evidence.checkpoint() == State.DAMAGED
            || (evidence.checkpoint() == State.MISSING && evidence.slot() == State.DAMAGED);
    return entryLost && (evidence.directory().cleanStop() || evidence.journal().durableEnd() == 0);
  }

  /// The offset after the last record that any source shows as acknowledged.
  private static long acknowledgedEnd(
      LogEvidence evidence, LogMetadata facts, RecoveryPoint point, NavigableSet<Long> segments) {
    long end = Math.max(facts.startOffset(), point.offset());
    end = Math.max(end, evidence.journal().durableEnd());
    if (evidence.sources().newestEntry() instanceof Checkpoint.Entry newest) {
      end = Math.max(end, newest.durableEnd());
    }
    // After a crash, the name of a new segment may be durable although earlier records are not.
    return evidence.directory().cleanStop() && !segments.isEmpty()
        ? Math.max(end, segments.last())
        : end;
  }

  /// All segments except the leftovers of an interrupted deletion. A leftover is a segment that
  /// ends before the start offset, or that dates from before the log was emptied.
  private static NavigableSet<Long> keptSegments(
      LogEvidence evidence, LogMetadata facts, boolean endUnknown) {
    long start = facts.startOffset();
    NavigableSet<Long> all = evidence.files().segments();
    if (evidence.sources().newestEntry() == null && facts.wasEmptied()) {
      boolean keepsLater = hasBegunAgain(evidence, start, endUnknown);
      return keepsLater ? new TreeSet<>(all.tailSet(start, true)) : new TreeSet<>();
    }
    return new TreeSet<>(all.floor(start) instanceof Long first ? all.tailSet(first, true) : all);
  }

  /// Whether an emptied log has got its new first segment, which is created after the old ones are
  /// deleted. If so, the segments after the start offset have new records. If not, those segments
  /// are leftovers with old records.
  ///
  /// That first segment may itself be lost. Records that were acknowledged after the start offset
  /// show that it existed. If the acknowledged end is unknown, the segments stay unless the marker
  /// shows that their deletion has begun. A clean stop does not prove that the deletion has ended,
  /// since a stop does not wait for a deletion that a full disk has refused.
  private static boolean hasBegunAgain(LogEvidence evidence, long start, boolean endUnknown) {
    return evidence.files().segments().contains(start)
        || evidence.journal().durableEnd() > start
        || (endUnknown && !evidence.files().hasRestartMarker());
  }

  /// Chooses the source of the producer state. If the batches between the recovery point and the
  /// first segment are deleted, the state at that point is outdated. For example, it may show a
  /// transaction as open although the marker was among the deleted batches.
  private static Producers producers(
      Checkpoint.@Nullable Entry entry, NavigableSet<Long> segments) {
    if (entry == null || segments.isEmpty() || segments.first() > entry.point().offset()) {
      return Producers.REPLAY;
    }
    return entry.hasProducers() ? Producers.SNAPSHOT : Producers.NONE;
  }

  /// Lists the repairs in their order. A crash may come after any repair, and the next start
  /// decides again. So whatever justifies a deletion becomes durable first: `facts` before the
  /// segments, and the deletion of the segments before the deletion of the marker.
  private static List<Repair> repairs(
      LogEvidence evidence, LogMetadata facts, RecoveryPoint point, NavigableSet<Long> kept) {
    LogListing files = evidence.files();
    List<Repair> repairs = new ArrayList<>();
    boolean factsIntact = areFactsIntact(evidence, facts);
    if (factsIntact && !areFactsDurable(evidence, facts)) {
      repairs.add(new Repair(Action.CONFIRM_FACTS, LogFiles.METADATA));
    }
    for (String name : files.unfinished()) {
      repairs.add(new Repair(Action.DELETE_UNFINISHED, name));
    }
    for (long base : files.blockFiles()) {
      if (!files.segments().contains(base)) {
        repairs.add(new Repair(Action.DELETE_BLOCKS, LogFiles.blocksName(base)));
      }
    }
    for (long base : files.extentFiles()) {
      if (!files.segments().contains(base)) {
        repairs.add(new Repair(Action.DELETE_BLOCKS, LogFiles.extentsName(base)));
      } else if (!evidence.directory().cleanStop()) {
        repairs.add(new Repair(Action.DISTRUST_SORTED, LogFiles.segmentName(base)));
      }
    }
    if (facts.startOffset() > storedStart(evidence)) {
      repairs.add(new Repair(Action.MARK_PRODUCERS_UNKNOWN, ProducerFiles.DELETED));
    }
    if (!factsIntact) {
      repairs.add(new Repair(Action.STORE_FACTS, LogFiles.METADATA));
    }
    if (isCutInDoubt(evidence, facts)) {
      repairs.add(new Repair(Action.SYNC_CUT, LogFiles.segmentName(facts.cut().segmentBase())));
    }
    for (long base : files.segments()) {
      if (!kept.contains(base)) {
        repairs.add(new Repair(Action.DELETE_SEGMENT, LogFiles.segmentName(base)));
      }
    }
    if (files.hasRestartMarker()) {
      repairs.add(new Repair(Action.DELETE_MARKER, LogRestart.MARKER));
    }
    // A snapshot after the recovery point may describe truncated records. It would look valid once
    // the log has grown to that offset again.
    for (long offset : files.snapshots().tailSet(point.offset(), false)) {
      repairs.add(new Repair(Action.DELETE_SNAPSHOT, LogFiles.producersName(offset)));
    }
    return repairs;
  }

  /// The start offset in a usable `facts`, for which `deleted-producers` was written; else 0.
  private static long storedStart(LogEvidence evidence) {
    return evidence.sources().currentFacts() instanceof LogMetadata stored
        ? stored.startOffset()
        : 0;
  }

  /// Whether both copies in the file `facts` are valid, and have the start offset that the log will
  /// use.
  private static boolean areFactsIntact(LogEvidence evidence, LogMetadata facts) {
    return evidence.facts() == State.VALID
        && evidence.sources().facts() instanceof LogMetadata.Stored stored
        && stored.whole()
        && stored.facts().startOffset() == facts.startOffset();
  }

  /// After a failed sync, a read may return content that is not on the disk. So after a crash,
  /// `facts` counts as durable only if an entry has the same values, since entries are written
  /// later.
  private static boolean areFactsDurable(LogEvidence evidence, LogMetadata facts) {
    return evidence.directory().cleanStop()
        || (evidence.sources().newestEntry() instanceof Checkpoint.Entry newest
            && newest.agreesWith(facts));
  }

  /// Whether the last truncation may not be durable: the broker crashed after the truncation, and
  /// before any entry was written.
  private static boolean isCutInDoubt(LogEvidence evidence, LogMetadata facts) {
    return !evidence.directory().cleanStop()
        && facts.generation() > 0
        && evidence.sources().newestEntry() == null
        && evidence.files().segments().contains(facts.cut().segmentBase());
  }
}
