package barnabas.host;

import barnabas.metadata.image.Features;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A release of Barnabas.
///
/// @param name such as `0.3.0` or `0.3.0+TIME.COMMIT`; empty if it tells none
/// @param levelMax the highest level of `barnabas.version` that it knows
public record Release(String name, short levelMax) {

  /// This one. The launcher knows which build it is.
  public static final Release RUNNING =
      new Release(
          System.getProperty("barnabas.release", "0.3.0"),
          Features.highestLevel(Features.SUPPORTED));

  /// Other releases read this line, so its words must stay.
  private static final String LINE = "Barnabas %s, which knows barnabas.version up to %s";

  /// The release that has printed this for `start --check`. The first that knew clusters said
  /// nothing of itself.
  static Release ofCheck(String printed) {
    Matcher line = Pattern.compile(LINE.formatted("(\\S+)", "(\\d{1,4})")).matcher(printed);
    return line.find()
        ? new Release(line.group(1), Short.parseShort(line.group(2)))
        : new Release("", (short) 1);
  }

  /// Its line in `start --check`.
  String line() {
    return LINE.formatted(name, levelMax);
  }
}
