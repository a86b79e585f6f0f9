package barnabas.sql.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import barnabas.schemas.data.DataCodec;
import barnabas.sql.type.Casts;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Simple;
import barnabas.sql.type.Values;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/// Converts between SQL's values and Kafka Connect's.
final class ConnectValues {
  private static final long DAY_MS = 86_400_000;

  private ConnectValues() {}

  /// Turns Connect's values of one schema into SQL's values of one type.
  interface Reader {
    /// @throws SqlRefusal if the value does not fit the type
    @Nullable Object read(@Nullable Object value);
  }

  /// A field that the schema lacks is NULL. Types that don't match are an error only for a value.
  ///
  /// @param what `Column` or `Field`
  static Reader reader(Schema from, SqlType to, String what, Conversion conversion) {
    Function<Object, @Nullable Object> read =
        switch (to) {
          case SqlType.Struct(List<Field> fields) when from.type() == Schema.Type.STRUCT ->
              struct(from, fields, what, conversion);
          case SqlType.ArrayOf(SqlType type) when from.type() == Schema.Type.ARRAY -> {
            Reader element = reader(from.valueSchema(), type, "Field", conversion);
            yield list -> ((List<?>) list).stream().map(element::read).toList();
          }
          case SqlType.MapOf map when from.type() == Schema.Type.MAP -> {
            Reader key = reader(from.keySchema(), map.key(), "Field", conversion);
            Reader value = reader(from.valueSchema(), map.value(), "Field", conversion);
            yield given -> map(given, key, value);
          }
          default ->
              DataCodec.JSON_TEXT.equals(from.name())
                  ? json(to, conversion)
                  : value -> conversion.scalar(value, from, to);
        };
    return value -> value == null ? null : read.apply(value);
  }

  /// @param schema from [ConnectTypes#fitted]
  static @Nullable Object toConnect(@Nullable Object value, Schema schema) {
    return switch (value) {
      case null -> null;
      case List<?> list when schema.type() == Schema.Type.STRUCT -> {
        var struct = new Struct(schema);
        schema.fields().forEach(it -> struct.put(it, toConnect(list.get(it.index()), it.schema())));
        yield struct;
      }
      case List<?> list -> list.stream().map(it -> toConnect(it, schema.valueSchema())).toList();
      case Map<?, ?> map ->
          map(
              map,
              it -> toConnect(it, schema.keySchema()),
              it -> toConnect(it, schema.valueSchema()));
      case Temporal time when TimeCount.of(schema) instanceof TimeCount count -> count.write(time);
      case Temporal time when schema.name() == null -> Scalars.timeAsNumber(time);
      case LocalDate date -> new Date(date.toEpochDay() * DAY_MS);
      case Temporal time -> new Date(Scalars.timeAsNumber(time));
      case Long ms when schema.name() != null -> new Date(ms);
      default -> value;
    };
  }

  /// @param unscaled a big-endian integer, as an array or a buffer
  static BigDecimal decimal(@Nullable Object unscaled, @Nullable Object scale) {
    Object given = unscaled instanceof ByteBuffer buffer ? Values.bytes(buffer) : unscaled;
    if (given instanceof byte[] bytes
        && bytes.length > 0
        && bytes.length <= SqlType.Decimal.PRECISION_MAX
        && scale instanceof Integer digits) {
      return new BigDecimal(new BigInteger(bytes), digits);
    }
    throw SqlRefusal.invalid("The record has a decimal without digits, or with too many.");
  }

  private static Function<Object, @Nullable Object> struct(
      Schema from, List<Field> fields, String what, Conversion conversion) {
    List<Function<Struct, @Nullable Object>> getters = new ArrayList<>();
    for (Field field : fields) {
      var match = ConnectTypes.field(from, field.name());
      if (match == null) {
        getters.add(_ -> null);
      } else {
        Reader reader = reader(match.schema(), field.type(), "Field", conversion);
        getters.add(struct -> reader.read(struct.getWithoutDefault(match.name())));
      }
    }
    return struct -> {
      List<@Nullable Object> values = new ArrayList<>(fields.size());
      try {
        getters.forEach(getter -> values.add(getter.apply((Struct) struct)));
      } catch (SqlRefusal reason) {
        throw Scalars.within(what, fields.get(values.size()), reason);
      }
      return values;
    };
  }

  private static Object map(Object map, Reader key, Reader value) {
    Map<@Nullable Object, @Nullable Object> converted = new LinkedHashMap<>();
    ((Map<?, ?>) map).forEach((k, v) -> converted.put(key.read(k), value.read(v)));
    return converted;
  }

  /// A value without a Connect type is read as in the format JSON.
  private static Function<Object, @Nullable Object> json(SqlType to, Conversion conversion) {
    if (to == Simple.STRING) {
      return text -> text;
    }
    var codec = new JsonCodec(List.of(new Field("JSON", to)), false, conversion.jsonRules());
    return text -> codec.read(UTF_8.encode((String) text))[0];
  }

  static Object scalar(Object value, Schema from, SqlType to) {
    return switch (value) {
      case String text when to.isTime() -> IsoTimes.parse(text, to);
      case String text when Scalars.isScalar(to) ->
          to == Simple.STRING ? text : Scalars.ofText(text, to);
      case Boolean truth when to == Simple.BOOLEAN -> truth;
      case byte[] bytes when to == Simple.BYTES -> ByteBuffer.wrap(bytes);
      case Date date when Scalars.isScalar(to) -> {
        SqlType type = ConnectTypes.sqlType(from, false);
        yield time(type == Simple.DATE ? date.getTime() / DAY_MS : date.getTime(), type, to);
      }
      case Number number when to.isTime() && TimeCount.of(from) instanceof TimeCount count ->
          time(Math.floorDiv(number.longValue(), count.divisor()), count.type(), to);
      case Number _, Boolean _ when to == Simple.STRING -> value.toString();
      case Number number when to == Simple.DOUBLE -> number.doubleValue();
      case BigDecimal exact when to instanceof SqlType.Decimal type -> Casts.fit(exact, type);
      case Number number when to instanceof SqlType.Decimal -> Casts.parse(number.toString(), to);
      case Byte _, Short _, Integer _, Long _ when to.isNumber() || to.isTime() ->
          Scalars.ofPlainWhole(((Number) value).longValue(), to);
      default ->
          throw mismatch(
              from.type().isPrimitive() ? ConnectTypes.sqlType(from, false) : from.type(), to);
    };
  }

  private static Object time(long number, SqlType from, SqlType to) {
    Object time = Scalars.ofWhole(number, from);
    if (to == Simple.STRING) {
      return Values.text(time, from);
    }
    if (to.isTime() && !Casts.exists(from, to)) {
      throw mismatch(from, to);
    }
    return to.isTime() ? requireNonNull(Casts.cast(time, from, to)) : Scalars.ofWhole(number, to);
  }

  static SqlRefusal mismatch(Object from, SqlType to) {
    return SqlRefusal.invalid("The record has " + from + ", which can't be read as " + to + ".");
  }
}
