package barnabas.tools.sql;

import barnabas.admin.text.ToolFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Splits lines into statements at each `;` outside quotes and comments. Owned by the reading
/// thread.
final class SqlSplitter {
  /// Shell commands, which need no `;`.
  private static final Pattern ALONE = Pattern.compile("(?i)\\s*(exit|quit|help|clear|\\\\.*)\\s*");

  private final StringBuilder text = new StringBuilder();

  /// What ends the quote or comment that is open; empty if none is.
  private String closer = "";

  private int openedLine;
  private int firstLine;
  private int lineCount;

  /// A complete statement.
  ///
  /// @param text without leading comments, and without `;`
  /// @param line its first line, counted from 1
  record Statement(String text, int line) {}

  /// The statements that end in the next line.
  List<Statement> add(String line) {
    lineCount++;
    if (isBetween() && ALONE.matcher(line).matches()) {
      return List.of(new Statement(line.strip(), lineCount));
    }
    List<Statement> ended = new ArrayList<>();
    int at = 0;
    while (at < line.length()) {
      if (closer.isEmpty() && line.charAt(at) == ';') {
        Statement statement = take();
        if (statement != null) {
          ended.add(statement);
        }
        at++;
      } else {
        at = closer.isEmpty() ? outside(line, at) : inside(line, at);
      }
    }
    if (!text.isEmpty()) {
      text.append('\n');
    }
    return ended;
  }

  /// Whether no statement or comment is open.
  boolean isBetween() {
    return text.isEmpty() && closer.isEmpty();
  }

  /// What ends the quote or comment that is open; empty if none is.
  String closer() {
    return closer;
  }

  int bufferedChars() {
    return text.length();
  }

  /// The first line of the unfinished statement.
  int firstLine() {
    return firstLine;
  }

  /// At the end of the input: the last statement, if it lacks its `;`.
  ///
  /// @throws ToolFailure if a quote or comment is open
  @Nullable Statement end() {
    if (!closer.isEmpty()) {
      String what = closer.length() == 1 ? "the quote " + closer : "the comment /*";
      throw new ToolFailure("line %d: %s is not closed".formatted(openedLine, what));
    }
    return take();
  }

  private @Nullable Statement take() {
    Statement statement = text.isEmpty() ? null : new Statement(text.toString().strip(), firstLine);
    text.setLength(0);
    return statement;
  }

  private int outside(String line, int at) {
    char letter = line.charAt(at);
    if (line.startsWith("--", at)) {
      return line.length();
    } else if (line.startsWith("/*", at)) {
      open("*/");
      return keep(line, at, at + 2);
    } else if (letter == '\'' || letter == '"' || letter == '`') {
      // A doubled quote is one that ends, and one that begins.
      open(String.valueOf(letter));
    }
    // Files that were joined have byte-order marks between their statements.
    if (text.isEmpty() && (Character.isWhitespace(letter) || letter == '\uFEFF')) {
      return at + 1;
    } else if (text.isEmpty()) {
      firstLine = lineCount;
    }
    text.append(letter);
    return at + 1;
  }

  private int inside(String line, int at) {
    int found = line.indexOf(closer, at);
    int end = found < 0 ? line.length() : found + closer.length();
    if (found >= 0) {
      closer = "";
    }
    return keep(line, at, end);
  }

  private void open(String until) {
    closer = until;
    openedLine = lineCount;
  }

  /// Comments in front of a statement are no part of it.
  private int keep(String line, int from, int end) {
    if (!text.isEmpty()) {
      text.append(line, from, end);
    }
    return end;
  }
}
