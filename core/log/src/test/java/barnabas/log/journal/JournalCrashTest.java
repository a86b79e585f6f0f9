package barnabas.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.SimTuning;
import org.junit.jupiter.api.Test;

/// Tests over many seeds that everything the journal acknowledged survives kills and power cuts at
/// any step, with files that are freed and used again.
final class JournalCrashTest {
  private static final int SEEDS = Integer.getInteger("barnabas.seeds", 150);
  private static final int FILES = 5;

  @Test
  void everyAcknowledgedBatchIsFoundAfterKillsAndPowerCuts() {
    long acknowledged = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      acknowledged += runSeed(seed);
    }
    assertThat(acknowledged).isGreaterThan(SEEDS * 20L);
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    assertThat(hashOf(11)).isEqualTo(hashOf(11)).isNotEqualTo(hashOf(12));
  }

  private static long hashOf(long seed) {
    JournalRig rig = new JournalRig(seed, SimTuning.ROUGH, JournalRig.SMALL, FILES);
    live(rig);
    return rig.world.hash();
  }

  private static long runSeed(long seed) {
    var settings = JournalRig.SMALL.withEraseDelayMs(seed % 40);
    JournalRig rig = new JournalRig(seed, SimTuning.ROUGH, settings, FILES);
    for (int incarnation = 0; incarnation < 5; incarnation++) {
      live(rig);
    }
    check(rig, seed);
    return rig.acknowledged.values().stream().mapToLong(java.util.List::size).sum();
  }

  /// One life: start, append, end in one of many ways.
  private static void live(JournalRig rig) {
    var random = rig.world.random();
    if (random.chance(30)) {
      rig.node.cutPowerAfter(1 + random.nextInt(40));
    }
    if (!rig.start()) {
      return;
    }
    assertThat(rig.damages).isEmpty();
    if (random.chance(50)) {
      rig.node.cutPowerAfter(1 + random.nextInt(300));
    }
    if (random.chance(50)) {
      rig.loop(0).after(random.nextInt(50), () -> rig.writers.getFirst().erase(rig.node.wallMs()));
    }
    boolean alive = true;
    for (int i = random.nextInt(60); i > 0 && alive; i--) {
      rig.append(random.nextInt(FILES), 1 + random.nextInt(random.chance(80) ? 300 : 8000));
      alive = !random.chance(40) || rig.runFor(random.nextInt(8));
    }
    if (!alive) {
      return;
    }
    switch (random.nextInt(4)) {
      case 0 -> rig.node.kill();
      case 1 -> rig.node.cutPower();
      case 2 -> {
        if (rig.runFor(20_000)) {
          stop(rig);
        }
      }
      default -> {
        if (rig.runFor(random.nextInt(50))) {
          rig.node.kill();
        }
      }
    }
  }

  private static void stop(JournalRig rig) {
    int incarnation = rig.node.processRuns();
    boolean stopped = rig.stop();
    if (rig.node.processRuns() == incarnation) {
      assertThat(stopped).isTrue();
      rig.node.cutPower();
      assertThat(rig.start()).isTrue();
      assertThat(rig.clean).isTrue();
      rig.node.kill();
    }
  }

  private static void check(JournalRig rig, long seed) {
    rig.node.cutPower();
    assertThat(rig.start()).as("seed %s: %s", seed, rig.failures).isTrue();
    rig.node.cutPower();
    assertThat(rig.start()).isTrue();
    rig.acknowledged.forEach(
        (file, entries) -> {
          for (JournalEntry entry : entries) {
            assertThat(rig.found(entry))
                .as("seed %s, file %s at %s", seed, file, entry.position())
                .isEqualTo(entry.bytes().array());
          }
        });
  }
}
