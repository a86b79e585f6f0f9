package barnabas.log.recovery;

import barnabas.log.file.Damage;
import barnabas.log.file.SegmentSwap;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongFunction;

/// The evidence and the plan of one log in words, for `barnabas log inspect`. The words are those
/// of the table in docs/format/log.md.
///
/// @param facts `valid`, `missing`, `damaged` or `older`; `checkpoint` and `slot` have the same
///   values
/// @param producers `none`, `snapshot` or `replay`
/// @param losses the losses that are known before the segments are read
/// @param repairs the repairs, in the order in which they are made
public record ExpectedRecovery(
    String facts,
    String checkpoint,
    String slot,
    long startOffset,
    long recoveryPointOffset,
    long acknowledgedEnd,
    String producers,
    List<String> losses,
    List<String> repairs) {

  /// @param journalLoss the loss that the journal shows for a log that ends at an offset
  static ExpectedRecovery of(LogEvidence evidence, LongFunction<Loss> journalLoss) {
    RecoveryPlan plan = RecoveryDecision.decide(evidence);
    List<String> losses = new ArrayList<>();
    if (plan.missingStart() instanceof Damage missing) {
      losses.add(missing.toString());
    }
    for (long base : missingSegments(evidence.files(), plan)) {
      losses.add("segment %d is missing".formatted(base));
    }
    if (plan.endUnknown()) {
      losses.add("the acknowledged end may have been later");
    }
    if (!evidence.journal().damagedFrames().isEmpty()) {
      long first = evidence.journal().damagedFrames().getFirst().baseOffset();
      losses.add("the journal is damaged at offset " + first);
    } else if (journalLoss.apply(plan.acknowledgedEnd()) == Loss.END) {
      losses.add("the journal is damaged or missing, so the newest records may be lost");
    }
    List<String> repairs = new ArrayList<>();
    if (SegmentSwap.isInterrupted(evidence.files().others())) {
      repairs.add("complete or discard an interrupted compaction or repair");
    }
    plan.repairs().forEach(repair -> repairs.add(describe(repair)));
    return of(evidence, plan, losses, repairs);
  }

  /// For a log whose folder is missing or empty.
  ///
  /// @param endOffset the last known end of that log; 0 if it is not known to have had records
  static ExpectedRecovery forgotten(LogEvidence evidence, long endOffset) {
    String loss = "the offsets before %d are lost, unless the log was deleted or moved";
    return of(
        evidence,
        RecoveryDecision.decide(evidence),
        endOffset == 0 ? List.of() : List.of(loss.formatted(endOffset)),
        List.of("forget the log, whose folder is missing or empty"));
  }

  private static ExpectedRecovery of(
      LogEvidence evidence, RecoveryPlan plan, List<String> losses, List<String> repairs) {
    return new ExpectedRecovery(
        word(evidence.facts()),
        word(evidence.checkpoint()),
        word(evidence.slot()),
        plan.facts().startOffset(),
        plan.point().offset(),
        plan.acknowledgedEnd(),
        word(plan.producers()),
        losses,
        repairs);
  }

  /// The later segments whose loss the names show: the recovery point's, and earlier ones that have
  /// left their `.blocks` file. An interrupted compaction leaves such files too, and so does an
  /// interrupted truncation after the recovery point.
  private static SortedSet<Long> missingSegments(LogListing files, RecoveryPlan plan) {
    long pointBase = plan.point().segmentBase();
    var missing = new TreeSet<Long>();
    if (plan.segments().floor(pointBase) != null && !SegmentSwap.isInterrupted(files.others())) {
      missing.addAll(files.blockFiles().subSet(plan.segments().first(), pointBase));
      missing.add(pointBase);
      missing.removeAll(plan.segments());
    }
    return missing;
  }

  private static String describe(RecoveryPlan.Repair repair) {
    String verb =
        switch (repair.action()) {
          case MARK_PRODUCERS_UNKNOWN -> "check ";
          case DISTRUST_SORTED -> "cut the newly sorted bytes of ";
          case STORE_FACTS -> "write ";
          case CONFIRM_FACTS, SYNC_CUT -> "sync ";
          case DELETE_UNFINISHED, DELETE_BLOCKS, DELETE_SEGMENT, DELETE_MARKER, DELETE_SNAPSHOT ->
              "delete ";
        };
    return verb + repair.file();
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
