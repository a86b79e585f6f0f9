package barnabas.admin.text;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Formats byte counts, and parses byte rates.
public final class Sizes {
  private static final String PREFIXES = "KMGTPE";
  private static final Pattern RATE =
      Pattern.compile("(\\d{1,15}(?:\\.\\d+)?) ?(?:([KMGT])I?)?B?(?:/S)?");

  /// In the largest unit that fits, such as `512 B` or `1.5 GiB`.
  public static String format(long bytes) {
    if (bytes < 1024) {
      return bytes + " B";
    }
    int power = (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10;
    return String.format(
        Locale.ROOT, "%.1f %ciB", bytes / Math.pow(1024, power), PREFIXES.charAt(power - 1));
  }

  /// The bytes per second that `--throttle` names, such as `50M` or `1.5GiB/s`; K is 1024.
  public static long rate(String text) {
    if (parse(text) instanceof Long rate && rate > 0) {
      return rate;
    }
    throw ToolFailure.usage(
        "--throttle: '%s' is not a rate; give bytes per second, such as 500K or 50M"
            .formatted(text));
  }

  /// The bytes of a size or rate such as `1K`; null if the text is none.
  public static @Nullable Long parse(String text) {
    Matcher parts = RATE.matcher(text.toUpperCase(Locale.ROOT));
    if (!parts.matches()) {
      return null;
    }
    int power = parts.group(2) == null ? 0 : PREFIXES.indexOf(parts.group(2)) + 1;
    return (long) (Double.parseDouble(parts.group(1)) * Math.pow(1024, power));
  }

  /// Says how `--throttle` was read, since a bare number is easily meant as megabytes.
  public static String throttle(long rate) {
    return "the throttle is " + format(rate) + "/s";
  }

  private Sizes() {}
}
