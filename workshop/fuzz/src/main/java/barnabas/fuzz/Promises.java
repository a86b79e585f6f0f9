package barnabas.fuzz;

/// Turns a broken promise into a finding.
final class Promises {
  private Promises() {}

  static void require(boolean holds, String promise) {
    if (!holds) {
      throw new AssertionError("broken: " + promise);
    }
  }
}
