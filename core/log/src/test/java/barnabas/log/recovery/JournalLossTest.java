package barnabas.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.directory.LogWorld;
import barnabas.log.journal.JournalDamage;
import barnabas.log.journal.JournalFrame;
import barnabas.log.journal.JournalRig;
import barnabas.sim.ports.SimTuning;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests that a truncated or missing journal loses only the data that it alone held, and nothing
/// that is appended later.
final class JournalLossTest {

  private static final String RING = "journal.ring";

  @Test
  void aFileThatLostItsEndIsReplayedAsFarAsItIsThereAndTheLossReported() throws IOException {
    JournalRig rig = new JournalRig(1, SimTuning.CALM, JournalRig.SMALL, 1);
    rig.start();
    for (int i = 0; i < 6; i++) {
      rig.append(0, 300);
      rig.runFor(300);
    }
    rig.node.kill();
    rig.node.medium(JournalRig.DISK).cut(rig.journalFiles().getFirst(), 3 * 4096 + 100);

    assertThat(rig.start()).isTrue();

    assertThat(rig.replayed).hasSize(3);
    assertThat(rig.damages)
        .extracting(JournalDamage::message)
        .anyMatch(each -> each.contains("has lost its last"))
        .anyMatch(each -> each.contains("lacks synced groups"));
  }

  @Test
  void theFilesAfterALostOneAreReplayed() throws IOException {
    JournalRig rig = new JournalRig(1, SimTuning.CALM, JournalRig.SMALL.withBusyShare(0), 1);
    rig.start();
    for (int i = 0; i < 20; i++) {
      rig.append(0, 3_000);
      rig.runFor(10);
    }
    rig.node.kill();
    rig.node.medium(JournalRig.DISK).lose(rig.journalFiles().get(1));

    assertThat(rig.start()).isTrue();

    assertThat(rig.replayed).hasSize(12).last().returns(19 * 3_000L, JournalFrame::baseOffset);
    assertThat(rig.damages).hasSize(1);
  }

  @Test
  void appendsBehindALostRingAreReplayedThoughTheLogKnowsLaterGroups() {
    LogWorld w = LogWorld.calm();
    for (int i = 0; i < 10; i++) {
      w.appendSynced("a" + i);
    }
    List<Long> ends = new ArrayList<>();
    w.onLoop(() -> w.log.truncate(5, () -> true, Outcome.of(ends::add, LogWorld::fail)));
    w.until(() -> !ends.isEmpty());
    w.node.kill();
    deleteRing(w);

    w.start();
    w.open(LogWorld.LOG);
    w.appendSynced("b");
    w.node.cutPower();
    w.start();
    w.open(LogWorld.LOG);

    assertThat(w.records(0, 10_000)).containsExactly("0=a0", "1=a1", "2=a2", "3=a3", "4=a4", "5=b");
  }

  private static void deleteRing(LogWorld w) {
    w.onDisk(
        folder -> {
          folder.delete(RING);
          folder.sync("");
          return true;
        });
  }
}
