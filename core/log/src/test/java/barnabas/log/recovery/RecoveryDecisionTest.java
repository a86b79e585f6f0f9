package barnabas.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.directory.LogWorld;
import barnabas.log.file.Checkpoint;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.LogSummary;
import barnabas.log.file.RecoveryPoint;
import barnabas.log.file.SummaryFile;
import barnabas.log.recovery.RecoveryCase.Entry;
import barnabas.log.recovery.RecoveryCase.Facts;
import barnabas.log.recovery.RecoveryCase.Listing;
import barnabas.log.recovery.RecoveryPlan.Action;
import barnabas.log.recovery.RecoveryPlan.Producers;
import barnabas.log.recovery.RecoveryPlan.Repair;
import barnabas.sim.ports.Mutant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks the rules of recovery in every [RecoveryCase].
class RecoveryDecisionTest {
  private static final List<RecoveryCase> ALL = RecoveryCase.all();

  @Test
  void theLogContinuesInTheHighestGenerationThatAnySourceHas() {
    assertAlways((each, plan) -> plan.facts().generation() == highestGeneration(each));
  }

  @Test
  void aRecordThatAnySourceShowsAsDeletedStaysDeleted() {
    assertAlways(
        (each, plan) ->
            newestEntries(each).allMatch(entry -> plan.facts().startOffset() >= entry.startOffset())
                && newestFacts(each)
                    .allMatch(facts -> plan.facts().startOffset() >= facts.startOffset()));
  }

  @Test
  void withAUsableFactsFileTheStartOffsetIsNeverGuessed() {
    assertAlways(
        (each, plan) ->
            plan.factsGuessed()
                || Stream.concat(
                        newestFacts(each).map(LogMetadata::startOffset),
                        newestEntries(each).map(Checkpoint.Entry::startOffset))
                    .anyMatch(offset -> offset == plan.facts().startOffset()));
  }

  @Test
  void theAcknowledgedEndCoversWhatAnySourceHasSeenAcknowledged() {
    assertAlways(
        (each, plan) ->
            plan.acknowledgedEnd() >= Math.max(each.journalEnd(), plan.facts().startOffset())
                && plan.acknowledgedEnd() >= plan.point().offset()
                && newestEntries(each)
                    .allMatch(entry -> plan.acknowledgedEnd() >= entry.durableEnd()));
  }

  @Test
  void truncatedOffsetsDoNotCountAsAcknowledged() {
    assertAlways(
        (each, plan) ->
            highestGeneration(each) < 2 || plan.acknowledgedEnd() <= RecoveryCase.JOURNAL_END);
  }

  @Test
  void theRecoveryPointIsNeverInASegmentThatCompactionMayHaveRewritten() {
    assertAlways(
        (each, plan) ->
            newestFacts(each)
                .allMatch(facts -> plan.point().segmentBase() >= facts.cut().segmentBase()));
  }

  @Test
  void theJournalIsReplayedFromThePointAtWhichTheScanBegins() {
    assertAlways(
        (each, plan) ->
            Objects.requireNonNullElse(each.evidence().sources().point(), plan.point())
                .equals(plan.point()));
  }

  @Test
  void aSegmentWithReadableOffsetsIsDeletedOnlyIfItIsFromBeforeTheLogWasEmptied() {
    assertAlways(
        (each, plan) -> {
          long start = plan.facts().startOffset();
          var all = each.evidence().files().segments();
          boolean keepsAll = plan.segments().containsAll(all.tailSet(start - start % 100, true));
          boolean wasInterrupted = each.evidence().files().hasRestartMarker() || !plan.endUnknown();
          return keepsAll
              || (plan.facts().wasEmptied()
                  && wasInterrupted
                  && !all.contains(start)
                  && plan.acknowledgedEnd() == start);
        });
  }

  @Test
  void afterACrashTheFactsFileIsDurableBeforeASegmentIsDeleted() {
    assertAlways(
        (each, plan) -> {
          List<Action> actions = plan.repairs().stream().map(Repair::action).toList();
          int stored = plan.confirmsFacts() ? 0 : actions.indexOf(Action.STORE_FACTS);
          return each.cleanStop()
              || !actions.contains(Action.DELETE_SEGMENT)
              || newestEntries(each).anyMatch(entry -> entry.agreesWith(plan.facts()))
              || (stored >= 0 && stored < actions.indexOf(Action.DELETE_SEGMENT));
        });
  }

  @Test
  void theFactsFileIsRewrittenIfThePlannedMetadataDiffersFromIt() {
    assertAlways(
        (each, plan) ->
            plan.facts().equals(each.facts().content)
                || plan.repairs().contains(new Repair(Action.STORE_FACTS, LogFiles.METADATA)));
  }

  @Test
  void aStoredProducerStateIsUsedOnlyIfAllLaterBatchesStillExist() {
    assertAlways(
        (_, plan) ->
            plan.producers() == Producers.REPLAY
                || (plan.entry() != null && plan.segments().first() <= plan.point().offset()));
  }

  @ParameterizedTest
  @CsvSource({"6, 5, false", "7, 5, false", "6, 2, false", "7, 2, true", "8, 5, true"})
  void theSlotOfAnEarlierLogWithTheSameNameDoesNotCount(
      long floor, int generation, boolean counts) {
    var facts = new LogMetadata.Stored(new LogMetadata(2, 0, 7, RecoveryPoint.start(0)), true);
    var entry = new Checkpoint.Entry(generation, 900, RecoveryPoint.start(900), false);
    var summary = new LogSummary(false, entry, floor, 0, 1, 0, -1, -1, -1, 0, 0, 0, 0);

    var sources = LogSources.of(facts, null, new SummaryFile.Slot(LogWorld.LOG, summary, true));

    assertThat(sources.newestEntry()).isEqualTo(counts ? entry : null);
  }

  @Test
  void aCleanStopWithIntactFilesNeedsNoRepair() {
    var intact = new RecoveryCase(Facts.VALID, Entry.VALID, Entry.MISSING, true, 0, Listing.WHOLE);

    assertThat(RecoveryDecision.decide(intact.evidence()).repairs()).isEmpty();
  }

  @Test
  void aCrashAfterAnyRepairLeadsToTheSameRecords() {
    assertAlways(
        (each, plan) -> {
          for (int count = 0; count <= plan.repairs().size(); count++) {
            RecoveryPlan again = RecoveryDecision.decide(afterCrash(each, plan, count));
            if (again.facts().startOffset() != plan.facts().startOffset()
                || !again.point().equals(plan.point())
                || !again.segments().equals(plan.segments())) {
              return false;
            }
          }
          return true;
        });
  }

  @ParameterizedTest
  @CsvSource({
    "LogSources, areFactsOlder, theLogContinuesInTheHighestGenerationThatAnySourceHas",
    "LogSources, isAhead, theAcknowledgedEndCoversWhatAnySourceHasSeenAcknowledged",
    "LogSources, isBeforeCut, theRecoveryPointIsNeverInASegmentThatCompactionMayHaveRewritten",
    "RecoveryDecision, hasBegunAgain, aSegmentWithReadableOffsetsIsDeletedOnlyIfItIsFromBeforeTheLogWasEmptied"
  })
  void aTestFailsIfItsSafeguardIsRemoved(String type, String method, String rule) throws Exception {
    Object mutant = new Mutant("log.recovery." + type, method, "log").create(getClass());

    assertThat(Mutant.fails(mutant, rule)).isTrue();
  }

  /// The evidence that the next start finds after some of a plan's repairs.
  private static LogEvidence afterCrash(RecoveryCase each, RecoveryPlan plan, int count) {
    LogEvidence before = each.evidence();
    LogMetadata.Stored facts = before.sources().facts();
    List<String> names = new ArrayList<>(each.files().names);
    names.add(LogFiles.METADATA);
    for (Repair repair : plan.repairs().subList(0, count)) {
      if (repair.action() == Action.STORE_FACTS) {
        facts = new LogMetadata.Stored(plan.facts(), true);
      } else if (repair.action().name().startsWith("DELETE")) {
        names.remove(repair.file());
      }
    }
    var directory = before.directory();
    return new LogEvidence(
        new LogSources(facts, each.checkpoint().content, each.slot().content),
        new LogEvidence.Directory(false, directory.checkpointLost(), directory.slotsLost()),
        before.journal(),
        LogListing.of(names));
  }

  private static int highestGeneration(RecoveryCase each) {
    return Stream.concat(
            Stream.ofNullable(each.facts().content).map(LogMetadata::generation),
            entries(each).map(Checkpoint.Entry::generation))
        .reduce(0, Math::max);
  }

  private static Stream<Checkpoint.Entry> entries(RecoveryCase each) {
    return Stream.of(each.checkpoint().content, each.slot().content).filter(Objects::nonNull);
  }

  private static Stream<Checkpoint.Entry> newestEntries(RecoveryCase each) {
    return entries(each).filter(entry -> entry.generation() == highestGeneration(each));
  }

  private static Stream<LogMetadata> newestFacts(RecoveryCase each) {
    return Stream.ofNullable(each.facts().content)
        .filter(facts -> facts.generation() == highestGeneration(each));
  }

  private static void assertAlways(BiPredicate<RecoveryCase, RecoveryPlan> rule) {
    assertThat(
            ALL.stream()
                .filter(each -> !rule.test(each, RecoveryDecision.decide(each.evidence())))
                .limit(10))
        .isEmpty();
  }
}
