package barnabas.chaos.scenario;

import java.io.IOException;

/// What a broker and its clients go through.
public sealed interface Scenario permits KillScenario, DamageScenario, TransactionScenario {
  /// @param seconds how long it lasts, without its end
  /// @param restMs how long the broker is left alone between two things that befall it, on average
  /// @throws barnabas.sim.check.Violation if a promise was broken that no checker looks at
  void play(long seconds, int restMs) throws IOException, InterruptedException;

  /// Ends its clients at once, after a violation.
  void abandon() throws InterruptedException;
}
