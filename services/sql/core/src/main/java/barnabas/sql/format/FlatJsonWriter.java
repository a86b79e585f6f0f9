package barnabas.sql.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.sql.type.Field;
import com.fasterxml.jackson.core.io.NumberOutput;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the most common records, byte for byte as Jackson does: a JSON object of numbers,
/// booleans and ASCII strings without escapes. It declines all other rows. Thread-safe.
final class FlatJsonWriter {
  /// The longest number is a double, such as -2.2250738585072014E-308.
  private static final int NUMBER_BYTES_MAX = 24;

  private static final int RECORD_BYTES_MAX = 16 << 10;
  private static final int DECLINED = -1;

  /// The prefix of each value: a brace or comma, the quoted name, and a colon.
  private final byte[][] prefixes;

  FlatJsonWriter(List<Field> columns) {
    prefixes = new byte[columns.size()][];
    for (int i = 0; i < prefixes.length; i++) {
      prefixes[i] = ((i == 0 ? "{\"" : ",\"") + columns.get(i).name() + "\":").getBytes(UTF_8);
    }
  }

  static boolean supports(List<Field> columns) {
    return !columns.isEmpty()
        && FlatJsonReader.supports(columns)
        && columns.stream().flatMapToInt(it -> it.name().chars()).allMatch(FlatJsonWriter::isPlain);
  }

  /// @return null if it declines
  @Nullable ByteBuffer write(@Nullable Object[] values) {
    long bytesMax = 1;
    for (int i = 0; i < prefixes.length; i++) {
      bytesMax +=
          prefixes[i].length
              + (values[i] instanceof String text ? text.length() + 2L : NUMBER_BYTES_MAX);
    }
    if (bytesMax > RECORD_BYTES_MAX) {
      return null;
    }
    byte[] out = new byte[(int) bytesMax];
    int at = 0;
    for (int i = 0; i < prefixes.length; i++) {
      System.arraycopy(prefixes[i], 0, out, at, prefixes[i].length);
      at = write(values[i], out, at + prefixes[i].length);
      if (at == DECLINED) {
        return null;
      }
    }
    out[at] = '}';
    return ByteBuffer.wrap(out, 0, at + 1);
  }

  /// @return the position after the value, or `DECLINED`
  private static int write(@Nullable Object value, byte[] out, int at) {
    if (value instanceof String text) {
      out[at] = '"';
      out[at + 1 + text.length()] = '"';
      return copy(text, out, at + 1) == DECLINED ? DECLINED : at + text.length() + 2;
    } else if (value instanceof Long number) {
      return NumberOutput.outputLong(number, out, at);
    } else if (value instanceof Integer number) {
      return NumberOutput.outputInt(number, out, at);
    }
    boolean plain =
        value == null
            || value instanceof Boolean
            || (value instanceof Double number && Double.isFinite(number));
    return plain ? copy(String.valueOf(value), out, at) : DECLINED;
  }

  private static int copy(String text, byte[] out, int at) {
    for (int i = 0; i < text.length(); i++) {
      char letter = text.charAt(i);
      if (!isPlain(letter)) {
        return DECLINED;
      }
      out[at + i] = (byte) letter;
    }
    return at + text.length();
  }

  private static boolean isPlain(int letter) {
    return letter >= ' ' && letter <= '~' && letter != '"' && letter != '\\';
  }
}
