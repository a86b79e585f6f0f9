package barnabas.sim.mutant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the checkers: a product with one safeguard removed must be detected within a few seeds.
/// The test command runs the mutants that need few seeds; `./check mutants` runs all, from several
/// starting seeds.
@Tag("slow")
@Tag("simulator")
final class SafeguardTest {
  private static final int FEW = 10;

  @Test
  @Tag("long")
  void everyMissingSafeguardIsNoticed() {
    KillTable few = new KillTable(Safeguard::few, List.of(0L), FEW, KillTable.knownSeeds());

    assertThat(few.print(System.out)).isTrue();
  }

  @Test
  void aMutantThatSurvivesFailsUnlessItIsListedAsUndetected() {
    Safeguard first = Safeguards.all().getFirst();
    Map<String, Long> listed = Map.of(first.name(), KillTable.UNDETECTED);

    // Without seeds, every mutant survives.
    assertThat(new KillTable(first::equals, List.of(0L), 0, Map.of()).print(System.out)).isFalse();
    assertThat(new KillTable(first::equals, List.of(0L), 0, listed).print(System.out)).isTrue();
  }

  @Test
  void aFilterThatSelectsNoMutantIsRefused() {
    assertThatIllegalArgumentException().isThrownBy(() -> KillTable.of("4/3"));
  }

  @Test
  void everySafeguardIsStillThere() {
    for (Safeguard safeguard : Safeguards.all()) {
      new MutantBuild(safeguard).require();
    }
  }

  @Test
  void everyKnownSeedNamesASafeguard() {
    assertThat(Safeguards.all()).map(Safeguard::name).containsAll(KillTable.knownSeeds().keySet());
  }
}
