package barnabas.sql.format;

import barnabas.schemas.format.PlainValues;
import barnabas.sql.type.Casts;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Simple;
import java.time.DateTimeException;
import java.time.Instant;

/// Parses the texts that a schema has for times, such as Debezium's. Unlike those of a cast, they
/// may have any year, or be infinite.
final class IsoTimes {
  /// The time that Debezium gives for an infinite `timestamp` in microseconds.
  private static final Instant INFINITY = Instant.ofEpochMilli(9_223_372_036_825_200L);

  private static final Instant MINUS_INFINITY = Instant.ofEpochMilli(-9_223_372_036_832_400L);

  private IsoTimes() {}

  /// @throws SqlRefusal if the text is not a time of this type
  static Object parse(String text, SqlType to) {
    if (to == Simple.TIMESTAMP && PlainValues.infinity(text) != 0) {
      return text.startsWith("-") ? MINUS_INFINITY : INFINITY;
    }
    try {
      return Scalars.ofText(text, to);
    } catch (SqlRefusal reason) {
      try {
        if (PlainValues.isCount(text)) {
          throw reason;
        }
        return Scalars.ofWhole(Scalars.timeAsNumber(Casts.time(text, to)), to);
      } catch (DateTimeException | ArithmeticException _) {
        throw reason;
      }
    }
  }
}
