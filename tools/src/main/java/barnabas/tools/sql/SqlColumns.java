package barnabas.tools.sql;

import barnabas.connect.PrintableText;
import barnabas.tools.output.TextWidth;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/// Prints rows in aligned columns as they arrive. A column is as wide as its widest cell so far;
/// nothing is truncated. Owned by the printing thread.
final class SqlColumns {
  private static final int HELD_ROWS_MAX = 1_000;

  /// A wider cell shifts only its own row.
  private static final int WIDTH_MAX = 80;

  private final PrintStream out;
  private final int[] widths;
  private final List<List<String>> held = new ArrayList<>();

  SqlColumns(PrintStream out, List<String> head) {
    this.out = out;
    this.widths = new int[head.size()];
    add(head);
  }

  /// Cells beyond the header's columns are remarks.
  void add(List<String> cells) {
    List<String> safe = cells.stream().map(PrintableText::line).toList();
    for (int i = 0; i < widths.length; i++) {
      int width = TextWidth.of(safe.get(i));
      widths[i] = width > WIDTH_MAX ? widths[i] : Math.max(widths[i], width);
    }
    held.add(safe);
    if (held.size() >= HELD_ROWS_MAX) {
      print();
    }
  }

  /// Prints the rows that have come since the last time.
  void print() {
    for (List<String> cells : held) {
      var line = new StringBuilder();
      int due = 0;
      for (int i = 0; i < cells.size(); i++) {
        line.repeat(' ', due).append(cells.get(i));
        due = 2 + (i < widths.length ? Math.max(0, widths[i] - TextWidth.of(cells.get(i))) : 0);
      }
      out.println(line.toString().stripTrailing());
    }
    held.clear();
  }
}
