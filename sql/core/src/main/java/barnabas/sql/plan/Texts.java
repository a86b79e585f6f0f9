package barnabas.sql.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.sql.format.Codec;
import barnabas.sql.format.Format;
import barnabas.sql.type.Values;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Shows any bytes as one STRING, for topics whose format nobody has declared.
public final class Texts implements Codec {
  public static final Format FORMAT = new Format("TEXT", ',', false);

  static boolean isOf(Format format) {
    return format.name().equals(FORMAT.name());
  }

  /// UTF-8 as it is, and anything else in hexadecimal.
  public static @Nullable String of(@Nullable ByteBuffer bytes) {
    if (bytes == null) {
      return null;
    }
    try {
      String text = UTF_8.newDecoder().decode(bytes.duplicate()).toString();
      return text.chars().anyMatch(letter -> letter < '\t') ? hexadecimal(bytes) : text;
    } catch (CharacterCodingException _) {
      return hexadecimal(bytes);
    }
  }

  @Override
  public @Nullable Object[] read(ByteBuffer bytes) {
    return new Object[] {of(bytes)};
  }

  @Override
  public @Nullable ByteBuffer write(@Nullable Object[] values) {
    return values[0] instanceof String text ? UTF_8.encode(text) : null;
  }

  private static String hexadecimal(ByteBuffer bytes) {
    return "0x" + HexFormat.of().withUpperCase().formatHex(Values.bytes(bytes));
  }
}
