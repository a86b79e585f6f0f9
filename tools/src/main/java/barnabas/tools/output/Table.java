package barnabas.tools.output;

import barnabas.connect.PrintableText;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A head and rows: for people columns as wide as their widest cell, for programs a list of JSON
/// objects whose keys are the head's words in camel case. A cell that is null has nothing to say.
public final class Table {

  private final List<String> head;
  private final List<List<@Nullable Object>> rows = new ArrayList<>();

  public Table(String... head) {
    this.head = List.of(head);
  }

  public void add(@Nullable Object... cells) {
    var row = new ArrayList<@Nullable Object>();
    for (Object cell : cells) {
      row.add(cell);
    }
    rows.add(row);
  }

  /// The cell for a text that may be empty.
  public static @Nullable String orNull(String text) {
    return text.isEmpty() ? null : text;
  }

  public boolean isEmpty() {
    return rows.isEmpty();
  }

  /// Prints it in one form or the other.
  public void print(PrintStream out, boolean json) {
    if (json) {
      out.println(Json.of(objects()));
    } else {
      print(out);
    }
  }

  /// The same, but people get a sentence in the place of a table without rows.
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

  /// The rows as JSON takes them.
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
