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
import java.util.List;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the settings of a client or a connector from a file, as people save it.
public final class PropertiesText {

  private static final int BYTES_MAX = 1 << 20;
  private static final Pattern SECRET_SETTING =
      Pattern.compile(
          "\\s*((?:ssl|sasl)\\.[\\w.]*(?:password|secret|jaas\\.config|keystore\\.key))\\s*=");

  private PropertiesText() {}

  /// @throws IOException with a line for the user, which quotes nothing of the content
  public static SortedMap<String, String> read(Path file) throws IOException {
    return parse(file, text(file));
  }

  /// The same for the text of that file. A lone word that is no key is left out: it may be a
  /// password, and keys are printed, logged and stored.
  public static SortedMap<String, String> parse(Path file, String text) throws IOException {
    var properties = new Properties();
    try {
      properties.load(new StringReader(text));
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " can't be read: " + e.getMessage(), e);
    }
    var settings = new TreeMap<String, String>();
    properties.forEach((key, value) -> settings.put(key.toString(), value.toString().strip()));
    text.lines()
        .map(String::strip)
        .filter(line -> "".equals(settings.get(line)) && !KeyLooks.isDotted(line))
        .forEach(settings::remove);
    requireNoSwallowedSecret(file, text.lines().toList(), settings);
    return settings;
  }

  /// A backslash too many makes the next setting part of a value that messages show.
  private static void requireNoSwallowedSecret(
      Path file, List<String> lines, SortedMap<String, String> settings) throws IOException {
    for (int i = 1; i < lines.size(); i++) {
      Matcher secret = SECRET_SETTING.matcher(lines.get(i));
      if (secret.lookingAt() && isInShownValue(secret.group(1), settings)) {
        throw new IOException(file + ", line " + i + ": " + SettingsFile.SWALLOWS);
      }
    }
  }

  /// Within `sasl.jaas.config`, such a key is an option of the login module.
  private static boolean isInShownValue(String key, SortedMap<String, String> settings) {
    return !settings.containsKey(key)
        && settings.entrySet().stream()
            .anyMatch(
                each ->
                    each.getValue().contains(key)
                        && !KeyLooks.SECRET.matcher(each.getKey()).find());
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
