package barnabas.tools.sql;

import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.tools.output.Json;
import barnabas.tools.output.JsonValue;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import java.io.BufferedReader;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Prints the response of `/query-stream`. Owned by the thread that reads it; other threads may
/// query its state and [#mute] it.
final class SqlRows {
  /// A DOUBLE with more zeros than this keeps its exponent.
  private static final int PLAIN_SCALE_MAX = 20;

  private final Terminal terminal;
  private final boolean json;
  private final boolean prompt;
  private List<String> names = List.of();
  private List<String> types = List.of();
  private @Nullable SqlColumns columns;
  private long rowCount;
  private long problemCount;
  private @Nullable JsonValue tally;

  /// The id of a query that does not end by itself.
  private volatile @Nullable String id;

  private volatile boolean quiet = true;
  private volatile boolean muted;

  SqlRows(Terminal terminal, boolean json, boolean prompt) {
    this.terminal = terminal;
    this.json = json;
    this.prompt = prompt;
  }

  /// Prints until the response ends or standard output is closed.
  void print(BufferedReader in) throws IOException {
    String first = in.readLine();
    begin(JsonValue.of(first == null ? "" : first));
    try {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (!(muted && line.startsWith("["))) {
          take(JsonValue.of(line));
        }
        if ((rowCount % 1_000 == 0 || !in.ready()) && !flush()) {
          return;
        }
      }
      if (!json && columns == null && !muted) {
        columns = new SqlColumns(terminal.out(), names);
      }
    } finally {
      flush();
      sumUp();
    }
  }

  /// Whether the query has skipped a record, or an expression has failed.
  boolean hadProblems() {
    return problemCount > 0 || (tally != null && !problems(tally).isEmpty());
  }

  boolean waitsForFirstRow() {
    return quiet && id != null;
  }

  /// No more rows are printed.
  ///
  /// @return the ID by which the query can be closed, if it has one
  @Nullable String mute() {
    muted = true;
    return id;
  }

  /// Formats a skipped record's problem as one line.
  static String problem(JsonValue problem) {
    String place =
        problem.at("topic").text().isEmpty()
            ? ""
            : "topic %s, partition %s, offset %s: "
                .formatted(
                    problem.at("topic").text(),
                    problem.at("partition").text(),
                    problem.at("offset").text());
    String kind = problem.at("kind").text().toLowerCase(Locale.ROOT);
    return kind + ": " + place + problem.at("reason").text();
  }

  /// Such as `2 unreadable, 1 dropped`; empty if no record had a problem.
  static String problems(JsonValue tally) {
    List<String> parts = new ArrayList<>();
    for (String kind : List.of("unreadable", "failed", "dropped")) {
      Number count = tally.at(kind).number();
      if (count != null && count.longValue() > 0) {
        parts.add(count + " " + kind);
      }
    }
    return String.join(", ", parts);
  }

  private void begin(JsonValue header) {
    names = header.at("columnNames").elements().stream().map(JsonValue::text).toList();
    types = header.at("columnTypes").elements().stream().map(JsonValue::text).toList();
    id = Table.orNull(header.at("queryId").text());
    if (prompt && id != null) {
      terminal.message("Ctrl-C ends the query.");
    }
  }

  private void take(JsonValue item) {
    if (item.value() instanceof List<?>) {
      row(item.elements(), false);
    } else if (item.at("row").value() != null) {
      row(item.at("row").at("columns").elements(), true);
    } else if (item.at("problem").value() != null) {
      problemCount++;
      terminal.message(problem(item.at("problem")));
    } else if (item.at("tally").value() != null) {
      tally = item.at("tally");
    } else if (item.at("message").value() != null) {
      throw new ToolFailure(item.at("message").text());
    }
  }

  private void row(List<JsonValue> values, boolean tombstone) {
    quiet = false;
    rowCount++;
    if (json) {
      Map<String, @Nullable Object> object = new LinkedHashMap<>();
      for (int i = 0; i < names.size(); i++) {
        object.put(names.get(i), values.get(i).value());
      }
      if (tombstone) {
        object.put("@tombstone", true);
      }
      terminal.println(Json.of(object));
      return;
    }
    List<String> cells = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      cells.add(cell(values.get(i), types.get(i)));
    }
    if (tombstone) {
      cells.add("(deleted)");
    }
    if (columns == null) {
      columns = new SqlColumns(terminal.out(), names);
    }
    columns.add(cells);
  }

  private static String cell(JsonValue value, String type) {
    return switch (value.value()) {
      case null -> "null";
      case BigDecimal number
          when !type.equals("DOUBLE") || Math.abs(number.scale()) <= PLAIN_SCALE_MAX ->
          number.toPlainString();
      default -> value.text();
    };
  }

  /// @return whether standard output is still open
  private boolean flush() {
    if (columns != null) {
      columns.print();
    }
    return !terminal.out().closed();
  }

  private void sumUp() {
    if (prompt) {
      terminal.message("(" + Counts.of(rowCount, "row") + ")");
    }
    String counted = tally == null ? "" : problems(tally);
    if (!counted.isEmpty()) {
      terminal.message("records with problems: " + counted);
    } else if (problemCount > 0) {
      terminal.message("records with problems: at least " + problemCount);
    }
  }
}
