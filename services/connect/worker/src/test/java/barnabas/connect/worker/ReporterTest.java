package barnabas.connect.worker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.connect.worker.Report.Part;
import barnabas.process.Message.Kind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReporterTest {
  private final List<String> log = new ArrayList<>();
  private final Reporter telling =
      new Reporter(
          (kind, fields) -> {
            if (kind == Kind.INFO || kind == Kind.WARN) {
              log.add(fields[0]);
            }
          },
          "here");

  @Test
  void onlyChangesOnThisWorkerAreLogged() {
    telling.report(sink("here", 0, 0, 0), 0);
    telling.report(sink("here", 0, 0, 0), Reporter.SUMMARY_MS);
    telling.report(sink("there", 0, 0, 0), 2 * Reporter.SUMMARY_MS);

    assertThat(log)
        .containsExactly(
            "task 0 of connector s is RUNNING", "task 0 of connector s has left this worker");
  }

  @Test
  void eachMinuteWithWorkHasItsRateLagAndNewDeadLetters() {
    telling.report(sink("here", 600, 7, 2), Reporter.SUMMARY_MS);
    telling.report(sink("here", 660, 0, 2), 2 * Reporter.SUMMARY_MS);

    assertThat(log)
        .endsWith(
            "connector s: 600 records in 60 s, 10.0 a second, lag 7 records",
            "connector s has 2 dead letters",
            "connector s: 60 records in 60 s, 1.0 a second, lag 0 records");
  }

  private static List<Report> sink(String worker, long records, long lag, long deadLetters) {
    var task = new Part(0, "RUNNING", worker, null, records, 0, 0);
    return List.of(new Report("s", "sink", "1", List.of(task), lag, null, deadLetters, false));
  }
}
