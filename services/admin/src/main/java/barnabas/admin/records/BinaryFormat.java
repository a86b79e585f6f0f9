package barnabas.admin.records;

import barnabas.auth.Bytes;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// A way to show binary data without a schema. Numbers are big-endian, as Kafka's serializers write
/// them.
public enum BinaryFormat {
  LONG,
  INT,
  DOUBLE,
  HEX;

  /// Null if the data is absent, or has another size than this kind of number.
  public @Nullable String text(@Nullable ByteBuffer data) {
    if (data == null) {
      return null;
    }
    ByteBuffer bytes = data.duplicate();
    return switch (this) {
      case LONG -> bytes.remaining() == Long.BYTES ? Long.toString(bytes.getLong()) : null;
      case INT -> bytes.remaining() == Integer.BYTES ? Integer.toString(bytes.getInt()) : null;
      case DOUBLE -> bytes.remaining() == Double.BYTES ? Double.toString(bytes.getDouble()) : null;
      case HEX -> HexFormat.of().formatHex(Bytes.copy(bytes));
    };
  }
}
