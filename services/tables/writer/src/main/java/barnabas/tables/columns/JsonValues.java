package barnabas.tables.columns;

import barnabas.admin.text.Utf8;
import barnabas.schemas.data.ReadReport;
import barnabas.schemas.format.Limits;
import barnabas.schemas.format.PlainValues;
import barnabas.sql.format.ConnectTypes;
import barnabas.sql.format.Json;
import barnabas.sql.syntax.Parser;
import barnabas.sql.syntax.Statement;
import barnabas.sql.type.Casts;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.iceberg.types.Types;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/// Converts the tokens of SQL's JSON parser to the values of a Connect schema. Unlike SQL and
/// Connect, it never rounds.
///
/// @param isPlain whether applications have written it, with names in any letter case and decimals
///   as digits; else Connect's JsonConverter has
/// @param unit of a number for a TIMESTAMP in plain JSON
record JsonValues(boolean isPlain, ChronoUnit unit) {
  static final JsonValues CONNECT = new JsonValues(false, ChronoUnit.MILLIS);

  private static final Pattern NO_DECIMAL =
      Pattern.compile("NaN|[+-]?Infinity|-0(\\.0+)?([eE].*)?");
  private static final Instant FEBRUARY_1970 = Instant.EPOCH.plus(31, ChronoUnit.DAYS);

  /// The schema of a list of columns in SQL's syntax.
  static Schema columns(String list) {
    return ConnectTypes.schema(type(list), null, false).build();
  }

  /// The type of such a list. Names that SQL has in upper case become lower case.
  static SqlType.Struct type(String list) {
    var create =
        (Statement.CreateType) Parser.parse("CREATE TYPE t AS STRUCT<" + list + ">", Map.of());
    return (SqlType.Struct) lowerCase(create.type());
  }

  /// The column for a name in a list.
  static String columnName(String name) {
    return name.equals(name.toUpperCase(Locale.ROOT)) ? name.toLowerCase(Locale.ROOT) : name;
  }

  /// The column for a name without backticks.
  static String folded(String name) {
    return name.toUpperCase(Locale.ROOT).toLowerCase(Locale.ROOT);
  }

  /// The column of a field of plain JSON; null if it has none.
  static @Nullable Field column(Schema struct, String name) {
    return struct.field(name) instanceof Field exact ? exact : struct.field(folded(name));
  }

  Datum read(Schema schema, ByteBuffer bytes) {
    if (Utf8.text(bytes.duplicate()) == null) {
      ReadReport.noteUnselected();
    }
    return Json.read(bytes, in -> new Datum(schema, value(schema, in)));
  }

  private @Nullable Object value(Schema schema, JsonParser in) throws IOException {
    JsonToken token = in.currentToken();
    if (token == JsonToken.VALUE_NULL) {
      return null;
    } else if (!token.isStructStart()) {
      return scalar(schema, in.getText(), token == JsonToken.VALUE_STRING);
    } else if (schema.type() == Schema.Type.STRING) {
      return Json.branch(in, ReadReport::noteUnselected).json();
    } else if (schema.type() == Schema.Type.MAP && (token == JsonToken.START_OBJECT || !isPlain)) {
      return map(schema, in);
    } else if (schema.type() == Schema.Type.STRUCT && token == JsonToken.START_OBJECT) {
      return struct(schema, in);
    } else if (schema.type() != Schema.Type.ARRAY || token != JsonToken.START_ARRAY) {
      throw mismatch(schema, Json.branch(in, () -> {}).json());
    }
    List<@Nullable Object> elements = new ArrayList<>();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      ReadReport.countValues(1);
      elements.add(value(schema.valueSchema(), in));
    }
    return elements;
  }

  private Object scalar(Schema schema, String text, boolean isQuoted) {
    if (Decimal.LOGICAL_NAME.equals(schema.name())) {
      return isQuoted && !isPlain
          ? Decimal.toLogical(schema, Base64.getDecoder().decode(text))
          : number(text, isQuoted);
    } else if (isPlain && schema.name() != null) {
      return time(schema.name(), text, isQuoted);
    }
    return switch (schema.type()) {
      case INT8, INT16, INT32 -> Primitives.whole(number(text, isQuoted), Types.IntegerType.get());
      case INT64 -> Primitives.whole(number(text, isQuoted), Types.LongType.get());
      case FLOAT32, FLOAT64 ->
          // A BigDecimal has none of these values. JSON's integer -0 is 0.
          NO_DECIMAL.matcher(text).matches() && (isQuoted || !text.equals("-0"))
              ? PlainValues.real(text)
              : Primitives.nearestDouble(number(text, isQuoted).toString());
      case STRING -> text;
      case BOOLEAN -> {
        if (!isQuoted && !text.equals("true") && !text.equals("false")) {
          throw mismatch(schema, text);
        }
        yield Casts.parse(text, SqlType.Simple.BOOLEAN);
      }
      case BYTES -> {
        if (!isQuoted) {
          throw mismatch(schema, text);
        }
        yield Base64.getDecoder().decode(text.strip());
      }
      case ARRAY, MAP, STRUCT -> throw mismatch(schema, shown(text, isQuoted));
    };
  }

  /// A number counts days for a DATE, milliseconds for a TIME, and the unit for a TIMESTAMP.
  private Object time(String type, String text, boolean isQuoted) {
    if (isQuoted && !PlainValues.isCount(text)) {
      return text;
    }
    long count = (long) Primitives.whole(number(text, isQuoted), Types.LongType.get());
    if (type.equals(Time.LOGICAL_NAME)) {
      return count;
    }
    boolean isDate = type.equals(Date.LOGICAL_NAME);
    ChronoUnit counted = isDate ? ChronoUnit.DAYS : unit;
    if (PlainValues.infinity(count, counted) != 0) {
      return count > 0 ? "infinity" : "-infinity";
    } else if (PlainValues.isAfterYear9999(count, counted)) {
      throw new DataException(explain(count, isDate, "after the year 9999"));
    } else if (isDate) {
      return count;
    }
    Instant time = Instant.EPOCH.plus(count, unit);
    if (count > 0 && time.isBefore(FEBRUARY_1970)) {
      ReadReport.noteWarning(explain(count, false, "in January 1970"));
    }
    return time;
  }

  private String explain(long count, boolean isDate, String when) {
    return isDate
        ? "as days since 1970, %d is %s".formatted(count, when)
        : "as %s since 1970, the timestamp %d is %s; iceberg.json.timestamp.unit sets the unit"
            .formatted(unit.name().toLowerCase(Locale.ROOT), count, when);
  }

  /// As in SQL, a column gets the last field with its exact name, or else the last one in another
  /// letter case.
  private Object struct(Schema schema, JsonParser in) throws IOException {
    ReadReport.countValues(schema.fields().size());
    @Nullable Object[] values = new Object[schema.fields().size()];
    var exact = new BitSet();
    for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
      Field field = isPlain ? column(schema, name) : schema.field(name);
      boolean isNull = in.nextToken() == JsonToken.VALUE_NULL;
      if (field != null && (field.name().equals(name) || !exact.get(field.index()))) {
        if (values[field.index()] != null) {
          ReadReport.noteUnselected();
        }
        exact.set(field.index(), field.name().equals(name));
        try {
          values[field.index()] = value(field.schema(), in);
        } catch (DataException
            | SqlRefusal
            | ArithmeticException
            | DateTimeException
            | IllegalArgumentException e) {
          throw new DataException("field " + name + ": " + e.getMessage());
        }
        continue;
      }
      in.skipChildren();
      if (!isNull && isPlain) {
        ReadReport.noteUnselected();
      } else if (!isNull) {
        ReadReport.noteLoss("the schema lacks the field " + name);
      }
    }
    return values;
  }

  /// An object, or Connect's list of pairs.
  private Object map(Schema schema, JsonParser in) throws IOException {
    Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
    boolean hasPairs = in.currentToken() == JsonToken.START_ARRAY;
    while (!in.nextToken().isStructEnd()) {
      ReadReport.countValues(2);
      requirePair(!hasPairs || (in.isExpectedStartArrayToken() && !in.nextToken().isStructEnd()));
      Object key =
          hasPairs
              ? value(schema.keySchema(), in)
              : scalar(schema.keySchema(), in.currentName(), true);
      requirePair(!in.nextToken().isStructEnd());
      if (map.containsKey(key)) {
        ReadReport.noteUnselected();
      }
      map.put(key, value(schema.valueSchema(), in));
      requirePair(!hasPairs || in.nextToken().isStructEnd());
    }
    return map;
  }

  private static void requirePair(boolean isPair) {
    if (!isPair) {
      throw new DataException("expected a pair of a key and a value");
    }
  }

  private static BigDecimal number(String text, boolean isQuoted) {
    try {
      return PlainValues.number(text);
    } catch (NumberFormatException _) {
      throw new DataException("expected a number, not " + Limits.abbreviate(shown(text, isQuoted)));
    }
  }

  private static String shown(String text, boolean isQuoted) {
    return isQuoted ? '"' + text + '"' : text;
  }

  private static DataException mismatch(Schema schema, String json) {
    String expected =
        switch (schema.type()) {
          case BOOLEAN -> "a boolean";
          case ARRAY -> "an array";
          case MAP, STRUCT -> "an object";
          default ->
              schema.type() == Schema.Type.BYTES && schema.name() == null ? "Base64" : "a number";
        };
    return new DataException("expected " + expected + ", not " + Limits.abbreviate(json));
  }

  private static SqlType lowerCase(SqlType type) {
    return switch (type) {
      case SqlType.ArrayOf array -> new SqlType.ArrayOf(lowerCase(array.element()));
      case SqlType.MapOf map -> new SqlType.MapOf(lowerCase(map.key()), lowerCase(map.value()));
      case SqlType.Struct struct ->
          new SqlType.Struct(
              struct.fields().stream()
                  .map(
                      each ->
                          new barnabas.sql.type.Field(
                              columnName(each.name()), lowerCase(each.type())))
                  .toList());
      case SqlType.Simple _, SqlType.Decimal _ -> type;
    };
  }
}
