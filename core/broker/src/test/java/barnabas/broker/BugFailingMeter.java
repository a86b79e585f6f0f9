package barnabas.broker;

import barnabas.sim.ports.SimWorld;
import barnabas.world.Meter;
import java.util.function.BooleanSupplier;

/// A meter that fails the test when the broker counts a bug. The broker contains a handler's
/// exception by closing the connection, which a test could otherwise mistake for a refusal.
///
/// @param expected whether the test provokes bugs on purpose
record BugFailingMeter(Meter meter, SimWorld world, BooleanSupplier expected) implements Meter {
  static final String BUGS = "broker_bugs";

  @Override
  public Counter counter(String name, String... labels) {
    Counter counter = meter.counter(name, labels);
    if (!name.equals(BUGS)) {
      return counter;
    }
    return amount -> {
      counter.add(amount);
      if (!expected.getAsBoolean()) {
        // In the loop's next turn, after the broker has logged the exception.
        world.running().post(BugFailingMeter::fail);
      }
    };
  }

  @Override
  public Timing timing(String name, String... labels) {
    return meter.timing(name, labels);
  }

  private static void fail() {
    throw new AssertionError("the broker caught a bug; -Dtest.log=error shows the exception");
  }
}
