package barnabas.tools;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.host.Utf8Input;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads and writes settings as Kafka's clients take them.
final class PropertiesFile {

  private static final int BYTES_MAX = 1 << 20;

  /// @throws ToolFailure if it can't be read; nothing of its content is quoted
  static SortedMap<String, String> read(Path file) {
    var properties = new Properties();
    try {
      properties.load(new StringReader(text(file)));
    } catch (NoSuchFileException _) {
      throw new ToolFailure("there is no file " + file);
    } catch (AccessDeniedException _) {
      throw new ToolFailure("this user may not read " + file);
    } catch (IOException | IllegalArgumentException e) {
      throw new ToolFailure(file + " can't be read: " + e.getMessage());
    }
    var settings = new TreeMap<String, String>();
    properties.forEach((key, value) -> settings.put(key.toString(), value.toString().strip()));
    return settings;
  }

  /// A line for each setting, in ASCII, which reads the same in every encoding.
  static String lines(Map<String, String> settings) {
    var text = new StringBuilder();
    settings.forEach((key, value) -> text.append(key + "=" + escaped(value) + "\n"));
    return text.toString();
  }

  private static String escaped(String value) {
    var text = new StringBuilder();
    for (char letter : value.toCharArray()) {
      if (letter < ' ' || letter > '~') {
        text.append("\\u%04x".formatted((int) letter));
      } else {
        text.append(letter == '\\' || letter == '#' ? "\\" : "").append(letter);
      }
    }
    return text.toString();
  }

  /// Editors write UTF-8. What is not, is read as Kafka's tools read it.
  private static String text(Path file) throws IOException {
    byte[] bytes;
    try (InputStream in = new Utf8Input(Files.newInputStream(file), true)) {
      bytes = in.readNBytes(BYTES_MAX + 1);
    }
    if (bytes.length > BYTES_MAX) {
      throw new IOException("it is too long to hold settings");
    }
    try {
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException _) {
      return new String(bytes, ISO_8859_1);
    }
  }

  private PropertiesFile() {}
}
