package barnabas.sql.format;

import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Simple;
import java.math.BigDecimal;
import java.util.Date;
import java.util.regex.Pattern;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/// The rule for a scalar of Kafka Connect that its column can't hold exactly.
public enum Conversion {
  /// Rounds it, or refuses it if it is out of range.
  ROUNDED,

  /// As [#ROUNDED], but gives NULL for a database's value that SQL's type lacks.
  ROUNDED_OR_NULL,

  /// As [#ROUNDED], but refuses a decimal that would lose digits in the type that SQL infers for a
  /// decimal without a scale.
  ROUNDED_IF_DECLARED,
  /// Refuses it. For keys, since rounded keys would merge.
  EXACT;

  private static final long DAY_MS = 86_400_000;
  private static final Pattern BELOW_MILLISECONDS = Pattern.compile("\\.\\d{3}0*[1-9]");
  private static final Pattern NOT_FINITE =
      Pattern.compile("(?i)nan|(positive_|negative_|[+-])?infinity");
  private static final Pattern TIME_OF_DAY = Pattern.compile("\\d[T ]\\d");
  private static final Pattern WHOLE = Pattern.compile("-?\\d{1,18}");

  /// The rule for the values of a stream or table.
  ///
  /// @param ofDatabase whether they have the types of a database
  public static Conversion ofValues(boolean ofDatabase, Language language) {
    return language.isAtLeast(Language.V6)
        ? ROUNDED_IF_DECLARED
        : ofDatabase ? ROUNDED_OR_NULL : ROUNDED;
  }

  JsonReader.Rules jsonRules() {
    return this == ROUNDED_IF_DECLARED ? JsonReader.Rules.DECLARED : JsonReader.Rules.TRUNCATING;
  }

  /// @throws SqlRefusal if this rule refuses the value
  @Nullable Object scalar(Object given, Schema from, SqlType to) {
    Object value =
        given instanceof Struct number && ConnectTypes.hasOwnScale(from)
            ? ConnectValues.decimal(number.get("value"), number.get("scale"))
            : given;
    Object result;
    try {
      result = ConnectValues.scalar(value, from, to);
    } catch (SqlRefusal reason) {
      if (this == ROUNDED_OR_NULL && isBeyondType(value, from, to)) {
        return null;
      }
      throw reason;
    }
    if (this == EXACT
        && !(to.isTime() ? isSameTime(value, from, to) : isSameNumber(value, result))) {
      Object shown = value instanceof Date date ? date.toInstant() : value;
      throw SqlRefusal.invalid(
          "%s would lose digits as %s, and different keys would merge. Declare the column as STRING."
              .formatted(Scalars.shown(shown.toString()), to));
    }
    if (value instanceof BigDecimal exact
        && result instanceof BigDecimal rounded
        && exact.compareTo(rounded) != 0
        && (ConnectTypes.hasGuessedScale(from, to)
            || (this == ROUNDED_IF_DECLARED && to.equals(ConnectTypes.ANY_SCALE)))) {
      throw SqlRefusal.invalid(
          "%s would lose digits as %s. Declare the column with the scale that it needs."
              .formatted(Scalars.shown(exact.toString()), to));
    }
    return result;
  }

  /// Whether a refused value is a time outside the day, or a decimal that is not finite or has no
  /// declared precision.
  private static boolean isBeyondType(Object value, Schema from, SqlType to) {
    if (to instanceof SqlType.Decimal) {
      return ConnectTypes.hasOwnScale(from) || NOT_FINITE.matcher(value.toString()).matches();
    }
    return to == Simple.TIME
        && (value instanceof String text
            ? WHOLE.matcher(text).matches()
            : ConnectTypes.logicalType(from, false, false) == Simple.TIME);
  }

  private static boolean isSameTime(Object value, Schema from, SqlType to) {
    return switch (value) {
      case String text ->
          !BELOW_MILLISECONDS.matcher(text).find()
              && (to != Simple.DATE
                  || !TIME_OF_DAY.matcher(text).find()
                  || holds(to, Scalars.timeAsNumber(IsoTimes.parse(text, Simple.TIMESTAMP))));
      case Date date -> holds(to, date.getTime());
      case Number number when TimeCount.of(from) instanceof TimeCount count ->
          number.longValue() % count.divisor() == 0
              && (count.type() == to
                  || count.type() == Simple.DATE
                  || holds(to, number.longValue() / count.divisor()));
      default -> true;
    };
  }

  private static boolean holds(SqlType time, long ms) {
    return time == Simple.DATE ? ms % DAY_MS == 0 : time != Simple.TIME || (ms >= 0 && ms < DAY_MS);
  }

  /// Only DOUBLE and DECIMAL round.
  private static boolean isSameNumber(Object value, Object result) {
    if (!(result instanceof Double || result instanceof BigDecimal)
        || (value instanceof Float && result instanceof Double)
        || value.toString().equals(result.toString())) {
      return true;
    }
    String text = value.toString().strip();
    try {
      return (value instanceof Number || text.length() <= 2 * SqlType.Decimal.PRECISION_MAX)
          && new BigDecimal(text).compareTo(new BigDecimal(result.toString())) == 0;
    } catch (NumberFormatException _) {
      return false;
    }
  }
}
