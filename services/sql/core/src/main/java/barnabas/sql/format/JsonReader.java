package barnabas.sql.format;

import barnabas.sql.type.Casts;
import barnabas.sql.type.Evaluation;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.ArrayOf;
import barnabas.sql.type.SqlType.Decimal;
import barnabas.sql.type.SqlType.MapOf;
import barnabas.sql.type.SqlType.Simple;
import barnabas.sql.type.SqlType.Struct;
import barnabas.sql.type.Values;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Reads JSON as values of one SQL type. Thread-safe.
final class JsonReader {
  /// The limit on cached mappings from JSON names to fields.
  private static final int NAMES_MAX = 1_000;

  private static final int NAME_LETTERS_MAX = 200;
  private static final int LONG_DIGITS = 19;
  private static final Match NO_MATCH = new Match(-1, false);

  private final SqlType type;
  private final List<Field> fields;
  private final boolean exactNumbers;
  private final boolean refusesFraction;
  private final List<InferredValues.Fallback> fallbacks;

  /// The readers for a struct's fields, an array's elements or a map's values.
  private final JsonReader[] parts;

  private final Map<String, Match> matches = new ConcurrentHashMap<>();

  /// The rules for values that their types don't hold exactly.
  enum Rules {
    /// An INTEGER or BIGINT drops a fraction, as in ksqlDB.
    TRUNCATING,
    /// An INTEGER or BIGINT refuses a fraction.
    DECLARED,
    /// Those of [InferredValues].
    GUESSED
  }

  JsonReader(SqlType type, Rules rules) {
    boolean guessed = rules == Rules.GUESSED;
    this.type = type;
    refusesFraction = rules == Rules.DECLARED && type.isNumber();
    exactNumbers = guessed && type.isNumber();
    fields = type instanceof Struct struct ? struct.fields() : List.of();
    fallbacks = guessed ? InferredValues.fallbacks(fields) : List.of();
    parts = new JsonReader[type instanceof ArrayOf || type instanceof MapOf ? 1 : fields.size()];
    for (int i = 0; i < parts.length; i++) {
      parts[i] =
          new JsonReader(
              switch (type) {
                case ArrayOf array -> array.element();
                case MapOf map -> map.value();
                default -> fields.get(i).type();
              },
              rules);
    }
  }

  /// Reads the value that begins with the current token, and stops at its last.
  @Nullable Object read(JsonParser in, Budget budget) throws IOException {
    JsonToken token = in.currentToken();
    if (token == JsonToken.VALUE_NULL) {
      return null;
    } else if (type == Simple.STRING) {
      return token.isStructStart() ? Json.source(in) : in.getText();
    }
    return switch (token) {
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> checked(number(in, token), in);
      case VALUE_STRING -> checked(Scalars.ofText(in.getText(), type), in);
      case VALUE_TRUE, VALUE_FALSE -> {
        require(type == Simple.BOOLEAN, in);
        yield token == JsonToken.VALUE_TRUE;
      }
      case START_ARRAY -> array(in, budget);
      default -> {
        if (type instanceof MapOf map) {
          yield map(in, map.key(), budget);
        }
        require(type instanceof Struct, in);
        yield Arrays.asList(fields(in, "Field", budget));
      }
    };
  }

  /// Reads an object as a struct. An exact name match takes precedence over a case-insensitive one.
  ///
  /// @param what the term for a field in error messages
  @Nullable Object[] fields(JsonParser in, String what, Budget budget) throws IOException {
    budget.take(parts.length);
    @Nullable Object[] values = new Object[parts.length];
    var settled = new boolean[parts.length];
    for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
      Match match = match(name);
      in.nextToken();
      if (match.index < 0 || (settled[match.index] && !match.exact)) {
        in.skipChildren();
        continue;
      }
      settled[match.index] = match.exact;
      try {
        values[match.index] = parts[match.index].read(in, budget);
      } catch (SqlRefusal reason) {
        throw Scalars.within(what, fields.get(match.index), reason);
      }
    }
    for (InferredValues.Fallback each : fallbacks) {
      if (!settled[each.upper()] && settled[each.other()]) {
        values[each.upper()] = values[each.other()];
      }
    }
    return values;
  }

  static SqlRefusal mismatch(JsonParser in, String expected) throws IOException {
    String found =
        switch (in.currentToken()) {
          case START_OBJECT -> "an object";
          case START_ARRAY -> "an array";
          case VALUE_STRING -> '"' + Scalars.shown(in.getText()) + '"';
          default -> Scalars.shown(in.getText());
        };
    return SqlRefusal.invalid("Expected " + expected + ", but found " + found + ".");
  }

  Match match(String name) {
    Match match = matches.get(name);
    if (match != null) {
      return match;
    }
    match = NO_MATCH;
    for (int i = 0; i < fields.size(); i++) {
      String field = fields.get(i).name();
      if (field.equals(name)) {
        match = new Match(i, true);
      } else if (match.index < 0 && isSameButForCase(field, name)) {
        match = new Match(i, false);
      }
    }
    if (matches.size() < NAMES_MAX && name.length() <= NAME_LETTERS_MAX) {
      matches.put(name, match);
    }
    return match;
  }

  /// Upper case can be longer: `größe` is `GRÖSSE`.
  private static boolean isSameButForCase(String field, String name) {
    return field.equalsIgnoreCase(name)
        || (field.length() > name.length() && field.equals(name.toUpperCase(Locale.ROOT)));
  }

  private Object checked(Object value, JsonParser in) throws IOException {
    if (exactNumbers
        && (type != Simple.BIGINT || in.currentToken() != JsonToken.VALUE_NUMBER_INT)) {
      InferredValues.requireExact(
          value, in.getText(), in.currentToken() == JsonToken.VALUE_STRING, type);
    }
    return value;
  }

  private Object number(JsonParser in, JsonToken token) throws IOException {
    if (type == Simple.DOUBLE) {
      return in.getDoubleValue();
    } else if (type instanceof Decimal decimal) {
      return Casts.fit(exact(in), decimal);
    }
    require(type.isNumber() || type.isTime(), in);
    boolean isLong = token == JsonToken.VALUE_NUMBER_INT && in.getTextLength() < LONG_DIGITS;
    return Scalars.ofPlainWhole(isLong ? in.getLongValue() : whole(in), type);
  }

  private long whole(JsonParser in) throws IOException {
    BigDecimal number = exact(in);
    long digits = (long) number.precision() - number.scale();
    if (refusesFraction && number.scale() > 0 && number.stripTrailingZeros().scale() > 0) {
      throw mismatch(in, type.toString());
    } else if (digits <= 0 || number.signum() == 0) {
      return 0;
    } else if (digits > LONG_DIGITS || number.toBigInteger().bitLength() >= Long.SIZE) {
      throw Scalars.outOfRange(in.getText(), type);
    }
    return number.longValue();
  }

  private BigDecimal exact(JsonParser in) throws IOException {
    try {
      return new BigDecimal(in.getText());
    } catch (NumberFormatException _) {
      throw Scalars.outOfRange(in.getText(), type);
    }
  }

  private Object array(JsonParser in, Budget budget) throws IOException {
    require(type instanceof ArrayOf, in);
    List<@Nullable Object> list = new ArrayList<>();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      budget.take(1);
      list.add(parts[0].read(in, budget));
    }
    return list;
  }

  private Object map(JsonParser in, SqlType key, Budget budget) throws IOException {
    Map<Object, @Nullable Object> map = new LinkedHashMap<>();
    for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
      in.nextToken();
      budget.take(2);
      map.put(Scalars.ofText(name, key), parts[0].read(in, budget));
    }
    return map;
  }

  private void require(boolean fits, JsonParser in) throws IOException {
    if (!fits) {
      throw mismatch(in, Scalars.shown(type.toString()));
    }
  }

  /// Limits the number of values in one record, counted as [Values#size] does. The record's size is
  /// not a bound, since two bytes of JSON can expand to a struct of thousands of fields. Owned by
  /// the reading thread.
  static final class Budget {
    private static final int VALUES_MAX = Evaluation.ROW_BYTES_MAX / Values.VALUE_BYTES;

    private int values;

    void take(int count) {
      values += count;
      if (values > VALUES_MAX) {
        throw SqlRefusal.limit(
            "A record can have at most "
                + VALUES_MAX
                + " fields and elements, including missing fields.");
      }
    }
  }

  /// @param index of the field that a name means; -1 for none
  record Match(int index, boolean exact) {}
}
