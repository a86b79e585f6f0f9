package barnabas.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Finds a text in UTF-8 bytes, ignoring letter case. Immutable.
final class TextSearch {
  private final String lowerCase;

  /// Null unless the text is ASCII, which is searched without decoding, by Horspool's algorithm.
  private final byte @Nullable [] ascii;

  private final int[] shifts = new int[256];

  TextSearch(String text) {
    lowerCase = text.toLowerCase(Locale.ROOT);
    ascii = text.chars().allMatch(each -> each < 128) ? lowerCase.getBytes(UTF_8) : null;
    Arrays.fill(shifts, Math.max(1, text.length()));
    for (int i = 0; ascii != null && i < ascii.length - 1; i++) {
      shifts[ascii[i]] = ascii.length - 1 - i;
      shifts[Character.toUpperCase(ascii[i])] = ascii.length - 1 - i;
    }
  }

  boolean isAscii() {
    return ascii != null;
  }

  boolean isIn(String text) {
    return text.toLowerCase(Locale.ROOT).contains(lowerCase);
  }

  boolean isIn(ByteBuffer bytes) {
    if (ascii == null) {
      return isIn(unescaped(UTF_8.decode(bytes.duplicate()).toString()));
    }
    byte[] array = bytes.array();
    int end = bytes.arrayOffset() + bytes.limit();
    int last = ascii.length - 1;
    for (int at = bytes.arrayOffset() + bytes.position() + last;
        at < end;
        at += shifts[array[at] & 0xff]) {
      int matched = 0;
      while (matched <= last && lower(array[at - matched]) == ascii[last - matched]) {
        matched++;
      }
      if (matched > last) {
        return true;
      }
    }
    return false;
  }

  /// Many JSON libraries escape all characters beyond ASCII.
  private static String unescaped(String text) {
    var plain = new StringBuilder();
    int done = 0;
    for (int at = text.indexOf("\\u");
        at >= 0 && at + 6 <= text.length();
        at = text.indexOf("\\u", at + 2)) {
      if (text.substring(at + 2, at + 6).chars().allMatch(HexFormat::isHexDigit)) {
        plain.append(text, done, at).append((char) HexFormat.fromHexDigits(text, at + 2, at + 6));
        done = at + 6;
      }
    }
    return done == 0 ? text : plain.append(text, done, text.length()).toString();
  }

  private static int lower(byte letter) {
    return letter >= 'A' && letter <= 'Z' ? letter + ('a' - 'A') : letter;
  }
}
