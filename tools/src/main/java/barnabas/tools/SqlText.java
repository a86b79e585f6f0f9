package barnabas.tools;

import java.util.stream.Collectors;

/// Other people's text, made safe for a terminal. The escapes are JSON's, so JSON stays JSON.
final class SqlText {
  private SqlText() {}

  /// On one line, without control characters and without those that turn the direction of writing.
  static String line(String text) {
    var safe = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char letter = text.charAt(i);
      switch (letter) {
        case '\n' -> safe.append("\\n");
        case '\r' -> safe.append("\\r");
        case '\t' -> safe.append("\\t");
        default -> {
          if (steers(letter)) {
            safe.append("\\u%04x".formatted((int) letter));
          } else {
            safe.append(letter);
          }
        }
      }
    }
    return safe.toString();
  }

  /// The same for each of its lines.
  static String lines(String text) {
    return text.lines()
        .map(each -> line(each.replace("\t", "  ")))
        .collect(Collectors.joining("\n"));
  }

  /// How many cells of a terminal it takes, near enough.
  static int width(String text) {
    int width = 0;
    for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
      int letter = text.codePointAt(i);
      width += letter < 0x300 ? 1 : width(letter);
    }
    return width;
  }

  private static int width(int letter) {
    int type = Character.getType(letter);
    if (type == Character.NON_SPACING_MARK || type == Character.FORMAT) {
      return 0;
    }
    boolean eastAsian =
        (letter >= 0x2e80 && letter <= 0xa4cf)
            || (letter >= 0xac00 && letter <= 0xd7a3)
            || (letter >= 0xff01 && letter <= 0xff60);
    return eastAsian || Character.isIdeographic(letter) || Character.isEmojiPresentation(letter)
        ? 2
        : 1;
  }

  private static boolean steers(char letter) {
    return Character.isISOControl(letter)
        || (letter >= 0x2028 && letter <= 0x202e)
        || (letter >= 0x2066 && letter <= 0x2069);
  }
}
