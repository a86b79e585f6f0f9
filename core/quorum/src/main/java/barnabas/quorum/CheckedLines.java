package barnabas.quorum;

import barnabas.world.UnknownFormatException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The format of a small human-readable file: one `key=value` line per key, followed by the CRC-32C
/// of those lines.
///
/// ```
/// version=1
/// some.key=value
/// checksum=1a2b3c4d
/// ```
///
/// In version 2, unknown lines may follow the known ones, and are preserved. If there are none,
/// version 1 is written, which the first release can also read.
///
/// @param file its name
/// @param keys those that are known, in their order
record CheckedLines(String file, List<String> keys) {
  private static final int FIRST_VERSION = 1;
  private static final int VERSION = 2;
  private static final String FIRST = "version=";
  private static final String LAST = "checksum=";

  CheckedLines(String file, String... keys) {
    this(file, List.of(keys));
  }

  /// The parsed content of a file.
  ///
  /// @param values of the keys, in their order
  /// @param others the lines that this release doesn't know
  record Content(List<String> values, List<String> others) {}

  /// Formats a file with these values.
  ///
  /// @param others lines that a later release has written
  String text(List<String> others, Object... values) {
    StringBuilder text = new StringBuilder(FIRST);
    text.append(others.isEmpty() ? FIRST_VERSION : VERSION).append('\n');
    for (int i = 0; i < keys.size(); i++) {
      text.append(keys.get(i)).append('=').append(values[i]).append('\n');
    }
    others.forEach(line -> text.append(line).append('\n'));
    String checksum = checksum(text.toString());
    return text.append(LAST).append(checksum).append('\n').toString();
  }

  /// Parses a file; returns null if it is corrupt.
  ///
  /// @throws UnknownFormatException if it is whole, and of a version that this release doesn't know
  @Nullable Content read(String text) throws UnknownFormatException {
    int last = text.lastIndexOf(LAST);
    boolean whole =
        last > 0
            && text.startsWith(FIRST)
            && text.substring(last).equals(LAST + checksum(text.substring(0, last)) + "\n");
    if (!whole) {
      return null;
    }
    List<String> lines = text.substring(0, last).lines().toList();
    String version = lines.getFirst().substring(FIRST.length());
    if (!version.matches("[0-9]{1,9}")) {
      return null;
    }
    UnknownFormatException.check(file, Integer.parseInt(version), FIRST_VERSION, VERSION);
    List<String> values = new ArrayList<>();
    for (int i = 0; i < keys.size() && i + 1 < lines.size(); i++) {
      String line = lines.get(i + 1);
      String key = keys.get(i) + "=";
      if (line.startsWith(key)) {
        values.add(line.substring(key.length()));
      }
    }
    return values.size() == keys.size()
        ? new Content(values, lines.subList(keys.size() + 1, lines.size()))
        : null;
  }

  static String checksum(String content) {
    CRC32C crc = new CRC32C();
    crc.update(content.getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }
}
