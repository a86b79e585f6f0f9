package barnabas.tools.records;

import barnabas.admin.text.Times;
import barnabas.admin.text.ToolFailure;
import java.util.Locale;
import java.util.regex.Pattern;

/// A position in each partition, as `--from` and `--until` of `consume` name it. A bare number is
/// always an offset.
public sealed interface StartingPoint {

  /// At the earliest retained record, or at the group's committed offset.
  record Earliest() implements StartingPoint {}

  /// At the end.
  record Latest() implements StartingPoint {}

  /// At this offset of each partition.
  record At(long offset) implements StartingPoint {}

  /// This many records before the end of each partition.
  record BeforeEnd(long records) implements StartingPoint {}

  /// At the first record of this time or later.
  record Since(long timeMs) implements StartingPoint {}

  Pattern OFFSET = Pattern.compile("\\d{1,18}");
  Pattern BACK = Pattern.compile("-\\d{1,18}");

  static StartingPoint of(String option, String text, long nowMs) {
    switch (text.toLowerCase(Locale.ROOT)) {
      case "earliest", "beginning", "start" -> {
        return new Earliest();
      }
      case "latest", "end" -> {
        return new Latest();
      }
      default -> {}
    }
    if (OFFSET.matcher(text).matches()) {
      return new At(Long.parseLong(text));
    }
    if (BACK.matcher(text).matches()) {
      return new BeforeEnd(-Long.parseLong(text));
    }
    try {
      return new Since(Times.toSearchFor("", text, nowMs));
    } catch (ToolFailure noTime) {
      throw ToolFailure.usage(
          option
              + ": '"
              + text
              + "' is not earliest, latest, an offset, -N for the last N, a time such as"
              + " 2001-01-10T18:20:00Z or one ago such as 10m");
    }
  }
}
