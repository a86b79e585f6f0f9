package barnabas.admin.text;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Converts between strings and UTF-8 bytes, with strict validation.
public final class Utf8 {

  private static final int ESCAPE = 27;

  public static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  /// The decoded text, or null if the bytes are not UTF-8.
  public static @Nullable String text(ByteBuffer bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(bytes.duplicate()).toString();
    } catch (CharacterCodingException noText) {
      return null;
    }
  }

  /// @throws ToolFailure if the bytes are not UTF-8
  public static String forJson(ByteBuffer bytes) {
    String text = text(bytes);
    if (text == null) {
      throw new ToolFailure(
          "is not UTF-8, as JSON is; convert it, such as with iconv -f WINDOWS-1252 -t UTF-8");
    }
    return text;
  }

  /// Whether bytes look like text in another encoding: they are not UTF-8, and lack the control
  /// characters that binary data nearly always has.
  public static boolean isOtherText(byte[] bytes) {
    boolean ascii = true;
    for (byte one : bytes) {
      if (one >= 0 && one < ' ' && one != '\t' && one != '\r' && one != '\f' && one != ESCAPE) {
        return false;
      }
      ascii &= one >= 0;
    }
    return !ascii && text(ByteBuffer.wrap(bytes)) == null;
  }

  private Utf8() {}

  /// As [#text], but also null for binary data that happens to be valid UTF-8, such as a small
  /// number.
  public static @Nullable String readable(ByteBuffer bytes) {
    String text = text(bytes.duplicate());
    return text != null && text.chars().noneMatch(each -> each < '\t') ? text : null;
  }
}
