package barnabas.tools.output;

import barnabas.admin.text.Sizes;
import barnabas.connect.PrintableText;
import java.io.PrintStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tabular output, printed as aligned columns or as a JSON list of objects whose keys are the
/// column titles in camel case. A null cell is printed as `-`, or as JSON null.
public final class Table {

  private final List<String> head;
  private final List<List<@Nullable Object>> rows = new ArrayList<>();

  public Table(String... head) {
    this.head = List.of(head);
  }

  public void add(@Nullable Object... cells) {
    rows.add(Arrays.asList(cells));
  }

  /// The cell for a text that may be empty.
  public static @Nullable String orNull(String text) {
    return text.isEmpty() ? null : text;
  }

  /// The cell for a timestamp, which is negative if unknown: an ISO date, or milliseconds for JSON.
  public static @Nullable Object time(long timeMs, boolean json) {
    return timeMs < 0 ? null : json ? (Object) timeMs : Instant.ofEpochMilli(timeMs);
  }

  /// The cell for a size: formatted, or the plain number for JSON.
  public static Object size(long bytes, boolean json) {
    return json ? (Object) bytes : Sizes.format(bytes);
  }

  /// The cell for a rate, rounded to a tenth, which is the precision of its measurement.
  public static double rate(double perSecond) {
    return Math.round(perSecond * 10) / 10.0;
  }

  public boolean isEmpty() {
    return rows.isEmpty();
  }

  /// Prints the table as JSON or as columns.
  public void print(PrintStream out, boolean json) {
    if (json) {
      out.println(Json.of(objects()));
    } else {
      print(out);
    }
  }

  /// The same, but prints `ifEmpty` instead of an empty text table.
  public void print(PrintStream out, boolean json, String ifEmpty) {
    if (isEmpty() && !json) {
      out.println(ifEmpty);
    } else {
      print(out, json);
    }
  }

  public void print(PrintStream out) {
    var lines = new ArrayList<List<String>>();
    lines.add(head);
    for (List<@Nullable Object> row : rows) {
      lines.add(
          row.stream()
              .map(cell -> cell == null ? "-" : PrintableText.line(cell.toString()))
              .toList());
    }
    int[] widths = new int[head.size()];
    for (List<String> line : lines) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], TextWidth.of(line.get(i)));
      }
    }
    for (List<String> cells : lines) {
      var line = new StringBuilder();
      for (int i = 0; i < widths.length; i++) {
        line.append(cells.get(i)).repeat(' ', widths[i] - TextWidth.of(cells.get(i)) + 2);
      }
      out.println(line.toString().stripTrailing());
    }
  }

  /// Prints an empty line and the columns, or nothing if there are no rows.
  public void printSection(PrintStream out) {
    if (!isEmpty()) {
      out.println();
      print(out);
    }
  }

  /// The rows as JSON objects.
  public List<Map<String, @Nullable Object>> objects() {
    var objects = new ArrayList<Map<String, @Nullable Object>>();
    for (List<@Nullable Object> row : rows) {
      var object = new LinkedHashMap<String, @Nullable Object>();
      for (int i = 0; i < head.size(); i++) {
        object.put(key(head.get(i)), row.get(i));
      }
      objects.add(object);
    }
    return objects;
  }

  private static String key(String title) {
    var key = new StringBuilder();
    for (String word : title.toLowerCase(Locale.ROOT).split(" ")) {
      key.append(key.isEmpty() ? word : Character.toUpperCase(word.charAt(0)) + word.substring(1));
    }
    return key.toString();
  }
}
