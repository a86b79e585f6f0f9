package barnabas.connect.worker;

import barnabas.connect.worker.Report.Part;
import barnabas.process.Message.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Turns the reports for this worker's connectors and tasks into metrics, problems and broker log
/// lines. Owned by the thread of [ConnectorMonitor].
final class Reporter {
  static final String FAILED = "FAILED";
  static final long SUMMARY_MS = 60_000;

  private final BiConsumer<Kind, String[]> broker;
  private final String worker;

  /// By [#name].
  private Map<String, String> states = Map.of();

  /// By connector: its figures at the last summary.
  private Map<String, Figures> summarized = Map.of();

  private long summaryMs;

  private record Figures(long records, long deadLetters) {}

  Reporter(BiConsumer<Kind, String[]> broker, String worker) {
    this.broker = broker;
    this.worker = worker;
  }

  static String name(String connector, Part part) {
    return (part.task() == Part.CONNECTOR ? "" : "task " + part.task() + " of ")
        + "connector "
        + connector;
  }

  void report(List<Report> reports, long nowMs) {
    reportChanges(reports);
    if (nowMs - summaryMs >= SUMMARY_MS) {
      summarize(reports, nowMs - summaryMs);
      summaryMs = nowMs;
    }
    reports.forEach(this::sample);
    send(Kind.HEARTBEAT);
  }

  /// Adds a problem to the next [#report].
  void reportSkipping(String connector, Part part) {
    send(
        Kind.HEALTH,
        "connector_skipping",
        connector,
        "The %s skips most of its records".formatted(name(connector, part)),
        "a converter, a transform or the connector refuses them, and errors.tolerance is all",
        "A dead letter's headers have the reason. './barnabas connect describe %s' shows the dead-letter topic and the converters."
            .formatted(connector),
        "-1");
  }

  /// Failures are logged when their restart is scheduled.
  private void reportChanges(List<Report> reports) {
    Map<String, String> now = new HashMap<>();
    for (Report report : reports) {
      for (Part part : own(report)) {
        String name = name(report.name(), part);
        String state = part.state() + (part.reason() == null ? "" : ", but " + part.reason());
        now.put(name, state);
        if (!state.equals(states.get(name)) && !part.state().equals(FAILED)) {
          send(part.reason() == null ? Kind.INFO : Kind.WARN, name + " is " + state);
        }
      }
    }
    states.keySet().stream()
        .filter(name -> !now.containsKey(name))
        .sorted()
        .forEach(name -> send(Kind.INFO, name + " has left this worker"));
    states = now;
  }

  /// Logs nothing for an idle connector.
  private void summarize(List<Report> reports, long passedMs) {
    Map<String, Figures> now = new HashMap<>();
    for (Report report : reports) {
      var figures =
          new Figures(
              own(report).stream().mapToLong(Part::records).sum(), orZero(report.deadLetters()));
      Figures before = summarized.getOrDefault(report.name(), new Figures(0, 0));
      now.put(report.name(), figures);
      // A task that starts again counts from 0.
      long records =
          figures.records() - (figures.records() < before.records() ? 0 : before.records());
      if (records > 0 || orZero(report.lag()) > 0) {
        send(Kind.INFO, summary(report, records, passedMs));
      }
      if (figures.deadLetters() > before.deadLetters()) {
        send(
            Kind.WARN,
            "connector %s has %d dead letters".formatted(report.name(), figures.deadLetters()));
      }
    }
    summarized = now;
  }

  private static String summary(Report report, long records, long passedMs) {
    return String.format(
        Locale.ROOT,
        "connector %s: %d records in %d s, %.1f a second%s%s",
        report.name(),
        records,
        passedMs / 1_000,
        records * 1_000.0 / passedMs,
        report.lag() == null ? "" : ", lag " + report.lag() + " records",
        report.lagMs() == null ? "" : ", lag " + report.lagMs() + " ms");
  }

  private void sample(Report report) {
    String name = report.name();
    for (Part part : own(report)) {
      String task = part.task() == Part.CONNECTOR ? "connector" : "" + part.task();
      String state = part.state().toLowerCase(Locale.ROOT);
      sample("connect_state", 1L, name, "task", task, "state", state);
      if (part.state().equals(FAILED) || part.reason() != null) {
        reportProblem(name, part);
      }
      sample("connect_restarts", part.restarts(), name, "task", task);
      if (part.task() != Part.CONNECTOR) {
        sample("connect_records", part.records(), name, "task", task);
      }
    }
    if (!own(report).isEmpty()) {
      double rate = own(report).stream().mapToDouble(Part::rate).sum();
      sample("connect_records_per_minute", Math.round(60 * rate), name);
    }
    sample("connect_lag_records", report.lag(), name);
    sample("connect_source_lag_milliseconds", report.lagMs(), name);
    sample("connect_dead_letters", report.deadLetters(), name);
  }

  private void reportProblem(String connector, Part part) {
    boolean failed = part.state().equals(FAILED);
    send(
        Kind.HEALTH,
        "connector_failing",
        connector,
        "The %s %s".formatted(name(connector, part), failed ? "has failed" : "is not working"),
        part.reason() == null ? "the worker's log says why" : part.reason(),
        "The worker keeps trying. './barnabas connect describe %s' shows the tasks; remove the cause, or correct the connector's config."
            .formatted(connector),
        "-1");
  }

  private void sample(String metric, @Nullable Long value, String connector, String... labels) {
    if (value != null) {
      List<String> fields = new ArrayList<>(List.of("" + value, metric, "connector", connector));
      fields.addAll(List.of(labels));
      send(Kind.SAMPLE, fields.toArray(String[]::new));
    }
  }

  private List<Part> own(Report report) {
    return report.parts().stream().filter(part -> part.worker().equals(worker)).toList();
  }

  private void send(Kind kind, String... fields) {
    broker.accept(kind, fields);
  }

  private static long orZero(@Nullable Long value) {
    return value == null ? 0 : value;
  }
}
