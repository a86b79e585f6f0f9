package barnabas.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.file.FrameHeader;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.ports.SimTuning;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/// Tests groups that are assembled from the pages of several loops, with padding between them.
final class JournalGroupTest {
  private static final JournalSettings LARGE_GROUPS =
      new JournalSettings(8 << 20, 8 << 20, 128 << 10, 36 << 10);

  @Test
  void framesOfAnySizeFromTwoLoopsAreReplayed() {
    for (int seed = 0; seed < 10; seed++) {
      JournalRig rig = new JournalRig(seed, SimTuning.ROUGH, LARGE_GROUPS, 2);
      rig.start();
      SimRandomness random = rig.world.random();

      for (int i = 0; i < 100; i++) {
        rig.append(i % 2, 1 + random.nextInt(random.chance(70) ? 5_000 : 36 << 10));
        rig.runFor(random.chance(20) ? 1 : 0);
      }
      rig.runFor(10_000);

      assertReplayed(rig, 100);
    }
  }

  /// Varies the gap between the frames of two loops in steps of 8 bytes. This covers every gap that
  /// is too short for a padding frame, and a few longer gaps.
  @Test
  void paddingFillsEveryGapBetweenTwoRuns() {
    JournalRig rig = new JournalRig(1, SimTuning.CALM, LARGE_GROUPS, 2);
    rig.start();

    for (int gap = 0; gap <= 80; gap += 8) {
      rig.append(0, 10);
      for (int i = 0; i < 4; i++) {
        rig.append(i % 2, (12 << 10) - FrameHeader.BYTES - (i == 0 ? gap + 80 : 0));
      }
      rig.runFor(100);
    }

    assertReplayed(rig, 55);
  }

  private static void assertReplayed(JournalRig rig, int count) {
    rig.node.cutPower();
    rig.start();
    assertThat(rig.failures).isEmpty();
    assertThat(rig.damages).isEmpty();
    assertThat(rig.replayed).hasSize(count);
    rig.acknowledged
        .values()
        .forEach(
            entries ->
                assertThat(entries)
                    .isNotEmpty()
                    .allMatch(entry -> ByteBuffer.wrap(rig.found(entry)).equals(entry.bytes())));
  }
}
