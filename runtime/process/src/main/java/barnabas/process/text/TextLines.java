package barnabas.process.text;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Splits a text file into lines. It accepts UTF-8, UTF-16, UTF-32 and Windows-1252, with or
/// without a byte-order mark, and LF, CRLF or CR line ends. Each line that is not valid UTF-8 is
/// read as Windows-1252, since such text is rarely valid UTF-8 by accident. A comment may be in any
/// code page, as in Java's properties.
final class TextLines {
  private static final Pattern END = Pattern.compile("\r\n|[\r\n]");
  private static final Pattern COMMENT = Pattern.compile("[ \t\f]*[#!][^\0]*");
  private static final String MARK = "\uFEFF";

  private TextLines() {}

  /// A line.
  ///
  /// @param guessed whether it was read as Windows-1252 because it is not valid UTF-8
  record Line(String text, boolean guessed) {
    Line {
      text = text.startsWith(MARK) ? text.substring(1) : text;
    }
  }

  /// Reads all lines.
  ///
  /// @param bytes as [Utf8Input] gives them
  /// @throws CharacterCodingException if it is no text
  static List<Line> of(byte[] bytes) throws CharacterCodingException {
    List<Line> lines = new ArrayList<>();
    for (String raw : END.split(new String(bytes, StandardCharsets.ISO_8859_1), -1)) {
      try {
        lines.add(checked(line(raw.getBytes(StandardCharsets.ISO_8859_1))));
      } catch (CharacterCodingException e) {
        if (!COMMENT.matcher(raw).matches()) {
          throw e;
        }
        lines.add(new Line(raw, true));
      }
    }
    return lines;
  }

  private static Line checked(Line line) throws CharacterCodingException {
    if (line.text.chars().anyMatch(each -> each < ' ' && each != '\t' && each != '\f')) {
      throw new CharacterCodingException();
    }
    return line;
  }

  private static Line line(byte[] bytes) throws CharacterCodingException {
    try {
      return new Line(decoded(bytes, StandardCharsets.UTF_8), false);
    } catch (CharacterCodingException _) {
      return new Line(decoded(bytes, Charset.forName("windows-1252")), true);
    }
  }

  /// Unlike a string's constructor, a new decoder rejects malformed input.
  private static String decoded(byte[] bytes, Charset charset) throws CharacterCodingException {
    return charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
  }
}
