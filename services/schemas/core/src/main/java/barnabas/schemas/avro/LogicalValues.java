package barnabas.schemas.avro;

import barnabas.schemas.format.InvalidPayloadException;
import barnabas.schemas.format.PlainValues;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/// Converts dates, times and timestamps to and from ISO 8601. The library's conversions drop excess
/// digits silently.
final class LogicalValues {
  /// With the four hyphens, without which readers fail.
  private static final int UUID_LENGTH = 36;

  private static final Map<String, Time> TIMES =
      Map.of(
          "date", new Time(Form.DATE, ChronoUnit.DAYS),
          "time-millis", new Time(Form.TIME, ChronoUnit.MILLIS),
          "time-micros", new Time(Form.TIME, ChronoUnit.MICROS),
          "timestamp-millis", new Time(Form.INSTANT, ChronoUnit.MILLIS),
          "timestamp-micros", new Time(Form.INSTANT, ChronoUnit.MICROS),
          "timestamp-nanos", new Time(Form.INSTANT, ChronoUnit.NANOS),
          "local-timestamp-millis", new Time(Form.LOCAL, ChronoUnit.MILLIS),
          "local-timestamp-micros", new Time(Form.LOCAL, ChronoUnit.MICROS),
          "local-timestamp-nanos", new Time(Form.LOCAL, ChronoUnit.NANOS));

  private LogicalValues() {}

  /// Null unless the type is a date, time or timestamp.
  static @Nullable Time time(Schema schema) {
    return schema.getLogicalType() == null ? null : TIMES.get(schema.getLogicalType().getName());
  }

  /// Whether the type is a UUID in a string, and the text is none.
  static boolean isInvalidUuid(Schema schema, String text) {
    return schema.getLogicalType() instanceof LogicalTypes.Uuid
        && !(text.length() == UUID_LENGTH && LogicalBytes.Uuid.TEXT.matcher(text).matches());
  }

  enum Form {
    DATE,
    TIME,
    INSTANT,
    LOCAL
  }

  /// A count of units since 1970, or since midnight.
  record Time(Form form, ChronoUnit unit) {
    /// Null for a time that is not within a day.
    @Nullable String format(long count) {
      Instant instant = Instant.EPOCH.plus(count, unit);
      LocalDateTime local = LocalDateTime.ofInstant(instant, ZoneOffset.UTC);
      return switch (form) {
        case DATE -> local.toLocalDate().toString();
        case TIME ->
            local.toLocalDate().equals(LocalDate.EPOCH)
                ? DateTimeFormatter.ISO_LOCAL_TIME.format(local)
                : null;
        case INSTANT -> instant.toString();
        case LOCAL -> DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(local);
      };
    }

    /// False for a count that is surely in another unit, or is a date in digits.
    boolean isPlausible(long count) {
      return form == Form.TIME
          ? count >= 0 && count < Duration.ofDays(1).dividedBy(unit.getDuration())
          : !PlainValues.isAfterYear9999(count, unit);
    }

    /// Whether a text is exactly ISO 8601's for this type. Other spellings, such as `2026-12`, may
    /// as well be codes.
    boolean isStandard(String text) {
      DateTimeFormatter standard =
          switch (form) {
            case DATE -> DateTimeFormatter.ISO_LOCAL_DATE;
            case TIME -> DateTimeFormatter.ISO_LOCAL_TIME;
            case INSTANT -> DateTimeFormatter.ISO_INSTANT;
            case LOCAL -> DateTimeFormatter.ISO_LOCAL_DATE_TIME;
          };
      try {
        var _ = standard.parse(text);
        return true;
      } catch (DateTimeException _) {
        return false;
      }
    }

    long parse(String text) {
      try {
        Instant instant =
            switch (form) {
              case DATE -> PlainValues.date(text);
              case TIME -> PlainValues.time(text);
              case INSTANT, LOCAL -> PlainValues.timestamp(text, ZoneOffset.UTC);
            };
        // A local timestamp has no zone, so a text that names one is meant for another type.
        if (PlainValues.isCount(text)
            || (form == Form.LOCAL
                && instant.equals(PlainValues.timestamp(text, ZoneOffset.MAX)))) {
          throw new DateTimeException(text);
        }
        if (!instant.truncatedTo(unit).equals(instant)) {
          throw new InvalidPayloadException(text + " is more precise than the field's type");
        }
        return Duration.ofSeconds(instant.getEpochSecond(), instant.getNano())
            .dividedBy(unit.getDuration());
      } catch (DateTimeException | ArithmeticException _) {
        throw new InvalidPayloadException(
            "expected a value such as \"%s\" within the type's range, but found \"%s\""
                .formatted(format(0), text));
      }
    }
  }
}
