package barnabas.bench;

import static barnabas.bench.Target.Bound.AT_LEAST;
import static barnabas.bench.Target.Bound.AT_MOST;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TargetsTest {
  @Test
  void theRowsOfAllTargetsCanBeSelected() {
    Options options = Options.parse(new String[] {"--rows", "targets"});

    Stream<String> selected =
        Stream.concat(
            options.rows().stream().map(Row::name),
            options.clusterRows().stream().map(ClusterRow::name));

    assertThat(selected)
        .containsExactlyInAnyOrderElementsOf(
            Targets.all().stream().map(Target::row).distinct().toList());
  }

  @Test
  void theTableJudgesRatiosAndFiguresAndCountsWhatIsMissing() throws IOException {
    var results = new Results(false, null);
    results.row("a", Contender.KAFKA, Map.of("MB/s", 100.0, "CPU", 4.0));
    results.row("a", Contender.BARNABAS, Map.of("MB/s", 200.0, "CPU", 2.0, "µs", 50.0));
    List<Target> targets =
        List.of(
            new Target("a", "MB/s", true, AT_LEAST, 2),
            new Target("a", "MB/s", false, AT_LEAST, 500),
            new Target("a", "CPU", true, AT_MOST, 0.45),
            new Target("a", "µs", false, AT_MOST, 60),
            new Target("a", "µs", true, AT_MOST, 1),
            new Target("b", "MB/s", true, AT_LEAST, 1));
    var out = new ByteArrayOutputStream();

    Targets.print(targets, results, new PrintStream(out, true, UTF_8));

    assertThat(targets.stream().map(target -> target.holds(results)))
        .containsExactly(true, false, false, true, false, false);
    assertThat(out.toString(UTF_8))
        .contains("| ≥ ×2 | yes |", "| ≥ 500 | **no** |", "| ≤ ×0.45 | **no** |", "| ≤ 60 | yes |")
        .contains("Targets: 2 met, 2 missed, 2 not measured.");
  }

  @Test
  void aLoadMayMeetItsRateBesideTheFloorInstead() throws IOException {
    String row = ProduceRow.SIX_PARTITIONS.name();
    var results = new Results(false, null);
    results.row(row, Contender.KAFKA, Map.of(Row.MB_PER_SECOND, 100.0));
    results.row(row, Contender.BARNABAS, Map.of(Row.MB_PER_SECOND, 114.0));
    results.row(row, Contender.FLOOR, Map.of(Row.MB_PER_SECOND, 120.0));
    var out = new ByteArrayOutputStream();

    Targets.print(Targets.all(), results, new PrintStream(out, true, UTF_8));

    assertThat(out.toString(UTF_8))
        .contains("| ×1.14, ×0.95 of the floor | ≥ ×1.3 or ≥ ×0.9 of the floor | yes |");
  }

  @Test
  void aDrawnLoadIsRepeatableAndHasTheTargetsOfItsDisk() {
    Options options = Options.parse(new String[] {"--volume", "gp3", "--rows", "random:7"});

    assertThat(options.rows()).containsExactly(ProduceRow.random(7));
    assertThat(Targets.of(options))
        .filteredOn(target -> target.row().startsWith("random:7,"))
        .map(Target::unit)
        .containsExactly(Row.MB_PER_SECOND, Meter.WRITTEN_PER_BYTE);
  }

  @Test
  void theChartShowsOnlyFiguresThatBothBrokersHave() throws IOException {
    var results = new Results(false, null);
    results.row(Targets.PIPELINED, Contender.KAFKA, Map.of(Row.MB_PER_SECOND, 100.0));
    results.row(Targets.PIPELINED, Contender.BARNABAS, Map.of(Row.MB_PER_SECOND, 200.0));
    results.row(Targets.SIX_BATCHES, Contender.BARNABAS, Map.of(Row.MB_PER_SECOND, 900.0));

    assertThat(HeadlineChart.of(results))
        .contains(Targets.PIPELINED, "width='190'", "width='380'")
        .doesNotContain(Targets.SIX_BATCHES);
  }
}
