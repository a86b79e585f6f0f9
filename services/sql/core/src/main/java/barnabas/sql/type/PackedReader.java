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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decodes what [Packed] has encoded, one value at a time. A method throws
/// `IllegalArgumentException` if the next value has another type. Owned by one thread.
public final class PackedReader {
  private final byte[] bytes;
  private int position;

  public PackedReader(byte[] bytes, int position) {
    this.bytes = bytes;
    this.position = position;
  }

  /// Begins a list.
  ///
  /// @return the number of its values, which follow
  public int list() {
    expect(LIST, "a list");
    return readCount();
  }

  /// Reads a list, or NULL.
  public @Nullable Object @Nullable [] row() {
    return takeNull() ? null : values(list());
  }

  public @Nullable Object[] values(int count) {
    @Nullable Object[] values = new Object[count];
    for (int i = 0; i < count; i++) {
      values[i] = value();
    }
    return values;
  }

  public int integer() {
    expect(INTEGER, "an INTEGER");
    return readInt();
  }

  public long bigint() {
    expect(BIGINT, "a BIGINT");
    return readLong();
  }

  public boolean truth() {
    boolean truth = bytes[position] == TRUE;
    expect(truth ? TRUE : FALSE, "a BOOLEAN");
    return truth;
  }

  public String text() {
    expect(STRING, "a STRING");
    return readText();
  }

  /// Reads BYTES or NULL. The buffer shares the encoding's array.
  public @Nullable ByteBuffer view() {
    if (takeNull()) {
      return null;
    }
    expect(BYTES, "BYTES");
    int length = readCount();
    return ByteBuffer.wrap(bytes).slice(skip(length), length);
  }

  public @Nullable Object value() {
    byte tag = bytes[position++];
    return switch (tag) {
      case NULL -> null;
      case FALSE, TRUE -> tag == TRUE;
      case INTEGER -> readInt();
      case BIGINT -> readLong();
      case DOUBLE -> Double.longBitsToDouble(readLong());
      case DECIMAL -> new BigDecimal(readText());
      case STRING -> readText();
      case BYTES -> {
        int length = readCount();
        yield ByteBuffer.wrap(Arrays.copyOfRange(bytes, skip(length), position));
      }
      case TIMESTAMP -> Instant.ofEpochMilli(readLong());
      case DATE -> LocalDate.ofEpochDay(readLong());
      case TIME -> LocalTime.ofNanoOfDay(readLong());
      case LIST -> {
        int count = readCount();
        List<@Nullable Object> list = new ArrayList<>(count);
        while (list.size() < count) {
          list.add(value());
        }
        yield list;
      }
      case MAP -> {
        Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
        for (int left = readCount(); left > 0; left--) {
          map.put(value(), value());
        }
        yield map;
      }
      default -> throw new IllegalArgumentException("unknown value tag " + tag);
    };
  }

  private String readText() {
    int length = readCount();
    return new String(bytes, skip(length), length, UTF_8);
  }

  /// A number of bytes, or of values, each of which has at least one byte.
  private int readCount() {
    int count = readInt();
    Objects.checkFromIndexSize(position, count, bytes.length);
    return count;
  }

  private int readInt() {
    return (int) INT.get(bytes, skip(Integer.BYTES));
  }

  private long readLong() {
    return (long) LONG.get(bytes, skip(Long.BYTES));
  }

  /// @return the position before
  private int skip(int length) {
    position += length;
    return position - length;
  }

  private boolean takeNull() {
    boolean isNull = bytes[position] == NULL;
    position += isNull ? 1 : 0;
    return isNull;
  }

  private void expect(byte tag, String what) {
    byte found = bytes[position++];
    if (found != tag) {
      throw new IllegalArgumentException("not " + what + ", but a value with the tag " + found);
    }
  }
}
