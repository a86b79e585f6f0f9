package barnabas.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.file.JournalFiles;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.Mutant;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimVolume;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The second of two overlapping groups reaches the disk, and the first does not.
final class OverlappingWritesTest {
  private static final long SECOND_GROUP = 4096;

  private final JournalRig rig = new JournalRig(1, SimTuning.CALM, JournalRig.SMALL, 2);
  private final SimMedium medium = rig.node.medium(JournalRig.DISK);

  OverlappingWritesTest() {
    medium.limit(new SimVolume(100_000_000, 3_000, 5_000_000));
    rig.start();
    rig.runFor(100);
    rig.append(0, 100);
    rig.runFor(10);
  }

  @Test
  void writesOverlapOnADeviceWithALongLatency() {
    appendTwoGroups();

    assertThat(rig.acknowledged.get(1)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onAFastDeviceOnlyAFullGroupOverlapsTheOneBefore(boolean isFull) {
    var fast = new JournalRig(1, SimTuning.CALM, JournalRig.SMALL, 2);
    fast.node.medium(JournalRig.DISK).limit(new SimVolume(1_000_000_000, 1_000_000, 20_000));
    fast.start();
    fast.runFor(100);
    fast.append(0, 100);
    fast.runFor(10);
    List<Long> begun = new ArrayList<>();
    fast.node
        .medium(JournalRig.DISK)
        .faults(
            each ->
                each.path().equals(JournalFiles.path(0)) && begun.add(each.position())
                    ? new DiskFaults.Hangs()
                    : DiskFaults.Fault.NONE);
    fast.append(0, 100);
    fast.runFor(1);

    for (int i = 0; i < (isFull ? JournalRig.SMALL.groupBytesMax() / 1_000 : 1); i++) {
      fast.append(1, 1_000);
    }
    fast.runFor(10);

    assertThat(begun).hasSize(isFull ? 2 : 1);
  }

  @Test
  void anInterruptedWriteHoldsBackLaterOnesAndIsNoDamage() {

    medium.faults(
        each -> each.position() == SECOND_GROUP ? new DiskFaults.Hangs() : DiskFaults.Fault.NONE);
    appendTwoGroups();
    rig.runFor(1_000);
    assertThat(rig.acknowledged.get(1)).isEmpty();

    restart();

    assertThat(rig.replayed).extracting(JournalFrame::group).containsExactly(1L, 3L);
    assertThat(rig.damages).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLaterGroupOrTheEndMarkRevealsDamage(boolean endMark) throws IOException {

    appendTwoGroups();
    if (!endMark) {
      rig.append(1, 100);
    }
    rig.runFor(endMark ? 1_000 : 10);
    medium.overwrite(JournalFiles.path(0), SECOND_GROUP, new byte[4096]);

    restart();

    assertThat(rig.damages).hasSize(1);
  }

  @Test
  void theTestsRevealMissingSafeguards() throws Exception {
    Object unordered =
        new Mutant("log.journal.GroupWrites$Write", "isPending", "log").create(getClass());
    Object trusting =
        new Mutant("log.journal.JournalReplay", "wereDurableBefore", "log").create(getClass());

    assertThat(Mutant.fails(unordered, "anInterruptedWriteHoldsBackLaterOnesAndIsNoDamage"))
        .isTrue();
    assertThat(Mutant.fails(trusting, "aLaterGroupOrTheEndMarkRevealsDamage", false)).isTrue();
  }

  private void appendTwoGroups() {
    rig.append(0, 100);
    rig.runFor(1);
    rig.append(1, 100);
    rig.runFor(6);
  }

  private void restart() {
    rig.node.kill();
    medium.faults(DiskFaults.NONE);
    rig.start();
  }
}
