package barnabas.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds a text in UTF-8 bytes, ignoring letter case and JSON's escapes. Immutable.
final class TextSearch {
  private static final Pattern ESCAPE = Pattern.compile("\\\\(u\\p{XDigit}{4}|[\"\\\\/nrt])");
  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long EACH_BYTE = 0x0101010101010101L;
  private static final long CASE_BITS = 0x2020202020202020L;
  private static final long HIGH_BITS = 0x8080808080808080L;

  private final String lowerCase;

  /// Null unless the text is ASCII, which is searched without decoding.
  private final byte @Nullable [] ascii;

  /// Whether JSON libraries escape one of its characters.
  private final boolean escapable;

  TextSearch(String text) {
    lowerCase = folded(text);
    escapable = !text.matches("[\\w .,:@-]*");
    ascii = text.chars().allMatch(each -> each < 128) ? lowerCase.getBytes(UTF_8) : null;
  }

  boolean isAscii() {
    return ascii != null;
  }

  boolean isIn(String text) {
    return folded(text).contains(lowerCase)
        || (escapable && text.indexOf('\\') >= 0 && folded(unescaped(text)).contains(lowerCase));
  }

  boolean isIn(ByteBuffer bytes) {
    return (ascii != null && contains(bytes, ascii))
        || (needsDecoding(bytes) && isIn(UTF_8.decode(bytes.duplicate()).toString()));
  }

  /// False if it is in no part of the bytes.
  boolean mayBeIn(ByteBuffer bytes) {
    return (ascii != null && contains(bytes, ascii)) || needsDecoding(bytes);
  }

  private boolean needsDecoding(ByteBuffer bytes) {
    boolean needed = ascii == null;
    for (int at = bytes.position(); escapable && !needed && at < bytes.limit(); at++) {
      needed = bytes.get(at) == '\\';
    }
    return needed;
  }

  /// Tests eight positions at once for the text's first and last byte.
  private static boolean contains(ByteBuffer bytes, byte[] wanted) {
    if (wanted.length == 0) {
      return true;
    }
    byte[] array = bytes.array();
    int last = wanted.length - 1;
    int at = bytes.arrayOffset() + bytes.position();
    int end = bytes.arrayOffset() + bytes.limit() - last;
    long firsts = EACH_BYTE * wanted[0];
    long lasts = EACH_BYTE * wanted[last];
    for (; at <= end - Long.BYTES; at += Long.BYTES) {
      long differences =
          ((long) WORDS.get(array, at) ^ firsts) | ((long) WORDS.get(array, at + last) ^ lasts);
      if (hasZeroByte(differences & ~CASE_BITS) && startsIn(array, at, at + Long.BYTES, wanted)) {
        return true;
      }
    }
    return startsIn(array, at, end, wanted);
  }

  private static boolean hasZeroByte(long word) {
    return ((word - EACH_BYTE) & ~word & HIGH_BITS) != 0;
  }

  private static boolean startsIn(byte[] array, int from, int until, byte[] wanted) {
    for (int at = from; at < until; at++) {
      int matched = 0;
      while (matched < wanted.length && lower(array[at + matched]) == wanted[matched]) {
        matched++;
      }
      if (matched == wanted.length) {
        return true;
      }
    }
    return false;
  }

  private static String unescaped(String text) {
    return ESCAPE
        .matcher(text)
        .replaceAll(escape -> Matcher.quoteReplacement(character(escape.group(1))));
  }

  private static String character(String escape) {
    return switch (escape) {
      case "n" -> "\n";
      case "r" -> "\r";
      case "t" -> "\t";
      default ->
          escape.length() == 1 ? escape : Character.toString(HexFormat.fromHexDigits(escape, 1, 5));
    };
  }

  /// A sigma has another lower case at the end of a word.
  private static String folded(String text) {
    return text.toLowerCase(Locale.ROOT).replace('ς', 'σ');
  }

  private static int lower(byte letter) {
    return letter >= 'A' && letter <= 'Z' ? letter + ('a' - 'A') : letter;
  }
}
