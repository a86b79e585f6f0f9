package barnabas.tables.columns;

import barnabas.schemas.data.ReadReport;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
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

  private TimeColumns() {}

  /// Null for another logical type.
  static @Nullable Column of(String name) {
    return switch (name.replace("io.debezium.time.", "debezium ")) {
      case Date.LOGICAL_NAME, "debezium Date", "debezium IsoDate" ->
          new Column(Types.DateType.get(), TimeColumns::days);
      case Time.LOGICAL_NAME, "debezium IsoTime" -> time(1_000, true);
      case "debezium Time" -> time(1_000, false);
      case "time-micros" -> time(1, true);
      case "debezium MicroTime" -> time(1, false);
      case Timestamp.LOGICAL_NAME, "debezium ZonedTimestamp" -> timestamp(true, 1_000);
      case "timestamp-micros" -> timestamp(true, 1);
      case "local-timestamp-millis", "debezium Timestamp", "debezium IsoTimestamp" ->
          timestamp(false, 1_000);
      case "local-timestamp-micros", "debezium MicroTimestamp" -> timestamp(false, 1);
      default -> null;
    };
  }

  private static Object days(Object value) {
    return Math.toIntExact(
        switch (value) {
          case String text -> LocalDate.parse(text, DateTimeFormatter.ISO_DATE).toEpochDay();
          case Number days -> days.longValue();
          default -> Math.floorDiv(count(value), DAY_MICROS / 1_000);
        });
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
                  ? micros(
                      Instant.EPOCH.plusNanos(
                          LocalTime.parse(text.replaceFirst("Z$", "")).toNanoOfDay()))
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

  private static Column timestamp(boolean zoned, long unitMicros) {
    return new Column(
        zoned ? Types.TimestampType.withZone() : Types.TimestampType.withoutZone(),
        value ->
            value instanceof String text
                ? micros(instant(text))
                : Math.multiplyExact(count(value), unitMicros));
  }

  /// In UTC unless it has an offset.
  private static Instant instant(String text) {
    var parsed = DateTimeFormatter.ISO_DATE_TIME.parse(text.replace(' ', 'T'));
    return parsed.isSupported(ChronoField.OFFSET_SECONDS)
        ? Instant.from(parsed)
        : LocalDateTime.from(parsed).toInstant(ZoneOffset.UTC);
  }

  private static long micros(Instant time) {
    if (time.getNano() % 1_000 != 0) {
      ReadReport.noteLoss("a time has digits below a microsecond");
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
