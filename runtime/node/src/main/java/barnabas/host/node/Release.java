package barnabas.host.node;

import barnabas.metadata.image.Features;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A release of Barnabas.
///
/// @param name such as `0.6.0+TIME.COMMIT`; empty if unknown
/// @param levelMax the highest level of `barnabas.version` that it supports
public record Release(String name, short levelMax) {

  /// The running release. The launcher supplies the build's name.
  public static final Release RUNNING =
      new Release(
          System.getProperty("barnabas.release", "0.6.0"),
          Features.highestLevel(Features.SUPPORTED));

  /// Other releases parse this line, so it must not change.
  private static final String LINE = "Barnabas %s, which knows barnabas.version up to %s";

  /// Parses the output of `start --check`. The first release with clusters printed no such line.
  public static Release ofCheck(String printed) {
    Matcher line = Pattern.compile(LINE.formatted("(\\S+)", "(\\d{1,4})")).matcher(printed);
    return line.find()
        ? new Release(line.group(1), Short.parseShort(line.group(2)))
        : new Release("", (short) 1);
  }

  /// Its line in `start --check`.
  public String line() {
    return LINE.formatted(name, levelMax);
  }
}
