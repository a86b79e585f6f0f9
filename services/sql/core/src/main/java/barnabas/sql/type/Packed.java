package barnabas.sql.type;

import static java.util.Objects.requireNonNull;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A self-describing binary encoding of SQL values, used for state and between processes. Equal
/// values have equal encodings. The layout is in docs/format/sql.md.
public final class Packed {
  static final byte NULL = 0;
  static final byte FALSE = 1;
  static final byte TRUE = 2;
  static final byte INTEGER = 3;
  static final byte BIGINT = 4;
  static final byte DOUBLE = 5;
  static final byte DECIMAL = 6;
  static final byte STRING = 7;
  static final byte BYTES = 8;
  static final byte TIMESTAMP = 9;
  static final byte DATE = 10;
  static final byte TIME = 11;
  static final byte LIST = 12;
  static final byte MAP = 13;

  static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private Packed() {}

  /// The bytes of a list of values.
  public static byte[] of(@Nullable Object... values) {
    int size = PackedWriter.COUNTED_BYTES;
    for (Object value : values) {
      size += PackedWriter.likelySize(value);
    }
    return new PackedWriter(size).row(values).bytes();
  }

  /// Decodes the result of [#of]. The returned lists and maps are new and mutable.
  public static @Nullable Object[] values(byte[] bytes) {
    var in = new PackedReader(bytes, 0);
    return in.values(in.list());
  }

  /// Returns a value that is known to be non-null.
  public static <T> T at(@Nullable Object[] values, int index, Class<T> type) {
    return type.cast(requireNonNull(values[index]));
  }

  /// Whether a value is sure to equal its decoded encoding. UTF-8 replaces half a surrogate pair.
  public static boolean isLossless(@Nullable Object value) {
    if (value instanceof String text) {
      for (int i = 0; i < text.length(); i++) {
        if (Character.isSurrogate(text.charAt(i))) {
          return false;
        }
      }
    } else if (value instanceof Number) {
      return true;
    } else if (value instanceof List<?> list) {
      for (Object each : list) {
        if (!isLossless(each)) {
          return false;
        }
      }
    } else if (value instanceof Map<?, ?> map) {
      return map.entrySet().stream()
          .allMatch(it -> isLossless(it.getKey()) && isLossless(it.getValue()));
    }
    return true;
  }
}
