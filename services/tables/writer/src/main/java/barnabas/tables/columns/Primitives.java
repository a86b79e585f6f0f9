package barnabas.tables.columns;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import barnabas.schemas.data.DataCodec;
import barnabas.schemas.data.ReadReport;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/// Maps the Connect schemas without parts to Iceberg's primitive types.
final class Primitives {
  private static final int PRECISION_MAX = 38;
  private static final int SCALE_MAX = 1_000;

  private Primitives() {}

  /// Null for a struct, an array or a map.
  static @Nullable Column of(Schema schema) {
    Map<String, String> parameters = requireNonNullElse(schema.parameters(), Map.of());
    String name = logicalType(schema);
    if (TimeColumns.of(name, false) instanceof Column time) {
      return time;
    } else if (name.equals(Decimal.LOGICAL_NAME)) {
      return decimal(parameters);
    } else if (name.equals("io.debezium.data.VariableScaleDecimal")) {
      return new Column(
          Types.StringType.get(),
          value -> {
            var struct = new Datum(schema, value);
            return plain(
                new BigDecimal(
                    new BigInteger((byte[]) requireNonNull(struct.field("value").value())),
                    (int) requireNonNull(struct.field("scale").value())));
          });
    } else if (parameters.get(DataCodec.NUMBER) instanceof String nearest) {
      return nearest.equals(Schema.Type.INT64.name())
          ? new Column(Types.DecimalType.of(20, 0), digits -> new BigDecimal((String) digits))
          : new Column(Types.DoubleType.get(), digits -> nearestDouble((String) digits));
    }
    return switch (schema.type()) {
      case BOOLEAN -> new Column(Types.BooleanType.get(), Boolean.class::cast);
      case INT8, INT16, INT32 ->
          new Column(Types.IntegerType.get(), it -> ((Number) it).intValue());
      case INT64 -> new Column(Types.LongType.get(), Long.class::cast);
      case FLOAT32 -> new Column(Types.FloatType.get(), Float.class::cast);
      case FLOAT64 -> new Column(Types.DoubleType.get(), Double.class::cast);
      case STRING -> new Column(Types.StringType.get(), it -> encodable((String) it));
      case BYTES -> new Column(Types.BinaryType.get(), it -> ByteBuffer.wrap((byte[]) it));
      case ARRAY, MAP, STRUCT -> null;
    };
  }

  /// As [#of], for a part of a row's key.
  static @Nullable Column ofKey(Schema schema) {
    return TimeColumns.of(logicalType(schema), true) instanceof Column time ? time : of(schema);
  }

  private static String logicalType(Schema schema) {
    Map<String, String> parameters = requireNonNullElse(schema.parameters(), Map.of());
    return parameters.getOrDefault(DataCodec.LOGICAL_TYPE, String.valueOf(schema.name()));
  }

  /// The same values for an existing column, which is widened if Iceberg allows that. Null unless
  /// the column then holds each value of the source's type.
  static @Nullable Column fitted(Column source, Type existing) {
    Type from = source.type();
    if (!existing.isPrimitiveType()) {
      return null;
    }
    Type to = TypeUtil.isPromotionAllowed(existing, from.asPrimitiveType()) ? from : existing;
    if (!TypeUtil.isPromotionAllowed(from, to.asPrimitiveType())) {
      return null;
    }
    UnaryOperator<Object> cast =
        switch (to) {
          case Types.DecimalType decimal -> it -> scaled(bounded((BigDecimal) it), decimal);
          case Types.LongType _ -> it -> ((Number) it).longValue();
          case Types.DoubleType _ -> it -> ((Number) it).doubleValue();
          default -> it -> it;
        };
    return new Column(to, it -> cast.apply(source.converter().apply(it)));
  }

  static boolean isNumber(Type type) {
    return switch (type.typeId()) {
      case INTEGER, LONG, FLOAT, DOUBLE, DECIMAL -> true;
      default -> false;
    };
  }

  /// The same number in another type of number; null if that type does not hold it exactly.
  static @Nullable Object copy(Number number, Type to) {
    try {
      Number copy =
          switch (to) {
            case Types.IntegerType _ -> Integer.valueOf(number.intValue());
            case Types.LongType _ -> Long.valueOf(number.longValue());
            case Types.FloatType _ -> Float.valueOf(number.floatValue());
            case Types.DecimalType decimal ->
                new BigDecimal(digits(number)).setScale(decimal.scale(), RoundingMode.DOWN);
            default -> Double.valueOf(number.doubleValue());
          };
      return digits(copy).equals(digits(number))
              && !(copy instanceof BigDecimal wide
                  && wide.precision() > ((Types.DecimalType) to).precision())
          ? copy
          : null;
    } catch (NumberFormatException _) {
      // No decimal is infinite.
      return null;
    }
  }

  /// The same text for equal numbers of any type.
  static String digits(Number number) {
    String text =
        number instanceof Float ? Double.toString(number.doubleValue()) : number.toString();
    return text.endsWith("NaN") || text.endsWith("Infinity")
        ? text
        : new BigDecimal(text).stripTrailingZeros().toString();
  }

  /// @param type `int` or `long`
  static Object whole(BigDecimal number, Type type) {
    try {
      if (type instanceof Types.IntegerType) {
        return number.intValueExact();
      }
      return number.longValueExact();
    } catch (ArithmeticException _) {
      throw new DataException(number + " does not fit the column of type " + type);
    }
  }

  /// Nothing is lost if the double gives these digits again. A whole number may be an id, and must
  /// be exact.
  static double nearestDouble(String digits) {
    double nearest = Double.parseDouble(digits);
    var given = new BigDecimal(digits);
    if (Double.isInfinite(nearest)) {
      throw new DataException(digits + " is too large for a double");
    } else if (given.scale() == 0
        ? new BigDecimal(nearest).compareTo(given) != 0
        : BigDecimal.valueOf(nearest).compareTo(given) != 0
            && new BigDecimal(nearest).round(new MathContext(given.precision())).compareTo(given)
                != 0) {
      ReadReport.noteLoss(digits + " has more digits than a double");
    }
    return nearest;
  }

  /// Text if Iceberg's decimals are too narrow, or if the schema states neither precision nor
  /// scale.
  private static Column decimal(Map<String, String> parameters) {
    long scale = Integer.parseInt(parameters.getOrDefault(Decimal.SCALE_FIELD, "0"));
    String stated = parameters.get(DataCodec.PRECISION);
    long precision =
        Math.max(scale, stated == null ? PRECISION_MAX : Integer.parseInt(stated))
            - Math.min(0, scale);
    return precision < 1 || precision > PRECISION_MAX || (stated == null && scale == 0)
        ? new Column(Types.StringType.get(), it -> plain((BigDecimal) it))
        : new Column(
            Types.DecimalType.of((int) precision, (int) Math.max(0, scale)),
            BigDecimal.class::cast);
  }

  private static BigDecimal scaled(BigDecimal number, Types.DecimalType type) {
    BigDecimal rounded = number.setScale(type.scale(), RoundingMode.HALF_EVEN);
    if (rounded.precision() > type.precision()) {
      throw new DataException(number + " is too large for " + type);
    } else if (rounded.compareTo(number) != 0) {
      ReadReport.noteLoss(number + " has more digits than " + type);
    }
    return rounded;
  }

  private static String plain(BigDecimal number) {
    String text = bounded(number).toPlainString();
    ReadReport.countValues(text.length() / Integer.SIZE);
    return text;
  }

  /// Arithmetic on a huge number would take hours.
  private static BigDecimal bounded(BigDecimal number) {
    if (Math.abs((long) number.scale()) > SCALE_MAX
        || number.unscaledValue().bitLength() > 4 * SCALE_MAX) {
      throw new DataException("a decimal has more than " + SCALE_MAX + " digits");
    }
    return number;
  }

  /// JSON can have half of a surrogate pair, but UTF-8 can't. Long texts count, since a byte can
  /// stand for an enum's long name.
  private static String encodable(String text) {
    if (text.length() >= Integer.SIZE) {
      ReadReport.countValues(text.length() / Integer.SIZE);
    }
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        if (!UTF_8.newEncoder().canEncode(text)) {
          ReadReport.noteLoss("a text is not valid Unicode");
        }
        break;
      }
    }
    return text;
  }
}
