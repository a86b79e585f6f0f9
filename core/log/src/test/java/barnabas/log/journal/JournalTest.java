package barnabas.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.file.JournalFiles;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.Mutant;
import barnabas.sim.ports.SimTuning;
import barnabas.world.Folder;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Proves what the journal does while it runs: grouping, order, reclaims, failure, stopping.
final class JournalTest {
  private static final String HEADS = JournalFormat.FILE;
  private static final String FIRST = JournalFiles.path(0);

  @Test
  void allAppendsOfOneTurnAreOneGroup() {
    JournalRig rig = started(JournalRig.SMALL, 4);

    for (int file = 0; file < 4; file += 2) {
      rig.append(file, 100);
      rig.append(file, 100);
    }
    rig.runFor(10);

    assertThat(rig.acknowledged.get(0)).hasSize(2);
    assertThat(rig.acknowledged.get(2)).hasSize(2);
    assertThat(groups(rig)).isLessThanOrEqualTo(2);
    assertThat(rig.node.meter().value("journal_bytes", "directory", "d"))
        .isEqualTo(4096 * groups(rig));
  }

  @Test
  void aFileThatDoesNotFitIsNotLeftAndIsCreatedOnceThereIsSpace() {
    JournalRig rig = new JournalRig(1, SimTuning.CALM, JournalRig.SMALL, 1);
    rig.node.medium(JournalRig.DISK).capacity(10 << 10);
    assertThat(rig.start()).isTrue();

    rig.append(0, 100);
    rig.runFor(2_000);
    assertThat(rig.journalFiles()).isEmpty();
    assertThat(rig.writers.getFirst().isFull()).isTrue();
    rig.node.medium(JournalRig.DISK).capacity(1 << 20);
    rig.runFor(2_000);

    assertThat(rig.acknowledged.get(0)).hasSize(1);
  }

  @Test
  void entriesOfOneLoopCompleteInTheirOrder() {
    JournalRig rig = started(JournalRig.SMALL, 1);

    for (int i = 0; i < 200; i++) {
      rig.append(0, 700);
    }
    rig.runFor(1000);

    assertThat(rig.acknowledged.get(0)).hasSize(200);
    assertThat(rig.acknowledged.get(0).stream().map(JournalEntry::position).toList()).isSorted();
  }

  @Test
  void anEntryThatIsLargerThanAFrameIsWholeOnlyWithItsLastPiece() {
    JournalRig rig = started(JournalRig.SMALL, 1);

    assertThat(rig.writers.getFirst().accepts(8 << 10)).isTrue();
    assertThat(rig.writers.getFirst().accepts((8 << 10) + 1)).isFalse();
    rig.append(0, (16 << 10) + 1);
    rig.runFor(10);
    rig.node.kill();
    rig.start();

    assertThat(rig.replayed)
        .extracting(JournalFrame::endsAppend)
        .containsExactly(false, false, true);
    assertThat(rig.found(rig.acknowledged.get(0).getFirst()))
        .isEqualTo(rig.acknowledged.get(0).getFirst().bytes().array());
  }

  @Test
  void aKilledJournalReplaysWhatItHoldsInOrder() {
    JournalRig rig = started(JournalRig.SMALL, 2);
    for (int i = 0; i < 10; i++) {
      rig.append(i % 2, 300);
    }
    rig.runFor(10);

    rig.node.kill();
    rig.start();

    assertThat(rig.clean).isFalse();
    assertThat(rig.replayed).hasSize(10);
    assertThat(rig.replayed.stream().map(JournalFrame::group).toList()).isSorted();
    assertThat(rig.replayed.getFirst().log()).isEqualTo(JournalRig.log(0));
    assertThat(rig.damages).isEmpty();
  }

  @Test
  void aStoppedJournalReplaysNothing() {
    JournalRig rig = started(JournalRig.SMALL, 2);
    for (int i = 0; i < 10; i++) {
      rig.append(i % 2, 300);
    }

    rig.runFor(10);
    assertThat(rig.stop()).isTrue();
    rig.node.kill();
    rig.start();

    assertThat(rig.clean).isTrue();
    assertThat(rig.replayed).isEmpty();
  }

  @Test
  void anAppendDuringTheStopIsStoredOrRefused() {
    for (int steps = 0; steps < 100; steps++) {
      JournalRig rig = new JournalRig(steps, SimTuning.ROUGH, JournalRig.SMALL, 1);
      rig.start();
      List<Journal> stopped = new ArrayList<>();
      rig.journal.stop(rig.loop(0), Outcome.of(stopped::add, rig.failures::add));
      for (int i = 0; i < steps % 20; i++) {
        rig.world.step();
      }

      rig.append(0, 300);
      rig.runFor(100);

      assertThat(stopped).hasSize(1);
      assertThat(rig.acknowledged.get(0).size() + rig.failures.size()).isOne();
      for (JournalEntry entry : rig.acknowledged.get(0)) {
        assertThat(rig.found(entry)).isEqualTo(entry.bytes().array());
      }
    }
  }

  @Test
  void aMutantThatWritesAfterTheHeaderOfACleanStopIsNoticed() throws ReflectiveOperationException {
    Object test = new Mutant("log.journal.Sorter", "isChanged", "log").create(JournalTest.class);

    assertThat(Mutant.fails(test, "anAppendDuringTheStopIsStoredOrRefused")).isTrue();
  }

  @Test
  void aRestartUnderALightLoadReplaysLittle() {
    JournalSettings fixed = JournalRig.SMALL.withBoundedBytesMax(64 << 10);
    JournalRig rig = started(fixed, 2);
    for (int i = 0; i < 300; i++) {
      rig.append(i % 2, 2000);
      rig.runFor(5);
    }

    rig.node.kill();
    rig.start();

    assertThat(rig.acknowledged.get(0)).hasSize(150);
    assertThat(rig.replayed.size()).isBetween(1, (48 << 10) / 2000);
  }

  @Test
  void appendsWaitWhileABoundedJournalIsFullAndGoOnWhenFilesAreSynced() {
    JournalSettings fixed = JournalRig.SMALL.withBoundedBytesMax(64 << 10);
    JournalRig rig = started(fixed, 1);
    rig.node
        .medium("d")
        .faults(
            each ->
                each.kind() == DiskFaults.Kind.SYNC && each.path().startsWith("log-")
                    ? new DiskFaults.Slow(5_000_000_000L)
                    : DiskFaults.Fault.NONE);

    for (int i = 0; i < 20; i++) {
      rig.append(0, 8000);
    }
    rig.runFor(3000);
    int beforeTheSync = rig.acknowledged.get(0).size();
    rig.runFor(60_000);

    assertThat(beforeTheSync).isBetween(4, 8);
    assertThat(rig.acknowledged.get(0)).hasSize(20);
    assertThat(rig.failures).isEmpty();
  }

  @Test
  void aLightLoadUsesTheSameFilesAgain() {
    JournalRig rig = started(JournalRig.SMALL.withBusyShare(2), 2);
    rig.journal.finalized();
    List<String> created = new ArrayList<>();
    rig.node
        .medium("d")
        .faults(
            each -> {
              if (each.kind() == DiskFaults.Kind.RESIZE
                  && each.path().startsWith(JournalFiles.FOLDER)) {
                created.add(each.path());
              }
              return DiskFaults.Fault.NONE;
            });

    for (int i = 0; i < 400; i++) {
      rig.append(i % 2, 2000);
      rig.runFor(5);
    }

    assertThat(created).hasSizeBetween(1, 4);
    assertThat(rig.journalFiles()).hasSizeLessThanOrEqualTo(4);
  }

  @Test
  void aMarkParts() {
    JournalRig rig = started(JournalRig.SMALL, 1);
    List<Long> marks = new ArrayList<>();

    rig.append(0, 100);
    rig.loop(0).post(() -> rig.writers.getFirst().mark(Outcome.of(marks::add, cause -> {})));
    rig.append(0, 101);
    rig.runFor(10);
    rig.node.kill();
    rig.start();

    assertThat(marks).hasSize(1);
    assertThat(rig.replayed).hasSize(2);
    assertThat(rig.replayed.getFirst().group()).isLessThan(marks.getFirst());
    assertThat(rig.replayed.getLast().group()).isGreaterThanOrEqualTo(marks.getFirst());
  }

  @Test
  void afterAFailedWriteEveryEntryFailsAndNoneIsTriedAgain() {
    JournalRig rig = started(JournalRig.SMALL, 1);
    List<IOException> reported = new ArrayList<>();
    rig.journal.onFailure(rig.loop(0), reported::add);
    rig.append(0, 100);
    rig.runFor(10);
    rig.node
        .medium("d")
        .faults(DiskFaults.always(DiskFaults.Fault.broken(), DiskFaults.Kind.DURABLE_WRITE));

    rig.append(0, 100);
    rig.append(0, 100);
    rig.runFor(10);
    rig.node.medium("d").faults(DiskFaults.NONE);
    rig.append(0, 100);
    rig.runFor(10);

    assertThat(rig.acknowledged.get(0)).hasSize(1);
    assertThat(rig.failures).hasSize(3);
    assertThat(reported).hasSize(1);
  }

  @Test
  void aFailedSyncOfAPartitionsFileFailsTheJournal() {
    JournalRig rig = started(JournalRig.SMALL, 1);
    List<IOException> reported = new ArrayList<>();
    rig.journal.onFailure(rig.loop(0), reported::add);
    rig.node.medium("d").faults(DiskFaults.always(DiskFaults.Fault.broken(), DiskFaults.Kind.SYNC));

    for (int i = 0; i < 20; i++) {
      rig.append(0, 4000);
    }
    rig.runFor(1000);

    assertThat(reported).hasSize(1);
    assertThat(rig.acknowledged.get(0).size() + rig.failures.size()).isEqualTo(20);
    assertThat(rig.failures).isNotEmpty();
  }

  @Test
  void anAbandonedJournalGivesUpNothingOfWhatItHolds() {
    JournalSettings fixed = JournalRig.SMALL.withBoundedBytesMax(64 << 10);
    JournalRig rig = started(fixed, 1);
    for (int i = 0; i < 3; i++) {
      rig.append(0, 8000);
    }
    rig.runFor(10);

    rig.loop(0).post(() -> rig.writers.getFirst().abandon(new IOException("broken elsewhere")));
    rig.append(0, 8000);
    rig.runFor(1000);
    rig.node.cutPower();
    rig.start();

    assertThat(rig.acknowledged.get(0)).hasSize(3);
    for (JournalEntry entry : rig.acknowledged.get(0)) {
      assertThat(rig.found(entry)).isEqualTo(entry.bytes().array());
    }
  }

  @Test
  void aDamagedBatchInTheMiddleIsReportedByNameAndLaterOnesAreReplayed() throws IOException {
    JournalRig rig = started(JournalRig.SMALL, 1);
    for (int i = 0; i < 3; i++) {
      rig.append(0, 100);
      rig.runFor(10);
    }
    rig.node.kill();

    long secondPayload = 4096 + 64 + 64;
    rig.node.medium("d").flipBit(FIRST, secondPayload + 50, 3);
    rig.start();

    assertThat(rig.replayed.stream().map(JournalFrame::baseOffset).toList())
        .containsExactly(0L, 200L);
    assertThat(rig.damages).hasSize(1);
    assertThat(rig.damages.getFirst().allNamed()).isTrue();
    assertThat(rig.damages.getFirst().frames().getFirst().baseOffset()).isEqualTo(100);
  }

  @Test
  void aDamagedGroupHeaderInTheMiddleIsReportedAndItsBatchesAreReplayed() throws IOException {
    JournalRig rig = started(JournalRig.SMALL, 1);
    for (int i = 0; i < 3; i++) {
      rig.append(0, 100);
      rig.runFor(10);
    }
    rig.node.kill();

    rig.node.medium("d").flipBit(FIRST, 4096 + 20, 0);
    rig.start();

    assertThat(rig.replayed).hasSize(3);
    assertThat(rig.damages).hasSize(1);
    assertThat(rig.damages.getFirst().allNamed()).isFalse();
  }

  @Test
  void aDamagedFrameHeaderCostsOnlyItsOwnBatches() throws IOException {
    JournalRig rig = started(JournalRig.SMALL, 1);
    for (int i = 0; i < 4; i++) {
      rig.append(0, 100);
      if (i >= 2) {
        rig.runFor(10);
      }
    }
    rig.node.kill();
    rig.node.medium("d").flipBit(FIRST, 64 + 60, 6);

    rig.start();

    assertThat(rig.replayed).extracting(JournalFrame::baseOffset).containsExactly(100L, 200L, 300L);
    assertThat(rig.damages).hasSize(1);
  }

  @Test
  void aTornEndIsNoDamageAndItsWholeBatchesAreReplayed() throws IOException {
    JournalRig rig = started(JournalRig.SMALL, 1);
    rig.append(0, 100);
    rig.runFor(10);
    rig.append(0, 2000);
    rig.append(0, 6000);
    rig.runFor(10);
    rig.node.kill();

    rig.node.medium("d").flipBit(FIRST, 4096 + 4096, 0);
    rig.start();

    assertThat(rig.replayed).hasSize(2);
    assertThat(rig.damages).isEmpty();
  }

  @Test
  void oneDamagedHeadIsMadeGoodByTheOtherAndTwoAreRefused() throws IOException {
    JournalRig rig = started(JournalRig.SMALL, 1);
    rig.append(0, 100);
    rig.runFor(10);
    rig.node.kill();

    rig.node.medium("d").flipBit(HEADS, 30, 0);
    assertThat(rig.start()).isTrue();
    assertThat(rig.replayed).hasSize(1);
    rig.node.kill();
    rig.node.medium("d").flipBit(HEADS, 30, 0);
    rig.node.medium("d").flipBit(HEADS, 4096 + 30, 0);

    assertThat(rig.start()).isFalse();
    assertThat(rig.failures.getLast()).hasMessageContaining("both headers");
  }

  @Test
  void aRingMayHaveAnySizeThatItsFileHas() throws IOException {
    long ringBytes = 8L << 30;
    var head =
        JournalHeader.fresh(JournalSettings.DEFAULT, new TreeSet<>(), 1)
            .ofRing(RingFormat.VERSION, ringBytes);
    ByteBuffer sectors = ByteBuffer.allocate(JournalFormat.HEADS_BYTES);
    JournalFormat.putHead(sectors.slice(0, Folder.SECTOR_BYTES), head);

    assertThat(JournalHeaders.of(sectors, sectors.limit() + ringBytes).newest()).isEqualTo(head);
    assertThat(JournalHeaders.of(sectors, 16 << 20).newest()).isNull();
  }

  private static long groups(JournalRig rig) {
    return rig.node.meter().value("journal_groups", "directory", "d");
  }

  private static JournalRig started(JournalSettings settings, int files) {
    JournalRig rig = new JournalRig(1, SimTuning.CALM, settings, files);
    assertThat(rig.start()).isTrue();
    rig.runFor(10);
    return rig;
  }
}
