package barnabas.metadata.config;

import com.google.re2j.PatternSyntaxException;
import java.util.ArrayDeque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Checks the size and complexity of a client's regular expression before RE2/J compiles it. RE2/J
/// has no limits: it expands repetitions, recurses into groups and alternatives, and loops forever
/// when case-folding U+1C80 to U+1C88. Syntax errors are left to RE2/J.
public final class RegexLimits {
  private static final int DEPTH_MAX = 100;
  private static final int SETTING_CHARS_MAX = 4_000;
  private static final int WIDE_CLASSES_MAX = 100;

  /// The size of a step that takes stack while matching. A character has the size 1.
  private static final int BRANCH = 10;

  private static final String CHARACTER = "(?>\\\\x\\{\\w*+}|\\\\x\\w\\w|\\\\[0-7]{1,3}|\\\\.|.)";
  private static final String NAMED_CLASS = "\\\\[pP](?:\\{\\^?\\w*+}|.)|\\\\[dDsSwW]";
  private static final String CLASS_ITEM =
      "(?>\\[:\\^?\\w++:]|" + NAMED_CLASS + "|" + CHARACTER + "(?:-(?!])" + CHARACTER + ")?)";
  private static final Pattern TOKEN =
      Pattern.compile(
          String.join(
              "|",
              "(?<nothing>\\(\\?[imsU-]*+\\)|\\\\Q\\\\E)",
              "(?<quoted>\\\\Q.*?(?:\\\\E|\\z))",
              "(?<open>\\(\\??)",
              "\\{(?<min>\\d{1,4})(?:,(?<max>\\d{1,4})?)?}",
              "\\[\\^?+" + CLASS_ITEM + "(?:(?!])" + CLASS_ITEM + ")*+]?",
              NAMED_CLASS,
              CHARACTER),
          Pattern.DOTALL);

  /// Each may become a table of some kilobytes.
  private static final Pattern WIDE_CLASS = Pattern.compile("\\\\[pP]|-\\\\?\\P{ASCII}|-\\\\x\\{");

  private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[msU]*+i");
  private static final Pattern FROM_U1000 = Pattern.compile("[^\\x00-\\x{fff}]|\\\\x\\{0*+\\w{4}");

  private RegexLimits() {}

  /// Why an expression must not be compiled; null if it may.
  ///
  /// @param charsMax how long it may be; with repetitions expanded, it may have twice that size
  public static @Nullable String faultOf(String regex, int charsMax) {
    if (regex.length() > charsMax) {
      return "it is longer than " + charsMax + " characters";
    }
    if (IGNORES_CASE.matcher(regex).find() && FROM_U1000.matcher(regex).find()) {
      return "it ignores case and has characters from U+1000 on";
    }
    if (WIDE_CLASS.matcher(regex).results().count() > WIDE_CLASSES_MAX) {
      return "it has more than " + WIDE_CLASSES_MAX + " Unicode classes";
    }
    return fits(regex, 2L * charsMax) ? null : "it has too many repetitions, groups or branches";
  }

  /// The same for a setting, including its syntax.
  static @Nullable String faultOfSetting(String regex) {
    if (faultOf(regex, SETTING_CHARS_MAX) instanceof String fault) {
      return fault + ".";
    }
    try {
      var _ = com.google.re2j.Pattern.compile(regex);
      return null;
    } catch (PatternSyntaxException e) {
      return "it must be a regular expression of RE2: " + e.getDescription() + ".";
    }
  }

  private static boolean fits(String regex, long sizeMax) {
    ArrayDeque<Long> groupStarts = new ArrayDeque<>();
    long size = 0;
    // The size before what a repetition would repeat.
    long start = 0;
    Matcher token = TOKEN.matcher(regex);
    while (token.find()) {
      String text = token.group();
      if (token.group("min") != null) {
        size = start + repeated(size - start, token);
      } else if (token.group("open") != null) {
        groupStarts.push(size);
        size += BRANCH;
      } else if (text.equals(")") && !groupStarts.isEmpty()) {
        start = groupStarts.pop();
      } else if (text.equals("*") || text.equals("+") || text.equals("?")) {
        size += BRANCH;
      } else if (token.group("nothing") == null) {
        start = size;
        size += token.group("quoted") != null ? text.length() : sizeOf(text);
      }
      if (size > sizeMax || groupStarts.size() > DEPTH_MAX) {
        return false;
      }
    }
    return true;
  }

  private static long repeated(long size, Matcher repetition) {
    long min = Long.parseLong(repetition.group("min"));
    String upTo = repetition.group("max");
    long optional = upTo == null ? 0 : Math.max(0, Long.parseLong(upTo) - min);
    return Math.max(1, min + optional) * size + Math.max(1, optional) * BRANCH;
  }

  private static int sizeOf(String token) {
    return switch (token) {
      case "|", "^", "$", "\\A", "\\z", "\\b", "\\B" -> BRANCH;
      default -> 1;
    };
  }
}
