package barnabas.tables.writer;

import barnabas.admin.text.Counts;
import barnabas.tables.catalog.TableStatus;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import java.util.ArrayList;
import java.util.List;

/// The entries of the cluster's health for one table.
final class TableProblems {
  /// A few bad records are a problem for this long, so that the health recovers by itself.
  private static final long RECENT_MS = 3_600_000;

  private TableProblems() {}

  static List<Problem> of(TableStatus status, long nowMs) {
    String topic = status.topic();
    List<Problem> found = new ArrayList<>();
    if (status.state() == TableStatus.State.FAILED || status.state() == TableStatus.State.BLOCKED) {
      found.add(stopped(status));
    }
    TableStatus.Contents table = status.contents();
    if (status.rejected() instanceof TableStatus.Rejected rejected
        && (table.errors() > table.rows() || nowMs - rejected.newestMs() < RECENT_MS)) {
      found.add(
          new Problem(
              ProblemKind.TABLE_REJECTING,
              topic,
              "The table of %s has rejected %s, and has %s"
                  .formatted(
                      topic, Counts.of(table.errors(), "record"), Counts.of(table.rows(), "row")),
              rejected.commonest().text(),
              ("'./barnabas tables errors %s' lists all reasons, of which this is the commonest. "
                      + (table.mode().equals("changes")
                          ? "Correct the row in the database, or the connector's settings. The table gets the row with its next change."
                          : "Correct the producer, or write the table again with other settings. For example, './barnabas tables rewrite %1$s --columns \"NAME TYPE\" --infer' changes the type of a column of plain JSON."))
                  .formatted(topic)));
    }
    if (status.warning() instanceof String warning) {
      found.add(
          new Problem(
              ProblemKind.TABLE_VALUES_SUSPECT,
              topic,
              "The table of %s probably has wrong values".formatted(topic),
              warning,
              "'./barnabas tables rewrite %s --timestamp-unit UNIT' writes the table again with another unit: seconds, millis, micros or nanos."
                  .formatted(topic)));
    }
    return found;
  }

  private static Problem stopped(TableStatus status) {
    boolean blocked = status.state() == TableStatus.State.BLOCKED;
    String remedy =
        !blocked
            ? "The writer keeps trying, and goes on once the cause is gone. './barnabas tables describe %s' shows its settings. If a rewrite has failed, './barnabas tables rewrite %1$s --cancel' ends it."
            : status.resumeToken().isEmpty()
                ? "'./barnabas tables rewrite %s' writes the table again from the topic."
                : "'./barnabas tables resume %s' accepts the loss. Otherwise do what the reason says; if it names no remedy, './barnabas tables rewrite %1$s' writes the table again from the topic.";
    return new Problem(
        ProblemKind.TABLE_STOPPED,
        status.topic(),
        "The table of %s %s".formatted(status.topic(), blocked ? "is blocked" : "has failed"),
        status.reason(),
        remedy.formatted(status.topic()),
        status.sinceMs() > 0 ? status.sinceMs() : Problem.UNKNOWN);
  }
}
