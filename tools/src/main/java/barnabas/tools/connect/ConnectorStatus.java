package barnabas.tools.connect;

import barnabas.tools.output.JsonValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A connector's status, merged from the reports of all workers. Each worker counts only the tasks
/// that it runs.
///
/// @param reports at least one
record ConnectorStatus(List<JsonValue> reports) {
  static final String RUNNING = "RUNNING";
  static final String FAILED = "FAILED";

  /// The connector itself, which only plans the tasks, or one of its tasks.
  ///
  /// @param task -1 for the connector
  /// @param reason empty unless it has failed or cannot make progress
  record Part(
      int task,
      String state,
      String worker,
      String reason,
      long records,
      double rate,
      long restarts) {}

  /// All connectors, by name.
  static List<ConnectorStatus> all(List<ConnectRest> workers) {
    Map<String, List<JsonValue>> byName = new TreeMap<>();
    for (ConnectRest worker : workers) {
      for (JsonValue report : worker.get("/barnabas/connectors").elements()) {
        byName.computeIfAbsent(report.at("name").text(), _ -> new ArrayList<>()).add(report);
      }
    }
    return byName.values().stream().map(ConnectorStatus::new).toList();
  }

  static @Nullable ConnectorStatus of(List<ConnectRest> workers, String name) {
    return all(workers).stream().filter(one -> one.name().equals(name)).findFirst().orElse(null);
  }

  String name() {
    return text("name");
  }

  /// `type` or `version`.
  String text(String field) {
    return reports.getFirst().at(field).text();
  }

  /// `lag`, `lagMs` or `deadLetters`; null if no worker knows it.
  @Nullable Long number(String field) {
    return reports.stream()
        .map(report -> report.at(field).number())
        .filter(Objects::nonNull)
        .map(Number::longValue)
        .findFirst()
        .orElse(null);
  }

  boolean takesSnapshot() {
    return state().equals(RUNNING)
        && reports.stream().anyMatch(report -> report.at("takesSnapshot").text().equals("true"));
  }

  /// The connector, and then its tasks.
  List<Part> parts() {
    return reports.getFirst().at("parts").elements().stream().map(this::part).toList();
  }

  List<Part> tasks() {
    return parts().stream().filter(part -> part.task() >= 0).toList();
  }

  /// The worst state among the connector and its tasks.
  String state() {
    List<String> states = parts().stream().map(Part::state).toList();
    return Stream.of(FAILED, "RESTARTING", "UNASSIGNED")
        .filter(states::contains)
        .findFirst()
        .orElse(states.getFirst());
  }

  /// The reason for the first failure; empty if there is none.
  String reason() {
    return parts().stream().map(Part::reason).filter(one -> !one.isEmpty()).findFirst().orElse("");
  }

  double sum(Function<Part, Number> of) {
    return parts().stream().map(of).mapToDouble(Number::doubleValue).sum();
  }

  private Part part(JsonValue part) {
    String task = part.at("task").text();
    return new Part(
        Integer.parseInt(task),
        part.at("state").text(),
        part.at("worker").text(),
        reason(task),
        (long) total(task, "records"),
        total(task, "rate"),
        (long) total(task, "restarts"));
  }

  /// Only a task's own worker knows why a running task cannot make progress.
  private String reason(String task) {
    return views(task)
        .map(part -> part.at("reason").text())
        .filter(one -> !one.isEmpty())
        .findFirst()
        .orElse("");
  }

  /// One task, as each worker sees it.
  private Stream<JsonValue> views(String task) {
    return reports.stream()
        .flatMap(report -> report.at("parts").elements().stream())
        .filter(part -> part.at("task").text().equals(task));
  }

  private double total(String task, String field) {
    return views(task)
        .map(part -> part.at(field).number())
        .filter(Objects::nonNull)
        .mapToDouble(Number::doubleValue)
        .sum();
  }
}
