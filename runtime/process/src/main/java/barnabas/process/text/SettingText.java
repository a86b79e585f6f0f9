package barnabas.process.text;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A raw setting value, which may include surrounding whitespace, quotes and a trailing comment. A
/// `#` starts a comment only after whitespace, and never within quotes.
///
/// Escaped characters in a properties file are literal. Before escapes are resolved, [#protect]
/// maps them into Unicode's private use area.
public record SettingText(String marked) {
  private static final Pattern QUOTED =
      Pattern.compile("(\"[^\"]*\"|'[^']*')(?:\\s+#.*)?", Pattern.DOTALL);
  private static final Pattern COMMENT = Pattern.compile("(?:^#(?=\\s|$)|\\s#).*", Pattern.DOTALL);
  private static final Pattern SPACED_COMMENT = Pattern.compile("\\s#\\s.*", Pattern.DOTALL);
  private static final Pattern REFERENCE_OR_JAAS =
      Pattern.compile("\\$\\{[^}]*}|\\S+\\s+required\\b.*;", Pattern.DOTALL);
  private static final String PROTECTED = "#\"'";
  private static final char MARKS = '\uE000';

  /// Marks the escaped characters of a line that would otherwise mean something around a value.
  static String protect(String line) {
    StringBuilder marked = new StringBuilder(line.length());
    for (int i = 0; i < line.length(); i++) {
      char each = line.charAt(i);
      if (each != '\\' || i + 1 == line.length()) {
        marked.append(each);
        continue;
      }
      char escaped = line.charAt(++i);
      if (PROTECTED.indexOf(escaped) >= 0) {
        marked.append((char) (MARKS + escaped));
      } else {
        marked.append(each).append(escaped);
      }
    }
    return marked.toString();
  }

  /// The whole text without surrounding whitespace.
  public String whole() {
    return unmarked(stripped(marked));
  }

  /// The value alone.
  public String plain() {
    return without(COMMENT);
  }

  /// The same for free text, such as `Order #1`: a comment also needs a space after its `#`.
  String freeText() {
    return without(SPACED_COMMENT);
  }

  /// A password may have quotes and `#` in it. Only a reference or a JAAS line loses its quotes.
  public String secret() {
    String unquoted = unquoted();
    return unquoted != null && REFERENCE_OR_JAAS.matcher(unquoted).matches() ? unquoted : whole();
  }

  private String without(Pattern comment) {
    String unquoted = unquoted();
    return unquoted != null
        ? unquoted
        : unmarked(stripped(comment.matcher(stripped(marked)).replaceFirst("")));
  }

  /// Null unless the whole value is in quotes.
  private @Nullable String unquoted() {
    String text = stripped(marked);
    Matcher quoted = QUOTED.matcher(text);
    return quoted.matches() ? unmarked(stripped(text.substring(1, quoted.end(1) - 1))) : null;
  }

  /// Without blanks at its ends, no-break spaces and byte-order marks among them.
  public static String stripped(String text) {
    int from = 0;
    int to = text.length();
    while (from < to && blank(text.charAt(from))) {
      from++;
    }
    while (to > from && blank(text.charAt(to - 1))) {
      to--;
    }
    return text.substring(from, to);
  }

  private static boolean blank(char each) {
    return Character.isWhitespace(each)
        || Character.isSpaceChar(each)
        || each == '\uFEFF'
        || each == '\u200B';
  }

  private static String unmarked(String text) {
    String plain = text;
    for (char each : PROTECTED.toCharArray()) {
      plain = plain.replace((char) (MARKS + each), each);
    }
    return plain;
  }
}
