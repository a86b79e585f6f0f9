package barnabas.compat.harness;

import barnabas.harness.Wait;
import java.io.PrintStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The named scenarios of one suite, in order, with the assertions that they use.
public final class Scenarios {

  public static final long DEADLINE_S = 30;

  /// The timeout for steps that start new processes, or wait for the sessions of killed ones to
  /// expire.
  public static final long RECOVERY_S = 180;

  /// One use case.
  public interface Scenario {
    void run() throws Exception;
  }

  private final Map<String, Scenario> scenarios = new LinkedHashMap<>();
  private final PrintStream report;

  public Scenarios() {
    this(System.out);
  }

  /// @param report takes a line for each scenario
  public Scenarios(PrintStream report) {
    this.report = report;
  }

  public void add(String name, Scenario scenario) {
    check(scenarios.put(name, scenario) == null, "duplicate scenario name: " + name);
  }

  /// Plays all, prints a line for each, and ends the process.
  ///
  /// @param only plays those whose name has this in it
  public void play(String only) {
    boolean failed = false;
    for (Map.Entry<String, Scenario> scenario : scenarios.entrySet()) {
      if (scenario.getKey().contains(only)) {
        failed |= !passes(scenario.getKey(), scenario.getValue());
      }
    }
    System.exit(failed ? 1 : 0);
  }

  private boolean passes(String name, Scenario scenario) {
    try {
      scenario.run();
      report.println("PASS " + name);
      return true;
    } catch (Exception | AssertionError e) {
      String why = e.toString().replace('\n', ' ');
      report.println("FAIL " + name + ": " + why + " at " + where(e));
      return false;
    }
  }

  private static String where(Throwable problem) {
    for (StackTraceElement element : problem.getStackTrace()) {
      boolean ours = element.getClassName().startsWith("barnabas.compat.");
      if (ours && !element.getClassName().equals(Scenarios.class.getName())) {
        return element.getFileName() + ":" + element.getLineNumber();
      }
    }
    return "?";
  }

  public static void check(boolean holds, String otherwise) {
    if (!holds) {
      throw new AssertionError(otherwise);
    }
  }

  public static void equal(@Nullable Object actual, @Nullable Object expected) {
    check(Objects.deepEquals(actual, expected), "was " + actual + ", expected " + expected);
  }

  /// Checks that an action throws this exception, directly or as a cause.
  public static void failsWith(Class<? extends Exception> expected, Scenario action) {
    try {
      action.run();
    } catch (Exception e) {
      check(expected.isInstance(e) || expected.isInstance(e.getCause()), "failed with " + e);
      return;
    }
    throw new AssertionError("no " + expected.getSimpleName());
  }

  /// Asks until the answer is yes, with pauses that leave the cores to those who bring it about.
  public static <E extends Exception> void await(String what, Wait.Condition<E> holds) throws E {
    await(what, DEADLINE_S, holds);
  }

  public static <E extends Exception> void await(
      String what, long deadlineS, Wait.Condition<E> holds) throws E {
    Wait.until(what, Duration.ofSeconds(deadlineS), holds);
  }
}
