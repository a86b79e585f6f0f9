package barnabas.log.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimVolume;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

final class JournalErasureTest {
  private static final int SEEDS = Integer.getInteger("barnabas.seeds", 10);
  private static final long DELAY_MS = 200;

  /// The time within which a batch must be erased: twice the erase delay, plus the time for a
  /// reclaim.
  private static final long LIMIT_MS = 2 * DELAY_MS + 300;

  private static final JournalSettings SETTINGS = JournalRig.SMALL.withEraseDelayMs(DELAY_MS);

  @Test
  void noDeletedBatchStaysInTheJournalWhateverTheLoadAndTheRestarts() throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      JournalRig rig = new JournalRig(seed, SimTuning.CALM, SETTINGS.withBusyShare(seed % 3), 2);
      var random = rig.world.random();
      rig.node.medium(JournalRig.DISK).limit(new SimVolume(100_000_000, 3_000, 2_000_000));
      rig.start();
      for (int round = 0; round < 4; round++) {
        if (random.chance(50)) {
          rig.journal.finalized();
        }
        appendFor(rig, random.nextInt(300));
        rig.world.runFor(50);
        List<JournalEntry> old = List.copyOf(rig.acknowledged.get(0));
        rig.loop(0).post(() -> rig.writers.getFirst().erase(rig.node.wallMs()));
        if (random.chance(30)) {
          rig.node.cutPower();
          rig.start();
        }

        appendFor(rig, LIMIT_MS);

        for (String path : rig.journalFiles()) {
          String file = text(rig.node.medium(JournalRig.DISK).bytes(path));
          assertThat(old)
              .as("seed %s, %s", seed, path)
              .noneMatch(each -> file.contains(text(each.bytes())));
        }
      }
      rig.node.cutPower();
      rig.start();
      assertThat(rig.damages).as("seed %s", seed).isEmpty();
      assertThat(rig.acknowledged.get(0))
          .allSatisfy(each -> assertThat(rig.found(each)).isEqualTo(each.bytes().array()));
    }
  }

  /// At a random rate, from none to one that fills several files.
  private static void appendFor(JournalRig rig, long durationMs) {
    var random = rig.world.random();
    int percent = random.chance(30) ? 0 : random.nextInt(random.chance(50) ? 5 : 60);
    for (long ms = 0; ms < durationMs; ms++) {
      if (random.chance(percent)) {
        rig.append(random.nextInt(2), 32 + random.nextInt(2_000));
      }
      rig.world.runFor(1);
    }
  }

  private static String text(ByteBuffer bytes) {
    return ISO_8859_1.decode(bytes.duplicate().rewind()).toString();
  }
}
