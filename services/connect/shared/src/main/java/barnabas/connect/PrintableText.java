package barnabas.connect;

/// Escapes untrusted text for terminals and logs. Control characters and bidirectional overrides
/// are replaced by JSON escapes, so JSON values keep their meaning.
public final class PrintableText {
  private PrintableText() {}

  /// The text on one line.
  public static String line(String text) {
    return escaped(text, false);
  }

  /// The text with its line feeds and tabs kept.
  public static String lines(String text) {
    return escaped(text, true);
  }

  private static String escaped(String text, boolean multiline) {
    StringBuilder safe = null;
    int copied = 0;
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      if (isControl(each) && !(multiline && (each == '\n' || each == '\t'))) {
        safe = safe == null ? new StringBuilder() : safe;
        safe.append(text, copied, i).append(escape(each));
        copied = i + 1;
      }
    }
    return safe == null ? text : safe.append(text, copied, text.length()).toString();
  }

  private static String escape(char control) {
    return switch (control) {
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default -> "\\u%04x".formatted((int) control);
    };
  }

  private static boolean isControl(char each) {
    return Character.isISOControl(each)
        || (each >= 0x2028 && each <= 0x202e)
        || (each >= 0x2066 && each <= 0x2069);
  }
}
