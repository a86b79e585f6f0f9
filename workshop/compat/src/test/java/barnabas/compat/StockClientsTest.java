package barnabas.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Suite;
import barnabas.compat.harness.Suites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Proves that stock clients work with the built broker: each quick suite runs its scenarios in a
/// process of its own at a broker of its own, and each scenario is a test. What is known not to
/// pass has to go on so, or its reason is idle. A client that can't be installed fails.
///
/// Clients wait more than they compute, so several suites are played at a time.
@Execution(ExecutionMode.CONCURRENT)
class StockClientsTest {

  /// Most other clients are built on one of these two.
  private static final Set<String> MAIN = Set.of("java-4.4.0", "librdkafka");

  /// The suite in which every client reads many kinds of log. It starts eight clients, so it has a
  /// test of its own.
  private static final String SHAPES = "shapes";

  /// These start many JVMs or a large one, and use the Java client that other suites cover.
  private static final Set<String> COSTLY = Set.of("cluster-tools", "secured", "spring-kafka");

  @TestFactory
  Stream<DynamicContainer> theJavaClientAndLibrdkafkaBehaveAsDocumented() {
    return quickSuites(MAIN::contains);
  }

  @TestFactory
  @Tag("slow")
  Stream<DynamicContainer> otherClientsBehaveAsDocumented() {
    return quickSuites(
        name -> !MAIN.contains(name) && !COSTLY.contains(name) && !name.equals(SHAPES));
  }

  @TestFactory
  @Tag("long")
  Stream<DynamicContainer> furtherToolsAndFrameworksBehaveAsDocumented() {
    return quickSuites(COSTLY::contains);
  }

  @TestFactory
  @Tag("long")
  Stream<DynamicContainer> everyClientReadsTheSameRecordsFromEachKindOfLog() {
    return quickSuites(SHAPES::equals);
  }

  private static Stream<DynamicContainer> quickSuites(Predicate<String> names) {
    String only = System.getProperty("compat.suites", "");
    return Suites.all().stream()
        .filter(suite -> suite.pace() == Suite.Pace.QUICK && suite.name().contains(only))
        .filter(suite -> names.test(suite.name()))
        .map(
            suite ->
                DynamicContainer.dynamicContainer(
                    suite.name(), Stream.of(suite).flatMap(StockClientsTest::scenarios)));
  }

  private static Stream<DynamicTest> scenarios(Suite suite) {
    Suite.Results played;
    Differences known;
    String page;
    try (Broker broker = Broker.start()) {
      played = suite.play(Main.BARNABAS, broker.address());
      known = Differences.read();
      page = Files.readString(Page.FILE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    var tests = new ArrayList<DynamicTest>();
    for (Suite.Result result : played.results()) {
      tests.add(dynamicTest(result.scenario(), () -> passes(suite, result, known, played)));
    }
    tests.add(
        dynamicTest(
            "the page has each of them",
            () ->
                assertThat(page)
                    .contains("## " + suite.name())
                    .contains(played.results().stream().map(Suite.Result::scenario).toList())));
    return tests.stream();
  }

  private static void passes(
      Suite suite, Suite.Result result, Differences known, Suite.Results played) {
    var why = known.why(suite.name(), result.scenario(), Main.BARNABAS);
    assertThat(result.passed())
        .as("%s%n%s%n%s", result.why(), why.orElse(""), played.output())
        .isEqualTo(why.isEmpty());
  }
}
