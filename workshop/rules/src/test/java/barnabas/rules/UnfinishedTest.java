package barnabas.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Proves that nothing in the sources is marked as unfinished, switched off or timed by sleeping.
class UnfinishedTest {

  /// Written in two parts so that this file does not find itself.
  private static final List<String> FORBIDDEN =
      List.of(
          "TO" + "DO",
          "FIX" + "ME",
          "@Dis" + "abled",
          "assume" + "True(",
          "Thread.sl" + "eep",
          "UnsupportedOperation" + "Exception(\"not",
          "System.err.print" + "ln(\"DEBUG");

  private static final Pattern SLEEPS_OR_SKIPS =
      Pattern.compile("parkNanos\\(|parkUntil\\(|\\.sleep\\(|api\\.Assumptions");

  /// The only test classes that may sleep or skip, each with its reason.
  private static final Map<String, String> EXCEPTIONS =
      Map.of(
          "ActivityReader", "plays a slow consumer",
          "ScriptedSql", "plays a query that has no rows within the caller's timeout",
          "StoredWorkload", "lets a segment of an earlier release age by the machine's clock",
          "ChaosTest", "reports the faults that it skips on a machine without root",
          "Samples", "shows that the test queue reports a skipped test",
          "Release", "skips in a clone without history, which ./check counts as a failure in CI");

  /// A test that has to wait for another process uses `Wait.poll`, which has a timeout.
  @Test
  void testsNeitherSleepNorSkipThemselves() {
    List<String> found =
        Sources.java().stream()
            .filter(file -> Sources.ROOT.relativize(file).toString().contains("/src/test/"))
            .filter(file -> SLEEPS_OR_SKIPS.matcher(Sources.read(file)).find())
            .map(file -> file.getFileName().toString().replace(".java", ""))
            .toList();

    assertThat(found).containsExactlyInAnyOrderElementsOf(EXCEPTIONS.keySet());
  }

  @Test
  void sourcesHoldNoMarkOfUnfinishedWork() {
    for (Path file : Sources.java()) {
      assertThat(Sources.read(file))
          .as("%s", Sources.ROOT.relativize(file))
          .doesNotContain(FORBIDDEN);
    }
  }
}
