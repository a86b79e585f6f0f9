package barnabas.process.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Recognizes the placeholders with which Debezium replaces a large value that an update has not
/// changed.
public final class UnavailableValues {
  /// The longest text that is a placeholder, as that of a `hstore`.
  public static final int LETTERS_MAX = 64;

  private static final String TEXT = "__debezium_unavailable_value";
  private static final byte[] BYTES = TEXT.getBytes(UTF_8);
  private static final String AS_UUID = UUID.nameUUIDFromBytes(BYTES).toString();

  private UnavailableValues() {}

  /// @param asNumber gives an array's element as a [Number] if it is a number in another form
  public static boolean isPlaceholder(
      @Nullable Object value, UnaryOperator<@Nullable Object> asNumber) {
    return switch (value) {
      case String text -> text.contains(TEXT) || text.equals(AS_UUID);
      case byte[] bytes -> ByteBuffer.wrap(bytes).equals(ByteBuffer.wrap(BYTES));
      case ByteBuffer bytes -> bytes.equals(ByteBuffer.wrap(BYTES));
      case Map<?, ?> map -> map.containsKey(TEXT);
      case List<?> list ->
          (list.size() == 1 && isPlaceholder(list.getFirst(), asNumber))
              || (list.size() == BYTES.length
                  && IntStream.range(0, BYTES.length)
                      .allMatch(
                          i ->
                              asNumber.apply(list.get(i)) instanceof Number number
                                  && number.doubleValue() == BYTES[i]));
      case null, default -> false;
    };
  }

  /// Why an update with a placeholder in this column gives no row.
  public static String reason(String column) {
    return "the update lacks the unchanged value of "
        + column
        + "; set REPLICA IDENTITY FULL for the source table";
  }
}
