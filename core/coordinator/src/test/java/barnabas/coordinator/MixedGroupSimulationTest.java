package barnabas.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs [MixedGroupSimulation] over many seeds: with the consumer protocol, no partition ever has
/// two readers, and all members converge to their assignments. `-Dbarnabas.seeds=` and
/// `-Dtown.first=` choose the seeds.
@Tag("slow")
class MixedGroupSimulationTest {
  private static final int STEPS = 400;
  private final long first = Long.getLong("town.first", 1);
  private final long seeds = Long.getLong("barnabas.seeds", 60);

  @Test
  void noPartitionEverHasTwoReadersAndAllComeToTheirTarget() {
    assertThat(play(0)).as("partitions read in the end").isGreaterThan(seeds);
  }

  @Test
  void norWhileMembersOfTheClassicProtocolAreAmongThem() {
    assertThat(play(50)).as("partitions read in the end").isGreaterThan(seeds);
  }

  private long play(int classicPercent) {
    long moves = 0;
    for (long seed = first; seed < first + seeds; seed++) {
      MixedGroupSimulation town = new MixedGroupSimulation(seed, classicPercent);
      try {
        town.run(STEPS);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ", " + classicPercent + " % classic", e);
      }
      moves += town.moves();
    }
    return moves;
  }
}
