package barnabas.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs [ClassicGroupSimulation] over many seeds: live state equals replay, no stale generation
/// takes effect, acknowledged offsets persist, and every request is answered. `-Dbarnabas.seeds=`
/// and `-Dcrowd.first=` choose the seeds.
@Tag("slow")
class ClassicGroupSimulationTest {
  private static final int STEPS = 400;

  @Test
  void aCrowdFindsNoBrokenPromise() {
    long first = Long.getLong("crowd.first", 1);
    long seeds = Long.getLong("barnabas.seeds", 100);
    int generations = 0;
    int commits = 0;
    for (long seed = first; seed < first + seeds; seed++) {
      ClassicGroupSimulation crowd = new ClassicGroupSimulation(seed);
      try {
        crowd.run(STEPS);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
      generations += crowd.generations();
      commits += crowd.commits();
    }

    assertThat(generations).as("joins that came to something").isGreaterThan((int) seeds * 5);
    assertThat(commits).as("commits that were taken").isGreaterThan((int) seeds * 5);
  }

  @Test
  void theSameSeedGivesTheSameAnswers() {
    ClassicGroupSimulation one = new ClassicGroupSimulation(77);
    ClassicGroupSimulation other = new ClassicGroupSimulation(77);

    one.run(STEPS);
    other.run(STEPS);

    assertThat(one.hash()).isEqualTo(other.hash());
  }
}
