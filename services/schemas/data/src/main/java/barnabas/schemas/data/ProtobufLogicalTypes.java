package barnabas.schemas.data;

import static barnabas.schemas.data.ProtobufMapper.build;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.temporal.ChronoField;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema.Type;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/// Maps the well-known messages that stand for Connect's logical types.
final class ProtobufLogicalTypes {
  private static final int NANOS_PER_MS = 1_000_000;

  private ProtobufLogicalTypes() {}

  /// Null for other messages, also if they have such a name and other fields.
  static @Nullable Mapping of(Descriptor type, Map<String, String> parameters, boolean micros) {
    String fields =
        type.getFields().stream()
            .map(field -> field.isRepeated() ? " LIST" : " " + field.getJavaType())
            .collect(Collectors.joining());
    return switch (type.getFullName() + fields) {
      case ProtobufMapper.DECIMAL + " BYTE_STRING INT INT" -> decimal(type, parameters);
      case ProtobufMapper.DATE + " INT INT INT" ->
          time(
              Type.INT32,
              Date.LOGICAL_NAME,
              it -> LocalDate.of(integer(it, 0), integer(it, 1), integer(it, 2)).toEpochDay(),
              days -> {
                LocalDate date = LocalDate.ofEpochDay(days);
                return build(type, date.getYear(), date.getMonthValue(), date.getDayOfMonth());
              });
      case ProtobufMapper.TIME + " INT INT INT INT" ->
          micros
              ? micros(
                  "time-micros",
                  3,
                  it ->
                      (long)
                          LocalTime.of(integer(it, 0), integer(it, 1), integer(it, 2))
                              .toSecondOfDay())
              : time(
                  Type.INT32,
                  Time.LOGICAL_NAME,
                  it ->
                      LocalTime.of(integer(it, 0), integer(it, 1), integer(it, 2), integer(it, 3))
                              .toNanoOfDay()
                          / NANOS_PER_MS,
                  ms -> {
                    LocalTime it = LocalTime.MIDNIGHT.plusNanos(ms * NANOS_PER_MS);
                    return build(type, it.getHour(), it.getMinute(), it.getSecond(), it.getNano());
                  });
      case ProtobufMapper.TIMESTAMP + " LONG INT" ->
          micros
              ? micros("timestamp-micros", 1, it -> (long) field(it, 0))
              : time(
                  Type.INT64,
                  Timestamp.LOGICAL_NAME,
                  it -> Instant.ofEpochSecond((long) field(it, 0), nanos(it, 1)).toEpochMilli(),
                  ms ->
                      build(
                          type, Math.floorDiv(ms, 1_000), Math.floorMod(ms, 1_000) * NANOS_PER_MS));
      default -> null;
    };
  }

  /// Each value has its own scale, which it keeps.
  private static Mapping decimal(Descriptor type, Map<String, String> parameters) {
    SchemaBuilder builder =
        Decimal.builder(Integer.parseInt(parameters.getOrDefault(Decimal.SCALE_FIELD, "0")));
    String precision = parameters.get(ProtobufMapper.PRECISION);
    if (precision != null) {
      builder.parameter(DataCodec.PRECISION, precision);
    }
    return new Mapping(
        builder,
        (_, datum) -> {
          byte[] bytes = ((ByteString) field(datum, 0)).toByteArray();
          return new BigDecimal(
              bytes.length == 0 ? BigInteger.ZERO : new BigInteger(bytes), integer(datum, 2));
        },
        value -> {
          BigDecimal decimal = Mapping.as(BigDecimal.class, value);
          ByteString bytes = ByteString.copyFrom(decimal.unscaledValue().toByteArray());
          return build(type, bytes, decimal.precision(), decimal.scale());
        });
  }

  /// Only for reading.
  private static Mapping micros(
      String logicalType, int nanosIndex, Function<Object, Long> seconds) {
    Mapping mapping =
        time(
            Type.INT64,
            null,
            it -> {
              int nanos = nanos(it, nanosIndex);
              if (nanos % 1_000 != 0) {
                ReadReport.noteCutTime();
              }
              return Math.addExact(Math.multiplyExact(seconds.apply(it), 1_000_000), nanos / 1_000);
            },
            _ -> {
              throw new DataException("microseconds can't be written");
            });
    mapping.builder().parameter(DataCodec.LOGICAL_TYPE, logicalType);
    return mapping;
  }

  private static Mapping time(
      Type raw,
      @Nullable String name,
      Function<Object, Long> decode,
      LongFunction<Message> encode) {
    Mapping mapping = Mapping.primitive(raw);
    mapping.builder().version(1);
    return mapping
        .encoded(
            datum -> {
              try {
                return decode.apply(datum);
              } catch (DateTimeException | ArithmeticException e) {
                throw new DataException("not a valid time: " + e.getMessage(), e);
              }
            },
            number -> encode.apply(((Number) number).longValue()))
        .named(name);
  }

  /// The specification allows only 0 to 999,999,999, also before 1970.
  private static int nanos(Object message, int index) {
    return ChronoField.NANO_OF_SECOND.checkValidIntValue(integer(message, index));
  }

  private static int integer(Object message, int index) {
    return (int) field(message, index);
  }

  private static Object field(Object datum, int index) {
    var message = (Message) datum;
    FieldDescriptor field = message.getDescriptorForType().getFields().get(index);
    return message.getField(field);
  }
}
