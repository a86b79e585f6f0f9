package barnabas.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.recovery.RecoveryCase.Entry;
import barnabas.log.recovery.RecoveryCase.Facts;
import barnabas.log.recovery.RecoveryCase.Listing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Checks the table of recovery decisions in docs/format/log.md. With `-Drecovery.write=true`, it
/// rewrites the table.
class RecoveryTableTest {
  private static final Path PAGE = Path.of("../../docs/format/log.md");
  private static final String HEADER =
      """
      | situation | `facts`, checkpoint, slot | start | point | acknowledged | producers | loss | repairs |
      |---|---|---|---|---|---|---|---|
      """;

  private static final RecoveryCase CLEAN =
      new RecoveryCase(Facts.VALID, Entry.VALID, Entry.MISSING, true, 0, Listing.WHOLE);
  private static final RecoveryCase CRASHED =
      new RecoveryCase(
          Facts.VALID, Entry.VALID, Entry.MISSING, false, RecoveryCase.JOURNAL_END, Listing.WHOLE);
  private static final RecoveryCase EMPTIED =
      new RecoveryCase(
          Facts.EMPTIED, Entry.EARLIER_GENERATION, Entry.MISSING, false, 0, Listing.WHOLE);

  private final StringBuilder table = new StringBuilder(HEADER);

  @Test
  void theTableInTheDocsMatchesTheRecoveryDecisions() throws IOException {
    addCrashes();
    addDamage();
    addEmptiedLogs();

    String page = Files.readString(PAGE);
    int from = page.indexOf(HEADER);
    String expected =
        page.substring(0, from) + table + page.substring(page.indexOf("\n\n", from) + 1);
    if (Boolean.getBoolean("recovery.write")) {
      Files.writeString(PAGE, expected);
    }
    assertThat(PAGE).as("-Drecovery.write=true updates the page").hasContent(expected);
  }

  private void addCrashes() {
    add("A clean stop", CLEAN);
    add("A crash", CRASHED);
    add("A crash before the first checkpoint", entries(CRASHED, Entry.MISSING, Entry.MISSING));
    add("A crash after a truncation", entries(CRASHED, Entry.EARLIER_GENERATION, Entry.MISSING));
    add("A crash after a load; the slot is later", entries(CRASHED, Entry.VALID, Entry.LATER));
    add("A crash during deletions and writes", files(CRASHED, Listing.LEFTOVERS));
  }

  private void addDamage() {
    add("One copy in `facts` is damaged", facts(CLEAN, Facts.ONE_COPY_DAMAGED));
    add("`facts` is damaged", facts(CLEAN, Facts.DAMAGED));
    add("`facts` is from before a deletion of records", facts(CLEAN, Facts.EARLIER_START));
    add("`facts` is from before a truncation", facts(CLEAN, Facts.EARLIER_GENERATION));
    add(
        "`facts` and the slot are from before a truncation",
        entries(facts(CLEAN, Facts.EARLIER_GENERATION), Entry.VALID, Entry.EARLIER_GENERATION));
    RecoveryCase withoutCheckpoint = entries(CLEAN, Entry.DAMAGED, Entry.MISSING);
    add("`checkpoint` is damaged", withoutCheckpoint);
    add("The same after a crash", entries(CRASHED, Entry.DAMAGED, Entry.MISSING));
    add("`checkpoint` and `facts` are lost", facts(withoutCheckpoint, Facts.MISSING));
    add(
        "`checkpoint` is from before a compaction",
        entries(CLEAN, Entry.BEFORE_CUT, Entry.MISSING));
    add("The slot of an unloaded log is damaged", entries(CLEAN, Entry.MISSING, Entry.DAMAGED));
    add("The first segment is lost", files(CLEAN, Listing.FIRST_LOST));
    add("A segment in the middle is lost", files(CLEAN, Listing.ONE_LOST));
    add("The last segments are lost", files(CLEAN, Listing.LAST_LOST));
    add("All segments but the last are lost", files(CLEAN, Listing.ONLY_LAST));
    add("All segments are lost", files(CLEAN, Listing.NO_SEGMENT));
  }

  private void addEmptiedLogs() {
    add("Emptied at 400, with old segments left", files(EMPTIED, Listing.FROM_500_WITH_MARKER));
    add("Emptied at 400, with new segments", files(EMPTIED, Listing.FROM_400));
    add(
        "The same, but segment 400 and `checkpoint` are lost",
        entries(files(EMPTIED, Listing.FROM_500), Entry.DAMAGED, Entry.MISSING));
  }

  private void add(String situation, RecoveryCase each) {
    ExpectedRecovery plan = ExpectedRecovery.of(each.evidence(), _ -> Loss.NONE);
    List<Object> cells =
        List.of(
            situation,
            String.join(", ", plan.facts(), plan.checkpoint(), plan.slot()),
            plan.startOffset(),
            plan.recoveryPointOffset(),
            plan.acknowledgedEnd(),
            plan.producers(),
            String.join("; ", plan.losses()),
            String.join(", ", plan.repairs()).replaceAll("0{10,}(\\d+)\\.", "$1."));
    table.append(
        cells.stream().map(String::valueOf).collect(Collectors.joining(" | ", "| ", " |\n")));
  }

  private static RecoveryCase facts(RecoveryCase base, Facts facts) {
    return new RecoveryCase(
        facts, base.checkpoint(), base.slot(), base.cleanStop(), base.journalEnd(), base.files());
  }

  private static RecoveryCase entries(RecoveryCase base, Entry checkpoint, Entry slot) {
    return new RecoveryCase(
        base.facts(), checkpoint, slot, base.cleanStop(), base.journalEnd(), base.files());
  }

  private static RecoveryCase files(RecoveryCase base, Listing files) {
    return new RecoveryCase(
        base.facts(), base.checkpoint(), base.slot(), base.cleanStop(), base.journalEnd(), files);
  }
}
