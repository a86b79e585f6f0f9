package barnabas.sql.type;

import barnabas.schemas.format.PlainValues;
import barnabas.sql.type.SqlType.ArrayOf;
import barnabas.sql.type.SqlType.Decimal;
import barnabas.sql.type.SqlType.MapOf;
import barnabas.sql.type.SqlType.Simple;
import barnabas.sql.type.SqlType.Struct;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Implements CAST. Times without a zone are in UTC.
public final class Casts {
  private static final int SHOWN_LETTERS_MAX = 60;

  private Casts() {}

  public static boolean exists(SqlType from, SqlType to) {
    if (from.equals(to) || from == Simple.NULL || to == Simple.STRING) {
      return true;
    }
    return switch (to) {
      case ArrayOf b -> from instanceof ArrayOf a && exists(a.element(), b.element());
      case MapOf b ->
          from instanceof MapOf a && exists(a.key(), b.key()) && exists(a.value(), b.value());
      case Struct b ->
          from instanceof Struct a && b.fields().stream().allMatch(field -> hasTwin(a, field));
      case Simple.TIMESTAMP -> from == Simple.STRING || from == Simple.DATE;
      case Simple.DATE, Simple.TIME -> from == Simple.STRING || from == Simple.TIMESTAMP;
      case Simple.BOOLEAN -> from == Simple.STRING;
      default -> to.isNumber() && (from.isNumber() || from == Simple.STRING);
    };
  }

  /// Casts a value between types for which a cast [#exists].
  ///
  /// @throws SqlRefusal if this value cannot be converted
  public static @Nullable Object cast(@Nullable Object value, SqlType from, SqlType to) {
    if (value == null || from.equals(to)) {
      return value;
    }
    return switch (to) {
      case Simple.STRING -> Values.text(value, from);
      case Simple.BOOLEAN -> ((String) value).equalsIgnoreCase("true");
      case ArrayOf(SqlType element) ->
          ((List<?>) value)
              .stream().map(each -> cast(each, ((ArrayOf) from).element(), element)).toList();
      case MapOf map -> castMap((Map<?, ?>) value, (MapOf) from, map);
      case Struct struct -> castStruct((List<?>) value, (Struct) from, struct);
      default ->
          switch (value) {
            case String text -> parse(text, to);
            case Number number -> number(number, to);
            case LocalDate date -> date.atStartOfDay().toInstant(ZoneOffset.UTC);
            default ->
                to == Simple.DATE
                    ? LocalDate.ofInstant((Instant) value, ZoneOffset.UTC)
                    : LocalTime.ofInstant((Instant) value, ZoneOffset.UTC);
          };
    };
  }

  /// Parses text as a value of a scalar type.
  ///
  /// @throws SqlRefusal if the text is not a valid value
  public static Object parse(String text, SqlType to) {
    return parse(text, to, Language.NEWEST);
  }

  /// Parses the text of a literal, in the forms that its statement's language version has.
  ///
  /// @throws SqlRefusal if the text is not a valid value
  public static Object parse(String text, SqlType to, Language language) {
    try {
      return language.isAtLeast(Language.V5) ? read(text, to) : Version4Literals.read(text, to);
    } catch (IllegalArgumentException | DateTimeException | ArithmeticException _) {
      String shown =
          text.length() > SHOWN_LETTERS_MAX ? text.substring(0, SHOWN_LETTERS_MAX) + "…" : text;
      throw SqlRefusal.invalid("'" + shown + "' is not a valid " + to + ".");
    }
  }

  /// Whether versions 4 and 5 both read a text as a DATE, but as different days.
  public static boolean isAnotherDayInV5(String text) {
    try {
      return !parse(text, Simple.DATE, Language.V4).equals(parse(text, Simple.DATE, Language.V5));
    } catch (SqlRefusal _) {
      return false;
    }
  }

  /// Parses text as a TIMESTAMP, DATE or TIME of any year, and cuts what the type can't hold.
  ///
  /// @throws DateTimeException if the text is not a valid value
  public static Object time(String text, SqlType to) {
    return switch (to) {
      case Simple.DATE -> LocalDate.ofInstant(PlainValues.date(text), ZoneOffset.UTC);
      case Simple.TIME ->
          LocalTime.ofInstant(
              PlainValues.time(text).truncatedTo(ChronoUnit.MILLIS), ZoneOffset.UTC);
      default -> PlainValues.timestamp(text, ZoneOffset.UTC).truncatedTo(ChronoUnit.MILLIS);
    };
  }

  /// Rounds half up to the scale.
  ///
  /// @throws SqlRefusal if it has too many digits before the point
  public static BigDecimal fit(BigDecimal value, Decimal type) {
    long digits = (long) value.precision() - value.scale();
    // Rounding a number with a huge exponent would take hours.
    if (value.signum() == 0 || digits < -type.scale()) {
      return BigDecimal.ZERO.setScale(type.scale());
    } else if (digits <= type.precision()) {
      BigDecimal rounded = value.setScale(type.scale(), RoundingMode.HALF_UP);
      if (rounded.precision() <= type.precision()) {
        return rounded;
      }
    }
    throw SqlRefusal.invalid("Numeric field overflow: " + value + " does not fit " + type + ".");
  }

  static Object read(String text, SqlType to) {
    String plain = text.strip();
    return switch (to) {
      case Simple.STRING -> text;
      case Simple.INTEGER -> Integer.valueOf(Math.toIntExact(PlainValues.whole(plain)));
      case Simple.BIGINT -> Long.valueOf(PlainValues.whole(plain));
      case Simple.DOUBLE -> PlainValues.real(plain);
      case Simple.BOOLEAN -> truth(plain.toLowerCase(Locale.ROOT));
      // Only a year with a sign can be after 9999 or before 0.
      case SqlType _ when to.isTime() && !plain.startsWith("+") && !plain.startsWith("-") ->
          time(plain, to);
      case Simple.BYTES -> ByteBuffer.wrap(Base64.getDecoder().decode(plain));
      case Decimal decimal when plain.length() <= 2 * Decimal.PRECISION_MAX ->
          fit(PlainValues.number(plain), decimal);
      default -> throw new IllegalArgumentException();
    };
  }

  private static Object number(Number number, SqlType to) {
    return switch (to) {
      case Simple.INTEGER -> Integer.valueOf((int) whole(number, Integer.SIZE, to));
      case Simple.BIGINT -> Long.valueOf(whole(number, Long.SIZE, to));
      case Simple.DOUBLE -> Double.valueOf(number.doubleValue());
      default ->
          number instanceof BigDecimal exact
              ? fit(exact, (Decimal) to)
              : parse(number.toString(), to);
    };
  }

  /// Drops the fraction. Fails on overflow instead of wrapping around.
  private static long whole(Number number, int bits, SqlType to) {
    boolean fits =
        switch (number) {
          case BigDecimal exact -> exact.toBigInteger().bitLength() < bits;
          case Double real ->
              Double.isFinite(real) && new BigDecimal(real).toBigInteger().bitLength() < bits;
          default -> bits == Long.SIZE || number.longValue() == number.intValue();
        };
    if (!fits) {
      throw SqlRefusal.invalid("Numeric field overflow: " + number + " does not fit " + to + ".");
    }
    return number.longValue();
  }

  private static boolean truth(String text) {
    boolean yes = "true".startsWith(text) || "yes".startsWith(text);
    if (yes == ("false".startsWith(text) || "no".startsWith(text))) {
      throw new IllegalArgumentException();
    }
    return yes;
  }

  private static boolean hasTwin(Struct from, Field field) {
    return from.fields().stream()
        .allMatch(each -> !each.name().equals(field.name()) || exists(each.type(), field.type()));
  }

  private static Object castMap(Map<?, ?> map, MapOf from, MapOf to) {
    var result = new LinkedHashMap<@Nullable Object, @Nullable Object>();
    map.forEach(
        (key, value) ->
            result.put(cast(key, from.key(), to.key()), cast(value, from.value(), to.value())));
    return result;
  }

  /// Fields are matched by name. Those that `from` lacks are null.
  private static Object castStruct(List<?> values, Struct from, Struct to) {
    List<String> names = from.fields().stream().map(Field::name).toList();
    List<@Nullable Object> result = new ArrayList<>();
    for (Field field : to.fields()) {
      int index = names.indexOf(field.name());
      result.add(
          index < 0
              ? null
              : cast(values.get(index), from.fields().get(index).type(), field.type()));
    }
    return result;
  }
}
