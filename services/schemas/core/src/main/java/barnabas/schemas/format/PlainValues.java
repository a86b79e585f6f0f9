package barnabas.schemas.format;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The reader of times, dates and numbers in plain text, for `produce`, SQL and tables
/// (docs/reference/types.md). It never rounds: a caller cuts or refuses what its type can't hold.
public final class PlainValues {
  private static final String CLOCK =
      "(?<hour>\\d\\d?)(?::(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?)?)?";
  private static final String OFFSET = " *(?:(?<offset>[+-][\\d:]+)|(?<utc>z|utc|gmt))?";

  /// ISO 8601 and its usual variants. A year with a sign may have more digits.
  private static final Pattern TIMESTAMP =
      Pattern.compile(
          "(?<year>\\d{4}|[+-]\\d{4,9})(?:(?<dash>[-/])(?<month>\\d\\d?)(?:\\k<dash>(?<day>\\d\\d?))?)?"
              + ("(?:(?:t| +)" + CLOCK + ")?" + OFFSET + "(?:\\[(?<region>[^]]*)])?"),
          Pattern.CASE_INSENSITIVE);

  private static final Pattern TIME =
      Pattern.compile("(?=\\d\\d?:)" + CLOCK + OFFSET, Pattern.CASE_INSENSITIVE);

  private static final Pattern COUNT = Pattern.compile("-?\\d+");

  /// The limits keep arithmetic on the result quick.
  private static final Pattern NUMBER =
      Pattern.compile("[+-]?(?=\\.?\\d)\\d{0,900}(\\.\\d{0,900})?([eE][+-]?\\d{1,3})?");

  private static final Pattern NOT_FINITE = Pattern.compile("NaN|[+-]?Infinity");

  /// The end of the year 9999 in the last time zone.
  private static final long EPOCH_SECOND_MAX =
      LocalDate.of(10_000, 1, 1).atStartOfDay().toEpochSecond(ZoneOffset.MIN);

  /// Debezium's counts for infinite values are close to the ends of their types.
  private static final long INFINITE_DAYS_MIN = 2_145_000_000;

  private static final long INFINITE_COUNT_MIN = 9_223_372_036_000_000_000L;

  private PlainValues() {}

  /// Whether a text is a count of units, rather than a date. `2026` is both, and counts in a
  /// record.
  public static boolean isCount(String text) {
    return COUNT.matcher(text.strip()).matches();
  }

  /// A point in time. Missing parts are the first month, the first day and midnight.
  ///
  /// @param zone for a text that names none
  /// @throws DateTimeException if it is none
  public static Instant timestamp(String text, ZoneId zone) {
    Matcher parts = match(TIMESTAMP, text);
    return at(day(parts), parts).atZone(zone(parts, zone)).toInstant();
  }

  /// As [#timestamp] in UTC, but a date without a time of day is its midnight in UTC whatever zone
  /// follows it. So `2026-12-20+02:00` stays that day.
  public static Instant date(String text) {
    Matcher parts = match(TIMESTAMP, text);
    ZoneId zone = zone(parts, ZoneOffset.UTC);
    return at(day(parts), parts)
        .atZone(parts.group("hour") == null ? ZoneOffset.UTC : zone)
        .toInstant();
  }

  /// A time of day, on 1970-01-01 in UTC.
  ///
  /// @throws DateTimeException if it is none
  public static Instant time(String text) {
    Matcher parts = match(TIME, text);
    if (part(parts, "hour", 0) == 24) {
      throw new DateTimeException(text + " is not within a day");
    }
    return at(LocalDate.EPOCH, parts)
        .toLocalTime()
        .minusSeconds(parts.group("offset") == null ? 0 : offset(parts).getTotalSeconds())
        .atDate(LocalDate.EPOCH)
        .toInstant(ZoneOffset.UTC);
  }

  /// Whether a [#time] has an offset from UTC other than zero.
  ///
  /// @throws DateTimeException if it is none
  public static boolean isTimeOutsideUtc(String text) {
    Matcher parts = match(TIME, text);
    return parts.group("offset") != null && offset(parts).getTotalSeconds() != 0;
  }

  /// Whether a count since 1970 is after the year 9999. Such a count is surely in another unit, or
  /// is a date in digits such as 20261220. An [#infinity] is none.
  public static boolean isAfterYear9999(long count, ChronoUnit unit) {
    return count * (unit.getDuration().toNanos() / 1e9) >= EPOCH_SECOND_MAX
        && infinity(count, unit) == 0;
  }

  /// 1 for PostgreSQL's `infinity`, -1 for `-infinity`, and 0 for any other text.
  public static int infinity(String text) {
    return text.equals("infinity") ? 1 : text.equals("-infinity") ? -1 : 0;
  }

  /// As [#infinity(String)], for a count since 1970. A type's highest value often stands for
  /// "never" too, and SQL turns Debezium's microseconds into milliseconds.
  public static int infinity(long count, ChronoUnit unit) {
    if (unit == ChronoUnit.DAYS) {
      return Long.signum(count / INFINITE_DAYS_MIN);
    }
    boolean fitsMicros = unit == ChronoUnit.MILLIS && count * 1_000 / 1_000 == count;
    return Long.signum((fitsMicros ? count * 1_000 : count) / INFINITE_COUNT_MIN);
  }

  /// A number in decimal digits, with an optional sign, fraction and exponent.
  ///
  /// @throws NumberFormatException if it is none
  public static BigDecimal number(String text) {
    return new BigDecimal(digits(text));
  }

  /// As [#number], or `NaN` or `Infinity`.
  public static double real(String text) {
    return Double.parseDouble(NOT_FINITE.matcher(text.strip()).matches() ? text : digits(text));
  }

  /// As [#number], without a fraction.
  ///
  /// @throws NumberFormatException also if it is beyond a `long`
  public static long whole(String text) {
    try {
      return number(text).longValueExact();
    } catch (ArithmeticException _) {
      throw new NumberFormatException("not a whole number of 64 bits");
    }
  }

  private static String digits(String text) {
    String plain = text.strip();
    if (!NUMBER.matcher(plain).matches()) {
      throw new NumberFormatException("not a number");
    }
    return plain;
  }

  private static Matcher match(Pattern pattern, String text) {
    Matcher parts = pattern.matcher(text.strip());
    if (!parts.matches()) {
      throw new DateTimeException(
          "expected a value such as %s, not %s"
              .formatted(
                  pattern.equals(TIME) ? "09:30:00" : "2026-12-20 or 2026-12-20T09:30:00Z",
                  Limits.abbreviate(text)));
    }
    return parts;
  }

  private static LocalDate day(Matcher parts) {
    return LocalDate.of(part(parts, "year", 0), part(parts, "month", 1), part(parts, "day", 1));
  }

  /// As in ISO 8601, 24:00 is the end of the day. A leap second counts as the second before it.
  private static LocalDateTime at(LocalDate day, Matcher parts) {
    int hour = part(parts, "hour", 0);
    int minute = part(parts, "minute", 0);
    int second = part(parts, "second", 0);
    String fraction = parts.group("fraction");
    int nanos = fraction == null ? 0 : Integer.parseInt((fraction + "00000000").substring(0, 9));
    return hour == 24 && minute + second + nanos == 0
        ? day.plusDays(1).atStartOfDay()
        : day.atTime(hour, minute, hour == 23 && minute == 59 && second == 60 ? 59 : second, nanos);
  }

  /// An offset counts before a region, since it tells the two passes of a repeated hour apart.
  private static ZoneId zone(Matcher parts, ZoneId otherwise) {
    if (parts.group("offset") != null) {
      return offset(parts);
    } else if (parts.group("utc") != null) {
      return ZoneOffset.UTC;
    }
    return parts.group("region") instanceof String region
        ? ZoneId.of(
            ZoneId.getAvailableZoneIds().stream()
                .filter(region::equalsIgnoreCase)
                .findAny()
                .orElse(region))
        : otherwise;
  }

  private static ZoneOffset offset(Matcher parts) {
    return ZoneOffset.of(parts.group("offset"));
  }

  private static int part(Matcher parts, String name, int otherwise) {
    String digits = parts.group(name);
    return digits == null ? otherwise : Integer.parseInt(digits);
  }
}
