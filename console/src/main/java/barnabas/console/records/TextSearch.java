package barnabas.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds a text in UTF-8 bytes, ignoring letter case and JSON's escapes. Immutable.
final class TextSearch {
  private static final Pattern ESCAPE = Pattern.compile("\\\\(u\\p{XDigit}{4}|[\"\\\\/nrt])");

  private final String lowerCase;

  /// Null unless the text is ASCII, which is searched without decoding, by Horspool's algorithm.
  private final byte @Nullable [] ascii;

  /// Whether JSON libraries escape one of its characters.
  private final boolean escapable;

  private final int[] shifts = new int[256];

  TextSearch(String text) {
    lowerCase = folded(text);
    escapable = !text.matches("[\\w .,:@-]*");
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

  private boolean contains(ByteBuffer bytes, byte[] wanted) {
    byte[] array = bytes.array();
    int end = bytes.arrayOffset() + bytes.limit();
    int last = wanted.length - 1;
    for (int at = bytes.arrayOffset() + bytes.position() + last;
        at < end;
        at += shifts[array[at] & 0xff]) {
      int matched = 0;
      while (matched <= last && lower(array[at - matched]) == wanted[last - matched]) {
        matched++;
      }
      if (matched > last) {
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
