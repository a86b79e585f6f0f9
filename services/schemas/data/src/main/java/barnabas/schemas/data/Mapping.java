package barnabas.schemas.data;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/// One type of a format: its Connect schema, and the conversions between the format's *datum* and
/// Connect's value. Both throw [DataException].
///
/// @param builder is completed by the enclosing type, which knows whether it is optional
/// @param reader gets the completed schema, since a struct must refer to it
record Mapping(
    SchemaBuilder builder,
    BiFunction<Schema, Object, @Nullable Object> reader,
    Function<Object, Object> writer) {

  /// A type whose datum is Connect's value, except that a number may have another class.
  static Mapping primitive(Schema.Type type) {
    return new Mapping(
        SchemaBuilder.type(type),
        (_, datum) -> primitive(type, datum),
        value -> primitive(type, value));
  }

  /// A [DataCodec#NUMBER], whose datum is a number. It also writes numbers.
  static Mapping digits(Schema.Type nearest) {
    return new Mapping(
        SchemaBuilder.string().parameter(DataCodec.NUMBER, nearest.name()),
        (_, datum) -> as(Number.class, datum).toString(),
        value -> value instanceof String digits ? new BigDecimal(digits) : as(Number.class, value));
  }

  /// A type whose datum is a collection.
  static Mapping array(Mapping element) {
    return new Mapping(
        SchemaBuilder.array(element.builder.build()),
        (schema, datum) -> each(datum, item -> element.read(schema.valueSchema(), item)),
        value -> each(value, element::write));
  }

  /// A type whose datum is a map.
  static Mapping map(Mapping key, Mapping value) {
    return new Mapping(
        SchemaBuilder.map(key.builder.build(), value.builder.build()),
        (schema, datum) -> {
          Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
          ((Map<?, ?>) as(Map.class, datum))
              .forEach(
                  (k, v) ->
                      map.put(
                          key.read(schema.keySchema(), k), value.read(schema.valueSchema(), v)));
          return map;
        },
        given -> {
          Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
          ((Map<?, ?>) as(Map.class, given))
              .forEach((k, v) -> map.put(key.write(k), value.write(v)));
          return map;
        });
  }

  /// A map whose datum is a collection of entries.
  ///
  /// @param part the key (0) or the value (1) of an entry
  /// @param entry makes an entry of a key and a value
  static Mapping entries(
      Mapping key,
      Mapping value,
      BiFunction<Object, Integer, @Nullable Object> part,
      BiFunction<@Nullable Object, @Nullable Object, Object> entry) {
    return map(key, value)
        .encoded(
            datum -> {
              Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
              for (Object each : as(Collection.class, datum)) {
                map.put(part.apply(each, 0), part.apply(each, 1));
              }
              return map;
            },
            datum -> {
              List<Object> entries = new ArrayList<>();
              ((Map<?, ?>) datum).forEach((k, v) -> entries.add(entry.apply(k, v)));
              return entries;
            });
  }

  /// A type within itself, which is read as JSON.
  static Mapping recursive(String name, Function<Object, String> json) {
    return new Mapping(
        SchemaBuilder.string().name(DataCodec.JSON_TEXT),
        (_, datum) -> json.apply(datum),
        _ -> {
          throw new DataException("the recursive type " + name + " can't be written");
        });
  }

  @Nullable Object read(Schema schema, @Nullable Object datum) {
    return datum == null ? null : reader.apply(schema, datum);
  }

  @Nullable Object write(@Nullable Object value) {
    if (value == null && !builder.isOptional()) {
      throw new DataException("null is not allowed");
    }
    return value == null ? null : writer.apply(value);
  }

  Mapping optional() {
    builder.optional();
    return this;
  }

  /// The same type with another datum.
  Mapping encoded(Function<Object, Object> decode, Function<Object, Object> encode) {
    return new Mapping(
        builder,
        (schema, datum) -> reader.apply(schema, decode.apply(datum)),
        writer.andThen(encode));
  }

  /// The same type, which shows each datum that it reads to a check of [DataOption#REPORT_LOSSES].
  Mapping checked(Set<DataOption> options, Consumer<Object> check) {
    return options.contains(DataOption.REPORT_LOSSES)
        ? encoded(
            datum -> {
              check.accept(datum);
              return datum;
            },
            datum -> datum)
        : this;
  }

  /// Names the type. The name of a logical type changes the class of its values.
  Mapping named(@Nullable String name) {
    if (name == null) {
      return this;
    }
    builder.name(name);
    Schema.Type type = builder.type();
    return switch (name) {
      case String it when it.equals(Decimal.LOGICAL_NAME) && type == Schema.Type.BYTES -> decimal();
      case String it when it.equals(Date.LOGICAL_NAME) && type == Schema.Type.INT32 ->
          time(raw -> Date.toLogical(builder, (int) raw), day -> Date.fromLogical(builder, day));
      case String it when it.equals(Time.LOGICAL_NAME) && type == Schema.Type.INT32 ->
          time(raw -> Time.toLogical(builder, (int) raw), time -> Time.fromLogical(builder, time));
      case String it when it.equals(Timestamp.LOGICAL_NAME) && type == Schema.Type.INT64 ->
          time(raw -> Timestamp.toLogical(builder, (long) raw), java.util.Date::getTime);
      default -> this;
    };
  }

  /// Takes the version and parameters from the properties that Avro and JSON Schema share.
  Mapping annotated(JsonNode properties) {
    if (properties.path("connect.version").isInt()) {
      builder.version(properties.path("connect.version").asInt());
    }
    for (var parameter : properties.path("connect.parameters").properties()) {
      builder.parameter(parameter.getKey(), parameter.getValue().asText());
    }
    return this;
  }

  /// A struct gets no default, since that would have to refer to its own schema. Nor does a type
  /// whose default has another type, which registries accept.
  Mapping withDefault(@Nullable Object datum) {
    if (datum == null || builder.type() == Schema.Type.STRUCT || builder.defaultValue() != null) {
      return this;
    }
    try {
      builder.defaultValue(read(builder, datum));
      return this;
    } catch (DataException _) {
      return this;
    }
  }

  static <T> T as(Class<T> type, Object value) {
    if (!type.isInstance(value)) {
      throw new DataException(
          "expected " + type.getSimpleName() + ", not " + value.getClass().getSimpleName());
    }
    return type.cast(value);
  }

  static byte[] bytes(Object value) {
    if (value instanceof ByteBuffer buffer) {
      var bytes = new byte[buffer.remaining()];
      buffer.get(buffer.position(), bytes);
      return bytes;
    }
    return as(byte[].class, value);
  }

  /// The parameter of a Decimal; 0 if it is missing.
  static int scale(Schema decimal) {
    return Integer.parseInt(parameters(decimal).getOrDefault(Decimal.SCALE_FIELD, "0"));
  }

  static Map<String, String> parameters(Schema schema) {
    return schema.parameters() == null ? Map.of() : schema.parameters();
  }

  /// The bytes of a Decimal. Zeros at the end are added or removed to reach the scale.
  static byte[] unscaled(BigDecimal value, int scale) {
    // A huge exponent would take hours to multiply out.
    if (value.scale() != scale
        && (value.stripTrailingZeros().scale() > scale || (long) scale - value.scale() > 10_000)) {
      throw new DataException(value + " does not fit the scale " + scale);
    }
    return value.setScale(scale).unscaledValue().toByteArray();
  }

  private Mapping decimal() {
    int scale = scale(builder);
    builder.parameter(Decimal.SCALE_FIELD, Integer.toString(scale));
    int precision = Integer.parseInt(parameters(builder).getOrDefault(DataCodec.PRECISION, "0"));
    return logical(
        raw ->
            ((byte[]) raw).length == 0 ? BigDecimal.ZERO : Decimal.toLogical(builder, (byte[]) raw),
        value -> {
          BigDecimal number = as(BigDecimal.class, value);
          if (precision > 0
              && number.signum() != 0
              && number.precision() - number.scale() > precision - scale) {
            throw new DataException(number + " does not fit the precision " + precision);
          }
          return unscaled(number, scale);
        });
  }

  private Mapping time(Function<Object, Object> toLogical, Function<java.util.Date, Object> toRaw) {
    return logical(toLogical, value -> toRaw.apply(as(java.util.Date.class, value)));
  }

  private Mapping logical(Function<Object, Object> toLogical, Function<Object, Object> toRaw) {
    return new Mapping(
        builder,
        (schema, datum) ->
            reader.apply(schema, datum) instanceof Object raw ? toLogical.apply(raw) : null,
        toRaw.andThen(writer));
  }

  private static Object primitive(Schema.Type type, Object value) {
    return switch (type) {
      case INT8 -> (byte) whole(value, Byte.MIN_VALUE, Byte.MAX_VALUE);
      case INT16 -> (short) whole(value, Short.MIN_VALUE, Short.MAX_VALUE);
      case INT32 -> (int) whole(value, Integer.MIN_VALUE, Integer.MAX_VALUE);
      case INT64 -> whole(value, Long.MIN_VALUE, Long.MAX_VALUE);
      case FLOAT32 -> as(Number.class, value).floatValue();
      case FLOAT64 -> as(Number.class, value).doubleValue();
      case BOOLEAN -> as(Boolean.class, value);
      case STRING -> as(CharSequence.class, value).toString();
      case BYTES -> bytes(value);
      case ARRAY, MAP, STRUCT -> throw new DataException(type + " is not a primitive type");
    };
  }

  private static long whole(Object value, long min, long max) {
    Number number = as(Number.class, value);
    long whole = number.longValue();
    if (whole < min || whole > max || (double) whole != number.doubleValue()) {
      throw new DataException(number + " is not a whole number from " + min + " to " + max);
    }
    return whole;
  }

  private static List<@Nullable Object> each(
      Object items, Function<@Nullable Object, @Nullable Object> convert) {
    List<@Nullable Object> converted = new ArrayList<>();
    for (Object item : as(Collection.class, items)) {
      converted.add(convert.apply(item));
    }
    return converted;
  }
}
