package barnabas.admin.text;

import barnabas.schemas.format.PlainValues;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses timestamps: a date with the year first and an optional time and zone (default UTC), a
/// Unix time, or a relative time such as `10m` (ago).
public final class Times {

  static final String FORMS =
      "give something like 2001-01-10T18:20:00Z, 2001-01-10 18:20, 2001-01-10, 90s, 10m, 2h or 3d"
          + " (ago), or seconds or milliseconds since 1970";

  private static final Pattern PART =
      Pattern.compile(
          "(\\d{1,9}(?:\\.\\d{1,9})?) ?(ms|milliseconds?|(?:sec|second|min|minute|hr|hour|day|week)s?|[smhdw])",
          Pattern.CASE_INSENSITIVE);

  private static final Pattern SPAN =
      Pattern.compile("(?: ?" + PART.pattern() + "){1,6}", Pattern.CASE_INSENSITIVE);

  private static final Pattern AGO =
      Pattern.compile("-?" + SPAN.pattern() + "( ago)?", Pattern.CASE_INSENSITIVE);

  private static final Pattern YEAR_FIRST = Pattern.compile("\\d{4}[-/]\\d\\d?[-/].*");

  /// As a number it would be a time of 1970, or of the year 2600.
  private static final Pattern DATE_IN_DIGITS =
      Pattern.compile(
          "((?:19|20)\\d{2})(0[1-9]|1[0-2])([0-2]\\d|3[01])(?:t?([0-2]\\d)([0-5]\\d)([0-5]\\d)(\\D.*)?)?");

  private static final Pattern NUMBER = Pattern.compile("\\d{1,8}|\\d{9,19}(\\.\\d{1,9})?");

  private static final Pattern YEAR_LAST =
      Pattern.compile("\\d{1,2}([-/.])\\d{1,2}\\1(\\d{2}|\\d{4})\\b.*");

  /// Days since 1899, from 1954 to 2091, with the time as a fraction.
  private static final Pattern DAY_NUMBER = Pattern.compile("[2-6]\\d{4}([.,]\\d+)?");

  private static final Map<String, Duration> UNITS =
      Map.of(
          "ms", Duration.ofMillis(1),
          "s", Duration.ofSeconds(1),
          "m", Duration.ofMinutes(1),
          "h", Duration.ofHours(1),
          "d", Duration.ofDays(1),
          "w", Duration.ofDays(7));

  /// Milliseconds since 1970.
  ///
  /// @param what the prefix of the error message, such as the option's name
  public static long milliseconds(String what, String text, long nowMs) {
    return milliseconds(what, text, nowMs, ZoneOffset.UTC);
  }

  /// @param zone for a time that names none
  public static long milliseconds(String what, String text, long nowMs, ZoneId zone) {
    String plain = text.strip().toLowerCase(Locale.ROOT);
    if (AGO.matcher(plain).matches()) {
      return nowMs - spanMs(what, plain);
    }
    try {
      Matcher digits = DATE_IN_DIGITS.matcher(plain);
      if (digits.matches()) {
        String time = digits.group(4) == null ? "" : "t$4:$5:$6$7";
        return date(digits.replaceFirst("$1-$2-$3" + time), zone).toEpochMilli();
      }
      return NUMBER.matcher(plain).matches()
          ? sinceEpoch(new BigDecimal(plain))
          : date(plain, zone).toEpochMilli();
    } catch (DateTimeException | ArithmeticException e) {
      String advice =
          YEAR_LAST.matcher(plain).matches()
              ? "which number is the month? write the year first, such as 2001-01-10"
              : FORMS;
      throw ToolFailure.usage("%s'%s' is not a time: %s".formatted(what, text, advice));
    }
  }

  /// The same for data that may come from a spreadsheet.
  public static long ofCell(String what, String text, long nowMs) {
    if (DAY_NUMBER.matcher(text).matches()) {
      throw new ToolFailure(
          "%s'%s' seems to be a spreadsheet's date serial number: show that column as dates, such as"
                  .formatted(what, text)
              + " 2001-01-10 18:20:00, before saving");
    }
    return milliseconds(what, text, nowMs);
  }

  /// Whether a text is a length of time, such as `90s`, `1.5 Hours` or `1h 30min`.
  public static boolean isSpan(String text) {
    return SPAN.matcher(text).matches();
  }

  /// A length of time; see [#isSpan].
  public static long spanMs(String what, String text) {
    if (!AGO.matcher(text).matches()) {
      throw ToolFailure.usage("%s'%s' is not a duration, such as 90s or 10m".formatted(what, text));
    }
    long sumMs = 0;
    for (Matcher part = PART.matcher(text.toLowerCase(Locale.ROOT)); part.find(); ) {
      String unit = part.group(2).matches("ms|milli.*") ? "ms" : part.group(2).substring(0, 1);
      sumMs +=
          new BigDecimal(part.group(1))
              .multiply(BigDecimal.valueOf(UNITS.getOrDefault(unit, Duration.ZERO).toMillis()))
              .setScale(0, RoundingMode.HALF_UP)
              .longValueExact();
    }
    return sumMs;
  }

  /// A time that names a position in a log. Clamped to 0, since negative values have special
  /// meanings in ListOffsets, such as -1 for the log end.
  ///
  /// @throws ToolFailure for a small number, which is an offset or lacks its unit
  public static long toSearchFor(String what, String text, long nowMs) {
    return toSearchFor(what, text, nowMs, ZoneOffset.UTC);
  }

  /// @param zone for a time that names none
  public static long toSearchFor(String what, String text, long nowMs, ZoneId zone) {
    String plain = text.strip();
    if (plain.matches("0*[1-9]\\d{0,7}") && !isTime(Long.parseLong(plain))) {
      throw ToolFailure.usage(
          "%s'%s' is not a time, but an offset or a duration without its unit: %s"
              .formatted(what, text, FORMS));
    }
    return Math.max(0, milliseconds(what, text, nowMs, zone));
  }

  /// Whether a number can be meant as a time: a date such as 20010110, or a Unix time after 1972.
  public static boolean isTime(long number) {
    return number >= 100_000_000 || DATE_IN_DIGITS.matcher(Long.toString(number)).matches();
  }

  /// Converts to milliseconds, inferring the unit from the number of digits: seconds from March
  /// 1973 on have 9 or 10, milliseconds 11 to 14, microseconds 15 to 17, nanoseconds more. Fewer
  /// digits are also milliseconds.
  private static long sinceEpoch(BigDecimal number) {
    int digits = number.precision() - number.scale();
    int shift = digits <= 8 ? 0 : digits <= 10 ? 3 : digits <= 14 ? 0 : digits <= 17 ? -3 : -6;
    return number.movePointRight(shift).setScale(0, RoundingMode.FLOOR).longValueExact();
  }

  private static Instant date(String text, ZoneId zone) {
    return YEAR_FIRST.matcher(text).matches()
        ? PlainValues.timestamp(text, zone)
        // As e-mail and HTTP write it: Wed, 10 Jan 2001 18:20:00 GMT.
        : ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
  }

  private Times() {}
}
