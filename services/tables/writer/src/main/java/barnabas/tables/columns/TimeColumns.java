package barnabas.tables.columns;

import barnabas.schemas.data.ReadReport;
import barnabas.schemas.format.PlainValues;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import org.apache.iceberg.types.Types;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/// Maps the times of Connect, Avro and Debezium. Those in nanoseconds stay numbers, since Iceberg's
/// version 2 has only microseconds.
final class TimeColumns {
  private static final long DAY_MICROS = 86_400_000_000L;
  private static final DateTimeFormatter AFTER_HOURS = DateTimeFormatter.ofPattern(":mm:ss.SSSSSS");

  /// The years 1 to 9999. PyArrow fails on a whole table if one value is outside of them.
  private static final Instant FIRST = Instant.parse("0001-01-01T00:00:00Z");

  private static final Instant LAST = Instant.parse("9999-12-31T23:59:59.999999Z");
  private static final Duration ZONE_OFFSET_MAX = Duration.ofHours(18);

  private TimeColumns() {}

  /// Null for another logical type.
  ///
  /// @param isKey whether a time keeps its count also outside of the years 1 to 9999, so that
  ///   different keys stay different, and equal to those that release 0.4 has stored
  static @Nullable Column of(String name, boolean isKey) {
    return switch (name.replace("io.debezium.time.", "debezium ")) {
      case Date.LOGICAL_NAME, "debezium Date", "debezium IsoDate" ->
          new Column(Types.DateType.get(), isKey ? TimeColumns::daysInKey : TimeColumns::days);
      case Time.LOGICAL_NAME, "debezium IsoTime" -> time(1_000, true);
      case "debezium Time" -> time(1_000, false);
      case "time-micros" -> time(1, true);
      case "debezium MicroTime" -> time(1, false);
      case Timestamp.LOGICAL_NAME, "debezium ZonedTimestamp" ->
          timestamp(true, ChronoUnit.MILLIS, isKey);
      case "timestamp-micros" -> timestamp(true, ChronoUnit.MICROS, isKey);
      case "local-timestamp-millis", "debezium Timestamp", "debezium IsoTimestamp" ->
          timestamp(false, ChronoUnit.MILLIS, isKey);
      case "local-timestamp-micros", "debezium MicroTimestamp" ->
          timestamp(false, ChronoUnit.MICROS, isKey);
      default -> null;
    };
  }

  private static Object days(Object value) {
    Instant time =
        switch (value) {
          case Object _ when infinity(value, ChronoUnit.DAYS) instanceof Instant end ->
              end.truncatedTo(ChronoUnit.DAYS);
          case String text -> PlainValues.date(text);
          case Number days -> Instant.EPOCH.plus(days.longValue(), ChronoUnit.DAYS);
          default -> Instant.ofEpochMilli(count(value)).truncatedTo(ChronoUnit.DAYS);
        };
    if (!time.truncatedTo(ChronoUnit.DAYS).equals(time)) {
      ReadReport.noteLoss("the date " + time + " has a time of day");
    }
    return (int) Math.floorDiv(micros(time), DAY_MICROS);
  }

  private static Object daysInKey(Object value) {
    return switch (value) {
      case String text when PlainValues.infinity(text) != 0 -> days(text);
      case String text -> LocalDate.ofInstant(PlainValues.date(text), ZoneOffset.UTC).toEpochDay();
      case Number days -> days;
      default -> Math.floorDiv(count(value), DAY_MICROS / 1_000);
    };
  }

  /// Text, since Spark refuses a whole table that has Iceberg's `time`.
  ///
  /// @param withinDay false for a database's: PostgreSQL has 24:00:00, and MySQL -838:59:59
  private static Column time(long unitMicros, boolean withinDay) {
    return new Column(
        Types.StringType.get(),
        value -> {
          long micros =
              value instanceof String text
                  ? micros(PlainValues.time(text))
                  : Math.multiplyExact(count(value), unitMicros);
          if (withinDay && (micros < 0 || micros >= DAY_MICROS)) {
            throw new DataException(value + " is not a time of day");
          }
          long hours = Math.absExact(micros) / (DAY_MICROS / 24);
          return (micros < 0 ? "-" : "")
              + (hours < 10 ? "0" : "")
              + hours
              + AFTER_HOURS.format(LocalTime.ofNanoOfDay(Math.abs(micros % DAY_MICROS) * 1_000));
        });
  }

  private static Column timestamp(boolean zoned, ChronoUnit unit, boolean isKey) {
    return new Column(
        zoned ? Types.TimestampType.withZone() : Types.TimestampType.withoutZone(),
        value ->
            isKey && microsInKey(value, unit) instanceof Long micros
                ? micros
                : micros(
                    intoYears(
                        infinity(value, unit) instanceof Instant end
                            ? end
                            : instant(value, unit))));
  }

  private static Instant instant(Object value, ChronoUnit unit) {
    return switch (value) {
      case String text -> PlainValues.timestamp(text, ZoneOffset.UTC);
      case Instant time -> time;
      default -> Instant.EPOCH.plus(count(value), unit);
    };
  }

  /// Null for an infinite text, and for a count whose microseconds don't fit in a `long`.
  private static @Nullable Long microsInKey(Object value, ChronoUnit unit) {
    if (value instanceof String text && PlainValues.infinity(text) != 0) {
      return null;
    } else if (value instanceof String || value instanceof Instant) {
      return anyMicros(instant(value, unit));
    }
    long unitMicros = unit.getDuration().toNanos() / 1_000;
    long count = count(value);
    boolean fits = count >= Long.MIN_VALUE / unitMicros && count <= Long.MAX_VALUE / unitMicros;
    return fits ? count * unitMicros : null;
  }

  /// The last or the first time that readers can show, for an infinite value. Null for others.
  private static @Nullable Instant infinity(Object value, ChronoUnit unit) {
    int sign =
        switch (value) {
          case String text -> PlainValues.infinity(text);
          case Instant _ -> 0;
          case java.util.Date date when unit == ChronoUnit.DAYS ->
              PlainValues.infinity(date.toInstant().getEpochSecond() / 86_400, unit);
          default -> PlainValues.infinity(count(value), unit);
        };
    if (sign == 0) {
      return null;
    }
    ReadReport.noteUnselected();
    return sign > 0 ? LAST : FIRST;
  }

  /// Applications write "never" as the end of the year 9999 in their own zone, which in UTC may be
  /// some hours later. The same holds for the beginning of the year 1.
  private static Instant intoYears(Instant time) {
    Instant end = time.isAfter(LAST) ? LAST : time.isBefore(FIRST) ? FIRST : time;
    if (end.equals(time) || Duration.between(end, time).abs().compareTo(ZONE_OFFSET_MAX) > 0) {
      return time;
    }
    ReadReport.noteUnselected();
    return end;
  }

  private static long micros(Instant time) {
    if (time.isBefore(FIRST) || time.isAfter(LAST)) {
      throw new DataException(time + " is not in the years 1 to 9999");
    }
    return anyMicros(time);
  }

  private static long anyMicros(Instant time) {
    if (time.getNano() % 1_000 != 0) {
      ReadReport.noteCutTime();
    }
    return Math.addExact(
        Math.multiplyExact(time.getEpochSecond(), 1_000_000), time.getNano() / 1_000);
  }

  private static long count(Object value) {
    return value instanceof java.util.Date date
        ? date.toInstant().toEpochMilli()
        : ((Number) value).longValue();
  }
}
