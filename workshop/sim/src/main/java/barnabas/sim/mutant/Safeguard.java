package barnabas.sim.mutant;

import barnabas.sim.scenario.Seeds;
import java.util.List;
import java.util.Locale;

/// Something that the product does so that a promise holds, and how it is taken away.
///
/// @param words what it is
/// @param few whether so few seeds show it that the test command plays them
/// @param off what is changed in the product's class files
/// @param unsynced syncs of files whose path matches do nothing; empty for none
/// @param firstSeed where the seeds begin whose stories can show it
public record Safeguard(
    String words, boolean few, List<Mutation> off, String unsynced, long firstSeed) {

  /// One that is seen soon to be gone.
  static Safeguard soon(String words, Mutation... off) {
    return new Safeguard(words, true, List.of(off), "", 0);
  }

  /// One that takes more seeds.
  static Safeguard late(String words, Mutation... off) {
    return new Safeguard(words, false, List.of(off), "", 0);
  }

  /// The syncs of some files.
  static Safeguard unsynced(String words, String paths) {
    return new Safeguard(words, true, List.of(), paths, 0);
  }

  /// The same for the stories of another range of seeds.
  Safeguard in(Seeds range) {
    return new Safeguard(
        range.name().toLowerCase(Locale.ROOT) + ": " + words, few, off, unsynced, range.first());
  }
}
