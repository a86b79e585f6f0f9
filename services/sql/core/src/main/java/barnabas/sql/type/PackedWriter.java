package barnabas.sql.type;

import static barnabas.sql.type.Packed.BIGINT;
import static barnabas.sql.type.Packed.BYTES;
import static barnabas.sql.type.Packed.DATE;
import static barnabas.sql.type.Packed.DECIMAL;
import static barnabas.sql.type.Packed.DOUBLE;
import static barnabas.sql.type.Packed.FALSE;
import static barnabas.sql.type.Packed.INT;
import static barnabas.sql.type.Packed.INTEGER;
import static barnabas.sql.type.Packed.LIST;
import static barnabas.sql.type.Packed.LONG;
import static barnabas.sql.type.Packed.MAP;
import static barnabas.sql.type.Packed.NULL;
import static barnabas.sql.type.Packed.STRING;
import static barnabas.sql.type.Packed.TIME;
import static barnabas.sql.type.Packed.TIMESTAMP;
import static barnabas.sql.type.Packed.TRUE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Encodes values as [Packed] does, one at a time. Owned by one thread.
public final class PackedWriter {
  static final int COUNTED_BYTES = 1 + Integer.BYTES;

  private static final int LONG_BYTES = 1 + Long.BYTES;
  private static final int LIKELY_LIST_BYTES = 64;

  private byte[] bytes;
  private int position;

  /// @param likelyBytes if it is exact, [#bytes] needs no copy
  public PackedWriter(int likelyBytes) {
    bytes = new byte[likelyBytes];
  }

  /// Exact for the usual values that are not lists.
  public static int likelySize(@Nullable Object value) {
    if (value == null || value instanceof Boolean) {
      return 1;
    } else if (value instanceof Integer) {
      return COUNTED_BYTES;
    } else if (value instanceof String text) {
      return COUNTED_BYTES + text.length();
    } else if (value instanceof Number) {
      return LONG_BYTES;
    }
    return value instanceof ByteBuffer buffer
        ? COUNTED_BYTES + buffer.remaining()
        : LIKELY_LIST_BYTES;
  }

  /// Begins a list. Its values follow.
  public PackedWriter list(int count) {
    writeInt(LIST, count);
    return this;
  }

  /// Writes a list, or NULL.
  public PackedWriter row(@Nullable Object @Nullable [] values) {
    if (values == null) {
      return value(null);
    }
    list(values.length);
    for (Object each : values) {
      write(each);
    }
    return this;
  }

  public PackedWriter value(@Nullable Object value) {
    write(value);
    return this;
  }

  public PackedWriter integer(int value) {
    writeInt(INTEGER, value);
    return this;
  }

  public PackedWriter bigint(long value) {
    writeLong(BIGINT, value);
    return this;
  }

  public PackedWriter truth(boolean value) {
    writeTag(value ? TRUE : FALSE, 0);
    return this;
  }

  /// All that was written. The writer must not be used afterwards.
  public byte[] bytes() {
    return position == bytes.length ? bytes : Arrays.copyOf(bytes, position);
  }

  /// A switch over types is too slow for the usual values.
  private void write(@Nullable Object value) {
    if (value == null) {
      writeTag(NULL, 0);
    } else if (value instanceof String text) {
      writeText(STRING, text);
    } else if (value instanceof Long number) {
      writeLong(BIGINT, number);
    } else if (value instanceof Integer number) {
      writeInt(INTEGER, number);
    } else if (value instanceof Boolean truth) {
      writeTag(truth ? TRUE : FALSE, 0);
    } else if (value instanceof ByteBuffer buffer) {
      int start = writeLength(BYTES, buffer.remaining());
      buffer.get(buffer.position(), bytes, start, buffer.remaining());
    } else if (value instanceof List<?> list) {
      row(list.toArray());
    } else {
      writeOther(value);
    }
  }

  private void writeOther(Object value) {
    switch (value) {
      case Double number -> writeLong(DOUBLE, Double.doubleToLongBits(number));
      case BigDecimal number -> writeText(DECIMAL, number.toString());
      case Instant time -> writeLong(TIMESTAMP, time.toEpochMilli());
      case LocalDate date -> writeLong(DATE, date.toEpochDay());
      case LocalTime time -> writeLong(TIME, time.toNanoOfDay());
      case Map<?, ?> map -> {
        writeInt(MAP, map.size());
        map.forEach(
            (key, each) -> {
              write(key);
              write(each);
            });
      }
      default -> throw new IllegalArgumentException("not a SQL value: " + value.getClass());
    }
  }

  private void writeText(byte tag, String text) {
    byte[] encoded = text.getBytes(UTF_8);
    int start = writeLength(tag, encoded.length);
    System.arraycopy(encoded, 0, bytes, start, encoded.length);
  }

  /// @return the position of the space for the content
  private int writeLength(byte tag, int length) {
    int start = writeTag(tag, Integer.BYTES + length);
    INT.set(bytes, start, length);
    return start + Integer.BYTES;
  }

  private void writeInt(byte tag, int value) {
    int start = writeTag(tag, Integer.BYTES);
    INT.set(bytes, start, value);
  }

  private void writeLong(byte tag, long value) {
    int start = writeTag(tag, Long.BYTES);
    LONG.set(bytes, start, value);
  }

  /// It may replace [#bytes].
  ///
  /// @return the position of the space for `length` bytes after the tag
  private int writeTag(byte tag, int length) {
    if (bytes.length - position <= length) {
      bytes = Arrays.copyOf(bytes, 2 * bytes.length + length);
    }
    bytes[position++] = tag;
    position += length;
    return position - length;
  }
}
