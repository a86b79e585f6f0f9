package barnabas.sql.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Simple;
import barnabas.sql.type.Values;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The KAFKA format: one column, encoded like the serializers of Kafka's Java client, as big-endian
/// or UTF-8.
final class KafkaCodec implements Codec {
  private static final List<SqlType> TYPES =
      List.of(Simple.INTEGER, Simple.BIGINT, Simple.DOUBLE, Simple.STRING, Simple.BYTES);

  private final Field column;

  /// Whether invalid UTF-8 becomes U+FFFD, as in ksqlDB. Streams often declare an unused binary key
  /// as a STRING.
  private final boolean lenient;

  KafkaCodec(List<Field> columns, boolean lenient) {
    this.lenient = lenient;
    column = columns.getFirst();
    if (columns.size() > 1) {
      throw Scalars.cannotHold(
          "KAFKA", columns.get(1), "It supports only one column. Use JSON for more.");
    } else if (!TYPES.contains(column.type())) {
      throw Scalars.cannotHold(
          "KAFKA", column, "It supports only INT, BIGINT, DOUBLE, STRING and BYTES.");
    }
  }

  @Override
  public @Nullable Object[] read(ByteBuffer bytes) {
    return new Object[] {
      switch ((Simple) column.type()) {
        case STRING -> Scalars.utf8(bytes, lenient);
        case INTEGER -> sized(bytes, Integer.BYTES).getInt();
        case BIGINT -> sized(bytes, Long.BYTES).getLong();
        case DOUBLE -> sized(bytes, Double.BYTES).getDouble();
        default -> ByteBuffer.wrap(Values.bytes(bytes));
      }
    };
  }

  @Override
  public @Nullable ByteBuffer write(@Nullable Object[] values) {
    Object value = values[0];
    return switch (value) {
      case null -> null;
      case String text -> ByteBuffer.wrap(text.getBytes(UTF_8));
      case Integer number -> ByteBuffer.allocate(Integer.BYTES).putInt(0, number);
      case Long number -> ByteBuffer.allocate(Long.BYTES).putLong(0, number);
      case Double number -> ByteBuffer.allocate(Double.BYTES).putDouble(0, number);
      default -> ByteBuffer.wrap(Values.bytes((ByteBuffer) value));
    };
  }

  private ByteBuffer sized(ByteBuffer bytes, int size) {
    if (bytes.remaining() != size) {
      String reason =
          "Found %d bytes, but %s in the format KAFKA has %d."
              .formatted(bytes.remaining(), column.type(), size);
      throw Scalars.within("Column", column, SqlRefusal.invalid(reason));
    }
    return bytes.slice();
  }
}
