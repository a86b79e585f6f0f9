package barnabas.compat.standby;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.Flights;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Checkout;
import barnabas.compat.harness.Scenarios;
import barnabas.compat.harness.Suites;
import barnabas.harness.Program;
import barnabas.harness.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An exactly-once Flink job with two subtasks counts the flights through a promotion that loses
/// records, a rejoin and a switch back. The test decides when it takes a checkpoint.
@Tag("long")
@Timeout(900)
class FlinkStandbyTest {
  private static final Path JARS = Checkout.TARGET.resolve("flink").toAbsolutePath();
  private static final int STEP = 2_000;

  private final List<RunningClient> jobs = new ArrayList<>();
  @TempDir Path folder;
  private List<String> flights = List.of();
  private int sent;

  @AfterEach
  void killJobs() {
    jobs.forEach(RunningClient::close);
  }

  @ParameterizedTest
  @ValueSource(strings = {"INCREMENTING", "POOLING"})
  void eachFlightIsCountedOnce(String naming) throws Exception {
    Suites.jars(Checkout.ROOT.resolve("workshop/compat/clients/flink"), JARS).prepare();
    var all = Flights.all();
    flights =
        IntStream.range(0, all.size())
            .mapToObj(i -> all.get(i).get("origin").asText() + " " + i)
            .toList();
    try (Broker east = Broker.start();
        Broker west = Broker.start()) {
      Cli.of(east).run("topics create flights --partitions 4");
      Cli.of(east).run("topics create counts --partitions 4");
      start(east, naming);
      countMore(east);
      String copied = countMore(east);
      send(east);
      Cli.of(west).run("standby follow --once --from " + east.address());
      List<String> ahead = List.of(countMore(east), countMore(east));
      String idle = checkpoint();
      east.node().kill();
      killJobs();

      Cli.of(west).run("standby promote --execute");
      // It is ahead too, but has no transaction to commit again. So an operator must avoid it.
      try (RunningClient job = start(west, naming, idle)) {
        assertThat(job.errors()).isEmpty();
      }
      for (String checkpoint : ahead.reversed()) {
        assertThat(start(west, naming, checkpoint).errors().toString())
            .contains("InvalidPidMappingException");
      }
      assertThat(start(west, naming, copied).errors()).isEmpty();
      countMore(west);

      east.killAndRestart();
      Path saved = folder.resolve("unsent");
      Cli.of(east).run("standby rejoin --execute --from " + west.address() + " --save " + saved);
      Cli.of(west).run("produce flights --json --file " + saved.resolve("flights.jsonl"));
      Cli.of(east).run("standby follow --once --from " + west.address());
      String last = countMore(west);
      send(west);
      Cli.of(east).run("standby switch --execute --from " + west.address());
      killJobs();

      assertThat(start(east, naming, last).errors()).isEmpty();
      while (sent < flights.size()) {
        countMore(east);
      }
      assertThat(Records.committed(east, "flights")).hasSameSizeAs(flights).doesNotHaveDuplicates();
    }
  }

  /// Returns when the job runs, or has failed.
  private RunningClient start(Broker broker, String naming, String... checkpoint)
      throws IOException {
    List<String> java =
        Suites.jvm(Suites.classes() + ":" + JARS + "/*", "barnabas.compat.flink.FlightCounts");
    var job =
        new RunningClient(
            "flight-counts",
            Program.with(
                Program.with(java, broker.address(), naming, folder.toString()), checkpoint));
    jobs.add(job);
    Scenarios.await(
        "the job's start", Scenarios.RECOVERY_S, () -> job.hasEnded() || !job.results().isEmpty());
    return job;
  }

  /// Sends flights, and waits for their uncommitted results.
  private void send(Broker broker) {
    List<String> next = flights.subList(sent, sent += STEP);
    Cli.of(broker).runWithInput(String.join("\n", next) + "\n", "produce flights");
    List<String> stored = Records.committed(broker, "flights");
    await(
        "the results",
        () ->
            Records.uncommitted(broker, "counts").stream()
                .map(FlinkStandbyTest::flightOf)
                .collect(Collectors.toSet())
                .containsAll(stored));
  }

  /// Sends flights, and checks all results after a checkpoint, whose path it returns.
  private String countMore(Broker broker) throws IOException {
    send(broker);
    String path = checkpoint();
    List<String> stored = Records.committed(broker, "flights").stream().sorted().toList();
    await("the commit", () -> Records.committed(broker, "counts").size() >= stored.size());

    List<String> results = Records.committed(broker, "counts");
    assertThat(results.stream().map(FlinkStandbyTest::flightOf).sorted().toList())
        .isEqualTo(stored);
    results.stream()
        .map(each -> each.split(" ", -1))
        .collect(
            Collectors.groupingBy(
                words -> words[0],
                Collectors.mapping(words -> Integer.valueOf(words[2]), Collectors.toList())))
        .forEach(
            (origin, counts) ->
                assertThat(counts.stream().sorted().toList())
                    .as(origin)
                    .isEqualTo(IntStream.rangeClosed(1, counts.size()).boxed().toList()));
    return path;
  }

  private String checkpoint() throws IOException {
    RunningClient job = jobs.getLast();
    int before = job.results().size();
    job.sendLine();
    await("the checkpoint", () -> job.results().size() > before);
    return job.results().getLast();
  }

  private void await(String what, Wait.Condition<RuntimeException> condition) {
    Scenarios.await(
        what,
        Scenarios.RECOVERY_S,
        () -> {
          assertThat(jobs.getLast().errors()).isEmpty();
          return condition.holds();
        });
  }

  private static String flightOf(String result) {
    return result.substring(0, result.lastIndexOf(' '));
  }
}
