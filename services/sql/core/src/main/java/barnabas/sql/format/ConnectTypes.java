package barnabas.sql.format;

import barnabas.schemas.data.DataCodec;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Simple;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.jspecify.annotations.Nullable;

/// Converts between SQL types and Kafka Connect's schemas.
public final class ConnectTypes {
  private static final Map<String, Simple> TIME_TEXTS =
      Map.of(
          "io.debezium.time.ZonedTimestamp", Simple.TIMESTAMP,
          "io.debezium.time.IsoTimestamp", Simple.TIMESTAMP,
          "io.debezium.time.IsoDate", Simple.DATE,
          "io.debezium.time.IsoTime", Simple.TIME);

  /// Holds an integer of 256 bits.
  static final SqlType ANY_SCALE = new SqlType.Decimal(100, 18);

  private ConnectTypes() {}

  /// @param upperCase whether the names of fields are, unless two would then be equal
  static SqlType sqlType(Schema schema, boolean upperCase) {
    return sqlType(schema, upperCase, Inference.PLAIN);
  }

  /// As [#sqlType], but Debezium's own types and all units of time are times and decimals.
  ///
  /// @param key whether to use BIGINT or STRING where a time or a decimal would lose digits
  static SqlType logicalType(Schema schema, boolean upperCase, boolean key) {
    return sqlType(schema, upperCase, key ? Inference.LOSSLESS : Inference.LOGICAL);
  }

  /// The scale of a decimal's bytes, which may differ from that of its SQL type.
  static int scale(Schema decimal) {
    return (int) parameter(decimal, Decimal.SCALE_FIELD, 0);
  }

  /// Whether a column has the type that is inferred for a decimal whose schema states no scale.
  static boolean hasGuessedScale(Schema from, SqlType to) {
    return to instanceof SqlType.Decimal(int precision, int scale)
        && scale == 0
        && Decimal.LOGICAL_NAME.equals(from.name())
        && (precision == DataCodec.DEFAULT_PRECISION || to.equals(decimal(from)));
  }

  /// Whether a schema has exactly the fields and types of another, and NULL wherever that has.
  static boolean isEquivalent(Schema own, Schema other) {
    if (own.type() != other.type() || (own.isOptional() && !other.isOptional())) {
      return false;
    }
    return switch (own.type()) {
      case ARRAY -> isEquivalent(own.valueSchema(), other.valueSchema());
      case MAP ->
          isEquivalent(own.keySchema(), other.keySchema())
              && isEquivalent(own.valueSchema(), other.valueSchema());
      case STRUCT ->
          own.fields().size() == other.fields().size()
              && own.fields().stream()
                  .allMatch(
                      field ->
                          other.field(field.name()) != null
                              && isEquivalent(field.schema(), other.field(field.name()).schema()));
      default ->
          Objects.equals(own.name(), other.name())
              && Objects.equals(own.parameters(), other.parameters());
    };
  }

  /// Whether it is Debezium's decimal whose values each have a scale.
  static boolean hasOwnScale(Schema schema) {
    return "io.debezium.data.VariableScaleDecimal".equals(schema.name())
        && schema.type() == Schema.Type.STRUCT
        && schema.field("scale") != null
        && schema.field("value") != null;
  }

  private static SqlType sqlType(Schema schema, boolean upperCase, Inference inference) {
    String name = Objects.requireNonNullElse(schema.name(), "");
    boolean logical = inference != Inference.PLAIN;
    boolean lossless = inference == Inference.LOSSLESS;
    if (logical && TimeCount.of(schema) instanceof TimeCount count) {
      return lossless && count.divisor() > 1 ? Simple.BIGINT : count.type();
    } else if (logical && TIME_TEXTS.get(name) instanceof Simple time) {
      return lossless && time != Simple.DATE ? Simple.STRING : time;
    } else if (logical && hasOwnScale(schema)) {
      return lossless ? Simple.STRING : ANY_SCALE;
    }
    return switch (schema.type()) {
      case BOOLEAN -> Simple.BOOLEAN;
      case INT32 ->
          name.equals(Date.LOGICAL_NAME)
              ? Simple.DATE
              : name.equals(Time.LOGICAL_NAME) ? Simple.TIME : Simple.INTEGER;
      case INT8, INT16 -> Simple.INTEGER;
      case INT64 -> name.equals(Timestamp.LOGICAL_NAME) ? Simple.TIMESTAMP : Simple.BIGINT;
      case FLOAT32, FLOAT64 -> Simple.DOUBLE;
      case STRING -> {
        String number =
            schema.parameters() == null ? null : schema.parameters().get(DataCodec.NUMBER);
        yield number == null
            ? Simple.STRING
            : number.equals(Schema.Type.INT64.name()) ? Simple.BIGINT : Simple.DOUBLE;
      }
      case BYTES -> name.equals(Decimal.LOGICAL_NAME) ? decimal(schema) : Simple.BYTES;
      case ARRAY -> new SqlType.ArrayOf(sqlType(schema.valueSchema(), upperCase, inference));
      case MAP ->
          new SqlType.MapOf(
              sqlType(schema.keySchema(), upperCase, inference),
              sqlType(schema.valueSchema(), upperCase, inference));
      case STRUCT -> struct(schema, upperCase, inference);
    };
  }

  /// A schema that is required itself, and in which all values are optional.
  ///
  /// @param name that of a struct
  /// @param nestedNames whether a struct in a struct is named after its field, as Avro needs it
  public static SchemaBuilder schema(SqlType type, @Nullable String name, boolean nestedNames) {
    String prefix = nestedNames ? name : null;
    return switch (type) {
      case Simple.BOOLEAN -> SchemaBuilder.bool();
      case Simple.INTEGER -> SchemaBuilder.int32();
      case Simple.BIGINT -> SchemaBuilder.int64();
      case Simple.DOUBLE -> SchemaBuilder.float64();
      case Simple.STRING, Simple.NULL -> SchemaBuilder.string();
      case Simple.BYTES -> SchemaBuilder.bytes();
      case Simple.TIMESTAMP -> Timestamp.builder();
      case Simple.DATE -> Date.builder();
      case Simple.TIME -> Time.builder();
      case SqlType.Decimal(int precision, int scale) ->
          Decimal.builder(scale).parameter(DataCodec.PRECISION, Integer.toString(precision));
      case SqlType.ArrayOf(SqlType element) -> SchemaBuilder.array(nested(element, prefix, ""));
      case SqlType.MapOf(SqlType key, SqlType value) ->
          SchemaBuilder.map(
              key == Simple.STRING ? Schema.STRING_SCHEMA : nested(key, prefix, "_MapKey"),
              nested(value, prefix, "_MapValue"));
      case SqlType.Struct(List<Field> fields) -> {
        SchemaBuilder struct = SchemaBuilder.struct().name(name);
        fields.forEach(it -> struct.field(it.name(), nested(it.type(), prefix, "_" + it.name())));
        yield struct;
      }
    };
  }

  /// A schema for the values of a type, whose structs have the field names of a target.
  ///
  /// @param what `Column` or `Field`
  /// @throws SqlRefusal if the target can't hold these values
  static Schema fitted(SqlType type, Schema target, String what) {
    SchemaBuilder fitted =
        switch (type) {
          case SqlType.Struct(List<Field> fields) when target.type() == Schema.Type.STRUCT ->
              fittedStruct(fields, target, what);
          case SqlType.ArrayOf(SqlType element) when target.type() == Schema.Type.ARRAY ->
              SchemaBuilder.array(fitted(element, target.valueSchema(), "Field"));
          case SqlType.MapOf(SqlType key, SqlType value) when target.type() == Schema.Type.MAP ->
              SchemaBuilder.map(
                  fitted(key, target.keySchema(), "Field"),
                  fitted(value, target.valueSchema(), "Field"));
          case Simple time
              when time.isTime() && TimeCount.of(target) instanceof TimeCount count -> {
            if (count.type() != time) {
              throw SqlRefusal.invalid("The schema has " + count.type() + ", not " + time + ".");
            }
            yield SchemaBuilder.int64()
                .name(target.name())
                .parameters(Objects.requireNonNullElse(target.parameters(), Map.of()));
          }
          default -> fittedScalar(type, sqlType(target, false));
        };
    return fitted.optional().build();
  }

  /// Looks a name up as SQL does. A oneof is found at any position.
  public static org.apache.kafka.connect.data.@Nullable Field field(Schema struct, String name) {
    OptionalInt index = Field.indexOf(name, struct.fields(), each -> each.name());
    if (index.isPresent()) {
      return struct.fields().get(index.getAsInt());
    }
    return struct.fields().stream()
        .filter(DataCodec::isOneof)
        .filter(each -> withoutPosition(each.name()).equalsIgnoreCase(withoutPosition(name)))
        .findFirst()
        .orElse(null);
  }

  private static String withoutPosition(String name) {
    return name.replaceFirst("_\\d+$", "_");
  }

  private static Schema nested(SqlType type, @Nullable String prefix, String suffix) {
    return schema(type, prefix == null ? null : prefix + suffix, true).optional().build();
  }

  /// The narrowest type for the schema's values. Its scale may be negative or above its precision.
  private static SqlType decimal(Schema schema) {
    long scale = scale(schema);
    long unstated = DataCodec.DEFAULT_PRECISION + (scale > DataCodec.DEFAULT_PRECISION ? scale : 0);
    long precision = parameter(schema, DataCodec.PRECISION, unstated);
    int max = SqlType.Decimal.PRECISION_MAX;
    return scale > max
        ? ANY_SCALE
        : new SqlType.Decimal(
            Math.clamp(scale < 0 ? precision - scale : Math.max(precision, scale), 1, max),
            (int) Math.max(0, scale));
  }

  private static long parameter(Schema decimal, String name, long otherwise) {
    String text = decimal.parameters() == null ? null : decimal.parameters().get(name);
    try {
      return text == null ? otherwise : Integer.parseInt(text);
    } catch (NumberFormatException _) {
      throw SqlRefusal.invalid(
          "The schema has a decimal whose precision or scale is not a number.");
    }
  }

  private static SqlType struct(Schema schema, boolean upperCase, Inference inference) {
    Map<String, Long> counts =
        schema.fields().stream()
            .collect(
                Collectors.groupingBy(
                    each -> each.name().toUpperCase(Locale.ROOT), Collectors.counting()));
    List<Field> fields = new ArrayList<>();
    for (var field : schema.fields()) {
      String upper = field.name().toUpperCase(Locale.ROOT);
      boolean distinct =
          counts.getOrDefault(upper, 0L) == 1 && upper.equalsIgnoreCase(field.name());
      fields.add(
          new Field(
              upperCase && distinct ? upper : field.name(),
              sqlType(field.schema(), upperCase, inference)));
    }
    return new SqlType.Struct(fields);
  }

  private static SchemaBuilder fittedStruct(List<Field> fields, Schema target, String what) {
    SchemaBuilder struct = SchemaBuilder.struct();
    for (Field field : fields) {
      var match = field(target, field.name());
      try {
        if (match == null || struct.field(match.name()) != null) {
          throw SqlRefusal.invalid("The schema has no such field.");
        }
        struct.field(match.name(), fitted(field.type(), match.schema(), "Field"));
      } catch (SqlRefusal reason) {
        throw Scalars.within(what, field, reason);
      }
    }
    for (var field : target.fields()) {
      Schema schema = field.schema();
      if (!schema.isOptional()
          && schema.defaultValue() == null
          && struct.field(field.name()) == null) {
        throw SqlRefusal.invalid("The schema requires the field " + field.name() + ".");
      }
    }
    return struct;
  }

  /// A time may be written as its number, and a BIGINT as a TIMESTAMP.
  private static SchemaBuilder fittedScalar(SqlType from, SqlType to) {
    boolean whole = to == Simple.INTEGER || to == Simple.BIGINT;
    if ((from.isTime() && whole) || (from == Simple.BIGINT && to == Simple.TIMESTAMP)) {
      return schema(whole ? Simple.BIGINT : to, null, false);
    } else if (from.equals(to)
        || (whole && (from == Simple.INTEGER || from == Simple.BIGINT))
        || (to == Simple.DOUBLE && from.isNumber())
        || (from instanceof SqlType.Decimal a
            && to instanceof SqlType.Decimal b
            && a.scale() <= b.scale()
            && a.precision() - a.scale() <= b.precision() - b.scale())) {
      return schema(from, null, false);
    }
    throw SqlRefusal.invalid("The schema has " + to + ", not " + from + ".");
  }

  private enum Inference {
    PLAIN,
    LOGICAL,
    LOSSLESS
  }
}
