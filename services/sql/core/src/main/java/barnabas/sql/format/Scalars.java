package barnabas.sql.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.schemas.format.PlainValues;
import barnabas.sql.type.Casts;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Decimal;
import barnabas.sql.type.SqlType.Simple;
import barnabas.sql.type.Values;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;

/// Conversions of scalar values that all formats share. In a record, a TIMESTAMP is milliseconds
/// since the epoch, a DATE is days since the epoch, and a TIME is milliseconds since midnight.
final class Scalars {
  private static final long DAY_MS = 86_400_000;
  private static final char REPLACEMENT_CHARACTER = 0xFFFD;
  private static final int SHOWN_LETTERS_MAX = 60;

  private Scalars() {}

  static boolean isScalar(SqlType type) {
    return type instanceof Simple || type instanceof Decimal;
  }

  static long timeAsNumber(Object time) {
    return switch (time) {
      case Instant instant -> instant.toEpochMilli();
      case LocalDate date -> date.toEpochDay();
      default -> ((LocalTime) time).toNanoOfDay() / 1_000_000;
    };
  }

  /// An INTEGER, a BIGINT or a time.
  static Object ofWhole(long number, SqlType type) {
    if (type == Simple.BIGINT) {
      return number;
    } else if (type == Simple.INTEGER && number == (int) number) {
      return (int) number;
    } else if (type == Simple.TIMESTAMP) {
      return Instant.ofEpochMilli(number);
    } else if (type == Simple.DATE && number == (int) number) {
      return LocalDate.ofEpochDay(number);
    } else if (type == Simple.TIME && number >= 0 && number < DAY_MS) {
      return LocalTime.ofNanoOfDay(number * 1_000_000);
    }
    throw outOfRange(Long.toString(number), type);
  }

  /// As [#ofWhole], for a number whose unit no schema states.
  static Object ofPlainWhole(long number, SqlType type) {
    if ((type == Simple.DATE || type == Simple.TIMESTAMP)
        && PlainValues.isAfterYear9999(
            number, type == Simple.DATE ? ChronoUnit.DAYS : ChronoUnit.MILLIS)) {
      throw SqlRefusal.invalid(
          "As %s since 1970, %d is after the year 9999."
              .formatted(type == Simple.DATE ? "days" : "milliseconds", number));
    }
    return ofWhole(number, type);
  }

  /// As a cast, but a time may also be a number.
  static Object ofText(String text, SqlType type) {
    if (type.isTime() && PlainValues.isCount(text)) {
      try {
        return ofPlainWhole(PlainValues.whole(text), type);
      } catch (NumberFormatException _) {
        throw SqlRefusal.invalid("'" + shown(text) + "' is not a valid " + type + ".");
      }
    }
    return Casts.parse(text, type);
  }

  /// @param lenient whether bytes that are not UTF-8 become U+FFFD
  /// @throws SqlRefusal for such bytes otherwise
  static String utf8(ByteBuffer bytes, boolean lenient) {
    String text = new String(Values.bytes(bytes), UTF_8);
    if (!lenient && text.indexOf(REPLACEMENT_CHARACTER) >= 0) {
      ByteBuffer in = bytes.slice();
      if (UTF_8.newDecoder().decode(in, CharBuffer.allocate(in.limit()), true).isError()) {
        throw SqlRefusal.invalid(
            "The text is not UTF-8: byte %d is 0x%02X.".formatted(in.position() + 1, in.get()));
      }
    }
    return text;
  }

  static SqlRefusal outOfRange(String number, SqlType type) {
    return SqlRefusal.invalid(shown(number) + " is out of range for " + type + ".");
  }

  /// @param what `Column` or `Field`
  static SqlRefusal within(String what, Field field, SqlRefusal reason) {
    return SqlRefusal.invalid(what + " " + Field.shown(field.name()) + ": " + reason.getMessage());
  }

  static SqlRefusal cannotHold(String format, Field column, String why) {
    return SqlRefusal.invalid(
        "The format %s can't hold the column %s of type %s. %s"
            .formatted(format, Field.shown(column.name()), column.type(), why));
  }

  static String shown(String text) {
    return text.length() > SHOWN_LETTERS_MAX ? text.substring(0, SHOWN_LETTERS_MAX) + "…" : text;
  }
}
