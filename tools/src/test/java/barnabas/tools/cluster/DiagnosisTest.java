package barnabas.tools.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.admin.cluster.ClusterHealth;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DiagnosisTest {
  private static final BrokerFacts SOUND =
      new BrokerFacts(
          1,
          "0.3.0",
          false,
          900,
          65_536,
          1 << 30,
          List.of(new BrokerFacts.Disk("/a", 1_000, 100)),
          new TreeMap<>());

  @Test
  void aSaturatedDiskIsNotOk() {
    var health =
        new ClusterHealth(
            null, true, List.of(), List.of("saturated", "hot"), List.of("saturated"), null);

    assertThat(
            DoctorCommand.table(Map.of("disks", List.of()), health, _ -> "ok", Map.of()).objects())
        .map(row -> row.values().toString())
        .containsExactly("[disks, hint, saturated]", "[health, hint, hot]");
  }

  @Test
  void onlyTheFirstProblemsOfAKindArePrinted() {
    List<Problem> problems =
        IntStream.range(0, 7)
            .mapToObj(
                i ->
                    new Problem(ProblemKind.TABLE_STOPPED, "t" + i, "t" + i, "why", "Fix.", 60_000))
            .toList();
    var text = new ByteArrayOutputStream();

    ProblemReport.print(new PrintStream(text, true, UTF_8), problems, false, 360_000);

    assertThat(text.toString(UTF_8).lines())
        .startsWith(
            "warning: t0: why.", "  since: 1970-01-01T00:01:00Z (5 min ago)", "  fix:   Fix.")
        .hasSize(16)
        .endsWith("and 2 more of this kind, which --all shows");
  }

  @Test
  void theCommandsOfARemedyGetTheOptionsThatNameTheCluster() {
    var text = new ByteArrayOutputStream();
    var out = new PrintStream(text, true, UTF_8);

    ProblemReport.remind(out, "", Stream.of("Run './barnabas tables list'."));
    ProblemReport.remind(out, "-b east:1", Stream.of("Free some space."));
    ProblemReport.remind(out, "-b west:1", Stream.of("Run 'barnabas tables list'."));

    assertThat(text.toString(UTF_8).lines())
        .singleElement()
        .asString()
        .startsWith("Add -b west:1 to");
  }

  @Test
  void eachCheckNamesTheBrokerThatDeviates() {
    var odd =
        new BrokerFacts(
            2,
            "0.2.0",
            false,
            -5_000,
            1_024,
            1 << 28,
            List.of(new BrokerFacts.Disk("/b", 1_000, 99)),
            new TreeMap<>(Map.of("log.retention.ms", "1", "broker.rack", "a")));

    var diagnosis = new Diagnosis(List.of(SOUND, odd));

    assertThat(diagnosis.ofReleases())
        .containsExactly("The brokers differ in the release: 0.2.0 on [2]; 0.3.0 on [1].");
    assertThat(diagnosis.ofLimits())
        .hasSize(2)
        .first()
        .asString()
        .startsWith("Broker 2 may open only 1024 files");
    assertThat(diagnosis.ofDisks())
        .singleElement()
        .asString()
        .startsWith("Broker 2")
        .contains("/b");
    assertThat(diagnosis.ofClocks()).singleElement().asString().contains("broker 2", "behind");
    assertThat(diagnosis.ofSettings())
        .containsExactly(
            "The brokers differ in log.retention.ms: 1 on [2]; unset on [1].",
            "Only some brokers have broker.rack.");
  }
}
