package barnabas.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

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
import org.jspecify.annotations.Nullable;

/// A self-describing binary encoding of SQL values, used for state and between processes. Equal
/// values have equal encodings. The layout is in docs/format/sql.md.
public final class Packed {
  private static final byte NULL = 0;
  private static final byte FALSE = 1;
  private static final byte TRUE = 2;
  private static final byte INTEGER = 3;
  private static final byte BIGINT = 4;
  private static final byte DOUBLE = 5;
  private static final byte DECIMAL = 6;
  private static final byte STRING = 7;
  private static final byte BYTES = 8;
  private static final byte TIMESTAMP = 9;
  private static final byte DATE = 10;
  private static final byte TIME = 11;
  private static final byte LIST = 12;
  private static final byte MAP = 13;

  private ByteBuffer out = ByteBuffer.allocate(128);

  private Packed() {}

  /// The bytes of a list of values.
  public static byte[] of(@Nullable Object... values) {
    var packed = new Packed();
    packed.write(Arrays.asList(values));
    return Arrays.copyOf(packed.out.array(), packed.out.position());
  }

  /// Decodes the result of [#of]. The returned lists and maps are new and mutable.
  public static @Nullable Object[] values(byte[] bytes) {
    return ((List<?>) requireNonNull(read(ByteBuffer.wrap(bytes)))).toArray();
  }

  /// Returns a value that is known to be non-null.
  public static <T> T at(@Nullable Object[] values, int index, Class<T> type) {
    return type.cast(requireNonNull(values[index]));
  }

  private void write(@Nullable Object value) {
    switch (value) {
      case null -> tag(NULL, 0);
      case String text -> bytes(STRING, text.getBytes(UTF_8));
      case Long number -> tag(BIGINT, 8).putLong(number);
      case Double number -> tag(DOUBLE, 8).putLong(Double.doubleToLongBits(number));
      case Integer number -> tag(INTEGER, 4).putInt(number);
      case Boolean truth -> tag(truth ? TRUE : FALSE, 0);
      case BigDecimal number -> bytes(DECIMAL, number.toString().getBytes(UTF_8));
      case ByteBuffer bytes -> bytes(BYTES, Values.bytes(bytes));
      case Instant time -> tag(TIMESTAMP, 8).putLong(time.toEpochMilli());
      case LocalDate date -> tag(DATE, 8).putLong(date.toEpochDay());
      case LocalTime time -> tag(TIME, 8).putLong(time.toNanoOfDay());
      case List<?> list -> {
        tag(LIST, 4).putInt(list.size());
        list.forEach(this::write);
      }
      case Map<?, ?> map -> {
        tag(MAP, 4).putInt(map.size());
        map.forEach(
            (key, each) -> {
              write(key);
              write(each);
            });
      }
      default -> throw new IllegalArgumentException("not a SQL value: " + value.getClass());
    }
  }

  private void bytes(byte tag, byte[] bytes) {
    tag(tag, 4 + bytes.length).putInt(bytes.length).put(bytes);
  }

  private ByteBuffer tag(byte tag, int bytes) {
    if (out.remaining() <= bytes) {
      out = ByteBuffer.allocate(2 * out.capacity() + bytes).put(out.flip());
    }
    return out.put(tag);
  }

  private static @Nullable Object read(ByteBuffer in) {
    byte tag = in.get();
    return switch (tag) {
      case NULL -> null;
      case FALSE, TRUE -> tag == TRUE;
      case INTEGER -> in.getInt();
      case BIGINT -> in.getLong();
      case DOUBLE -> in.getDouble();
      case DECIMAL -> new BigDecimal(new String(readBytes(in), UTF_8));
      case STRING -> new String(readBytes(in), UTF_8);
      case BYTES -> ByteBuffer.wrap(readBytes(in));
      case TIMESTAMP -> Instant.ofEpochMilli(in.getLong());
      case DATE -> LocalDate.ofEpochDay(in.getLong());
      case TIME -> LocalTime.ofNanoOfDay(in.getLong());
      case LIST -> {
        List<@Nullable Object> list = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
          list.add(read(in));
        }
        yield list;
      }
      case MAP -> {
        Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
        for (int left = in.getInt(); left > 0; left--) {
          map.put(read(in), read(in));
        }
        yield map;
      }
      default -> throw new IllegalArgumentException("unknown value tag " + tag);
    };
  }

  private static byte[] readBytes(ByteBuffer in) {
    int length = in.getInt();
    byte[] bytes = Values.bytes(in.slice(in.position(), length));
    in.position(in.position() + length);
    return bytes;
  }
}
