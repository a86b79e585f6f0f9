package barnabas.schemas.avro;

import barnabas.schemas.format.InvalidPayloadException;
import barnabas.schemas.format.PlainValues;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeType;
import com.fasterxml.jackson.databind.node.TextNode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Period;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.avro.Conversions;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.generic.GenericRecord;
import org.jspecify.annotations.Nullable;

/// A logical type on `bytes` or `fixed`, and its JSON form. Avro's JSON encoding has a character
/// for each byte, so nearly any short text would be a valid value: `n/a` is the decimal 72210.89.
sealed interface LogicalBytes {
  /// JSON parsers refuse much longer numbers.
  int DIGITS_MAX = 900;

  /// The usual spellings of a number in a string. `12E3` is more often a code than a number.
  Pattern USUAL_NUMBER = Pattern.compile("[+-]?\\d*(\\.\\d+)?([eE][+-]\\d+)?");

  /// Null for plain bytes, and for other types.
  static @Nullable LogicalBytes of(Schema schema) {
    boolean fixed = schema.getType() == Schema.Type.FIXED;
    LogicalType type = schema.getLogicalType();
    if (type instanceof LogicalTypes.Decimal decimal) {
      return new Decimal(
          decimal.getPrecision(), decimal.getScale(), fixed ? schema.getFixedSize() : 0);
    }
    return switch (type == null ? "" : type.getName()) {
      case "big-decimal" -> new VariableScaleDecimal();
      case "uuid" -> fixed ? new Uuid() : null;
      case "duration" -> new CalendarDuration();
      default -> null;
    };
  }

  /// Null if the bytes are no value of the type, or too long a number.
  @Nullable JsonNode format(byte[] bytes);

  /// @throws InvalidPayloadException if the JSON is no value of the type
  byte[] parse(JsonNode json);

  /// The result of [#format].
  default JsonNodeType kind() {
    return switch (this) {
      case Decimal _, VariableScaleDecimal _ -> JsonNodeType.NUMBER;
      case Uuid _, CalendarDuration _ -> JsonNodeType.STRING;
    };
  }

  private static BigDecimal number(JsonNode json) {
    if (json.isNumber()) {
      return json.decimalValue();
    }
    try {
      return PlainValues.number(json.asText());
    } catch (NumberFormatException _) {
      throw InvalidPayloadException.mismatch("a number", json);
    }
  }

  /// An unscaled integer in two's complement, with its highest byte first.
  ///
  /// @param size that of a fixed type; 0 for as few bytes as possible
  record Decimal(int precision, int scale, int size) implements LogicalBytes {
    @Override
    public @Nullable JsonNode format(byte[] bytes) {
      if (bytes.length == 0 || bytes.length > DIGITS_MAX || scale < 0 || scale > DIGITS_MAX) {
        return null;
      }
      var number = new BigDecimal(new BigInteger(bytes), scale);
      return number.precision() <= Math.min(precision, DIGITS_MAX) ? new DecimalNode(number) : null;
    }

    @Override
    public byte[] parse(JsonNode json) {
      BigDecimal number = number(json);
      if (scale > DIGITS_MAX) {
        throw new InvalidPayloadException("the scale exceeds the limit of " + DIGITS_MAX);
      }
      if (number.stripTrailingZeros().scale() > scale
          || number.setScale(scale).precision() > precision) {
        throw new InvalidPayloadException(
            number + " does not fit the precision " + precision + " and the scale " + scale);
      }
      byte[] shortest = number.setScale(scale).unscaledValue().toByteArray();
      byte[] bytes = new byte[Math.max(size, shortest.length)];
      Arrays.fill(bytes, (byte) (number.signum() < 0 ? -1 : 0));
      System.arraycopy(shortest, 0, bytes, bytes.length - shortest.length, shortest.length);
      return bytes;
    }
  }

  /// `big-decimal`: the unscaled integer and the scale, in Avro's binary encoding.
  record VariableScaleDecimal() implements LogicalBytes {
    private static final Schema PARTS =
        SchemaBuilder.record("Parts")
            .fields()
            .requiredBytes("unscaled")
            .requiredInt("scale")
            .endRecord();

    /// The library's conversion would allocate whatever length the bytes claim.
    @Override
    public @Nullable JsonNode format(byte[] bytes) {
      try {
        return new AvroCodec(PARTS).read(ByteBuffer.wrap(bytes)) instanceof GenericRecord parts
            ? new Decimal(DIGITS_MAX, (Integer) parts.get("scale"), 0)
                .format(((ByteBuffer) parts.get("unscaled")).array())
            : null;
      } catch (InvalidPayloadException _) {
        return null;
      }
    }

    @Override
    public byte[] parse(JsonNode json) {
      BigDecimal number = number(json);
      return new Conversions.BigDecimalConversion()
          .toBytes(number.setScale(Math.max(0, number.scale())), PARTS, LogicalTypes.bigDecimal())
          .array();
    }
  }

  /// The 16 bytes of RFC 4122.
  record Uuid() implements LogicalBytes {
    static final Pattern TEXT =
        Pattern.compile("\\p{XDigit}{8}(-?\\p{XDigit}{4}){4}\\p{XDigit}{8}");

    @Override
    public JsonNode format(byte[] bytes) {
      ByteBuffer halves = ByteBuffer.wrap(bytes);
      return new TextNode(new UUID(halves.getLong(), halves.getLong()).toString());
    }

    @Override
    public byte[] parse(JsonNode json) {
      if (!json.isTextual() || !TEXT.matcher(json.textValue()).matches()) {
        throw InvalidPayloadException.mismatch("a UUID", json);
      }
      return HexFormat.of().parseHex(json.textValue().replace("-", ""));
    }
  }

  /// `duration`: months, days and milliseconds, each in 32 bits without a sign. ISO 8601 in JSON.
  record CalendarDuration() implements LogicalBytes {
    @Override
    public @Nullable JsonNode format(byte[] bytes) {
      ByteBuffer parts = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
      Period period = Period.of(0, parts.getInt(), parts.getInt());
      Duration time = Duration.ofMillis(Integer.toUnsignedLong(parts.getInt()));
      return period.isNegative() ? null : new TextNode(period + time.toString().substring(1));
    }

    @Override
    public byte[] parse(JsonNode json) {
      String[] parts = json.asText().split("T", 2);
      try {
        boolean hasTime = parts.length > 1;
        Period period = hasTime && parts[0].equals("P") ? Period.ZERO : Period.parse(parts[0]);
        Duration time = hasTime ? Duration.parse("PT" + parts[1]) : Duration.ZERO;
        int timeMs = (int) time.toMillis();
        if (json.asText().contains("-")
            || !time.equals(Duration.ofMillis(Integer.toUnsignedLong(timeMs)))) {
          throw InvalidPayloadException.mismatch(
              "a duration within the type's range and precision", json);
        }
        return ByteBuffer.allocate(3 * Integer.BYTES)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(Math.toIntExact(period.toTotalMonths()))
            .putInt(period.getDays())
            .putInt(timeMs)
            .array();
      } catch (DateTimeException | ArithmeticException _) {
        throw InvalidPayloadException.mismatch("a duration such as \"P1M2DT3.5S\"", json);
      }
    }
  }
}
