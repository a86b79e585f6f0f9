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
        segments,
        repairs(evidence, facts, point, segments));
  }

  /// The stored metadata, or a guess that serves no record which is known to be deleted.
  private static LogMetadata facts(LogEvidence evidence) {
    LogMetadata stored = evidence.sources().currentFacts();
    Checkpoint.Entry newest = evidence.sources().newestEntry();
    NavigableSet<Long> segments = evidence.files().segments();
    if (stored != null) {
      // A copy from before a deletion of records has the same generation, and an earlier start.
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

  /// Whether the entry that would say how far the log was acknowledged may be lost. After a crash,
  /// the journal says that too, for each log that it has frames of.
  private static boolean isEndUnknown(LogEvidence evidence) {
    boolean entryLost =
        evidence.checkpoint() == State.DAMAGED
            || (evidence.checkpoint() == State.MISSING && evidence.slot() == State.DAMAGED);
    return entryLost && (evidence.directory().cleanStop() || evidence.journal().durableEnd() == 0);
  }

  /// The highest offset that any source shows as acknowledged.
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

  /// All segments except those that an interrupted deletion has left: the ones that end before the
  /// start offset, and those of the log before it was emptied.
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
  /// deleted. Segments after the start offset then have new records; before, they have old ones.
  ///
  /// That first segment may itself be lost. Records that were acknowledged after the start offset
  /// show that it existed. If the acknowledged end is unknown, the segments stay unless the marker
  /// shows that their deletion has begun. A clean stop shows nothing: it does not wait for a
  /// deletion that a full disk has refused.
  private static boolean hasBegunAgain(LogEvidence evidence, long start, boolean endUnknown) {
    return evidence.files().segments().contains(start)
        || evidence.journal().durableEnd() > start
        || (endUnknown && !evidence.files().hasRestartMarker());
  }

  /// If the batches from the recovery point to the first segment are deleted, then the state at
  /// that point is outdated: a transaction may be open in it whose marker was among those batches.
  private static Producers producers(
      Checkpoint.@Nullable Entry entry, NavigableSet<Long> segments) {
    if (entry == null || segments.isEmpty() || segments.first() > entry.point().offset()) {
      return Producers.REPLAY;
    }
    return entry.hasProducers() ? Producers.SNAPSHOT : Producers.NONE;
  }

  /// A crash may end this list anywhere, and the next start decides again. So whatever justifies a
  /// deletion becomes durable first: `facts` before the segments, and the deletion of the segments
  /// before that of the marker.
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

  /// Whether both copies in the file have what the log continues with.
  private static boolean areFactsIntact(LogEvidence evidence, LogMetadata facts) {
    return evidence.facts() == State.VALID
        && evidence.sources().facts() instanceof LogMetadata.Stored stored
        && stored.whole()
        && stored.facts().startOffset() == facts.startOffset();
  }

  /// After a failed sync, a file shows content that is not on the disk. So after a crash, `facts`
  /// counts as durable only if an entry has the same values, since entries are written later.
  private static boolean areFactsDurable(LogEvidence evidence, LogMetadata facts) {
    return evidence.directory().cleanStop()
        || (evidence.sources().newestEntry() instanceof Checkpoint.Entry newest
            && newest.agreesWith(facts));
  }

  /// Whether a crash has followed a truncation before any entry was written.
  private static boolean isCutInDoubt(LogEvidence evidence, LogMetadata facts) {
    return !evidence.directory().cleanStop()
        && facts.generation() > 0
        && evidence.sources().newestEntry() == null
        && evidence.files().segments().contains(facts.cut().segmentBase());
  }
}
