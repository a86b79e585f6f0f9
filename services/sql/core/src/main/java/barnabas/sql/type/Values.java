package barnabas.sql.type;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Compares, measures and formats SQL values.
public final class Values {
  /// The maximum length of a STRING or BYTES that a function or operator extends.
  public static final int TEXT_LENGTH_MAX = 4 << 20;

  /// The fixed overhead that [#size] counts for each value.
  public static final int VALUE_BYTES = 16;

  private static final DateTimeFormatter TIMESTAMP =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS").withZone(ZoneOffset.UTC);

  private Values() {}

  /// Orders two values of one type for which [Types#isOrdered] holds.
  @SuppressWarnings("unchecked")
  public static int compare(Object one, Object other) {
    if (one instanceof Double a && other instanceof Double b) {
      // The sum turns -0.0 into 0.0.
      return Double.compare(a + 0.0, b + 0.0);
    } else if (one instanceof ByteBuffer a && other instanceof ByteBuffer b) {
      return Arrays.compareUnsigned(bytes(a), bytes(b));
    }
    return ((Comparable<Object>) one).compareTo(other);
  }

  /// The approximate size of a value in bytes. A shared part is counted at each occurrence.
  public static long size(@Nullable Object value) {
    // A switch over types is slower.
    if (value == null || value instanceof Number) {
      return VALUE_BYTES;
    } else if (value instanceof String text) {
      return VALUE_BYTES + text.length();
    } else if (value instanceof List<?> list) {
      return VALUE_BYTES + sizes(list);
    } else if (value instanceof Map<?, ?> map) {
      return VALUE_BYTES + sizes(map.keySet()) + sizes(map.values());
    }
    return VALUE_BYTES + (value instanceof ByteBuffer bytes ? bytes.remaining() : 0);
  }

  private static long sizes(Iterable<?> values) {
    long sum = 0;
    for (Object value : values) {
      sum += size(value);
    }
    return sum;
  }

  /// A copy of what remains of a buffer.
  public static byte[] bytes(ByteBuffer buffer) {
    var bytes = new byte[buffer.remaining()];
    buffer.get(buffer.position(), bytes);
    return bytes;
  }

  /// The result of `CAST(value AS STRING)`. BYTES are encoded in Base64.
  public static String text(@Nullable Object value, SqlType type) {
    return switch (value) {
      case null -> "null";
      case BigDecimal decimal -> decimal.toPlainString();
      case Instant instant -> TIMESTAMP.format(instant);
      case ByteBuffer bytes -> Base64.getEncoder().encodeToString(bytes(bytes));
      case List<?> list when type instanceof SqlType.ArrayOf(SqlType element) ->
          list.stream()
              .map(each -> text(each, element))
              .collect(Collectors.joining(", ", "[", "]"));
      case List<?> list when type instanceof SqlType.Struct(List<Field> fields) ->
          IntStream.range(0, fields.size())
              .filter(i -> list.get(i) != null)
              .mapToObj(i -> fields.get(i).name() + "=" + text(list.get(i), fields.get(i).type()))
              .collect(Collectors.joining(",", "Struct{", "}"));
      case Map<?, ?> map when type instanceof SqlType.MapOf of ->
          map.entrySet().stream()
              .map(each -> text(each.getKey(), of.key()) + "=" + text(each.getValue(), of.value()))
              .collect(Collectors.joining(", ", "{", "}"));
      default -> value.toString();
    };
  }
}
