package barnabas.host;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads the settings of a client or a connector from a file, as people save it.
public final class PropertiesText {

  private static final int BYTES_MAX = 1 << 20;

  private PropertiesText() {}

  /// @throws IOException with a line for the user, which quotes nothing of the content
  public static SortedMap<String, String> read(Path file) throws IOException {
    return parse(file, text(file));
  }

  /// The same for the text of that file.
  public static SortedMap<String, String> parse(Path file, String text) throws IOException {
    var properties = new Properties();
    try {
      properties.load(new StringReader(text));
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " can't be read: " + e.getMessage(), e);
    }
    var settings = new TreeMap<String, String>();
    properties.forEach((key, value) -> settings.put(key.toString(), value.toString().strip()));
    return settings;
  }

  /// @throws IOException with a line for the user
  public static String text(Path file) throws IOException {
    try {
      return decoded(file);
    } catch (NoSuchFileException e) {
      throw new IOException("there is no file " + file, e);
    } catch (AccessDeniedException e) {
      throw new IOException("this user may not read " + file, e);
    } catch (IOException e) {
      throw new IOException(file + " can't be read: " + e.getMessage(), e);
    }
  }

  /// Editors write UTF-8. What is not, is read as Kafka's tools read it.
  private static String decoded(Path file) throws IOException {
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
}
