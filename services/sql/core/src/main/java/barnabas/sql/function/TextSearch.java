package barnabas.sql.function;

import java.util.function.IntPredicate;

/// Substring search in linear time (Knuth, Morris and Pratt, 1977); `String.indexOf` can take the
/// product of both lengths. Thread-safe.
final class TextSearch {
  /// The JDK's search is faster for parts up to this length.
  private static final int SHORT_LENGTH_MAX = 16;

  private final String part;
  private final boolean backwards;

  /// For each prefix of the part, the length of its longest proper prefix that is also its suffix.
  private final int[] borders;

  /// @param backwards whether the search goes towards the start of the text
  TextSearch(String part, boolean backwards) {
    this.part = part;
    this.backwards = backwards;
    borders = new int[part.length() > SHORT_LENGTH_MAX ? part.length() : 0];
    for (int i = 1; i < borders.length; i++) {
      borders[i] = advance(borders[i - 1], letter(i));
    }
  }

  /// As `indexOf` or `lastIndexOf`.
  int find(String text, int from) {
    return find(text, from, _ -> true);
  }

  /// The index of the first occurrence that is accepted, or -1. Occurrences may overlap.
  int find(String text, int from, IntPredicate accept) {
    int step = backwards ? -1 : 1;
    if (borders.length == 0) {
      for (int at = from; at >= 0 && at <= text.length(); at += step) {
        at = backwards ? text.lastIndexOf(part, at) : text.indexOf(part, at);
        if (at < 0 || accept.test(at)) {
          return at;
        }
      }
      return -1;
    }
    int first = backwards ? (int) Math.min((long) from + part.length(), text.length()) - 1 : from;
    int matched = 0;
    for (int at = first; at >= 0 && at < text.length(); at += step) {
      matched = advance(matched, text.charAt(at));
      if (matched == part.length()) {
        int index = backwards ? at : at - matched + 1;
        if (accept.test(index)) {
          return index;
        }
        matched = borders[matched - 1];
      }
    }
    return -1;
  }

  private int advance(int matched, char next) {
    int length = matched;
    while (length > 0 && letter(length) != next) {
      length = borders[length - 1];
    }
    return letter(length) == next ? length + 1 : 0;
  }

  private char letter(int index) {
    return part.charAt(backwards ? part.length() - 1 - index : index);
  }
}
