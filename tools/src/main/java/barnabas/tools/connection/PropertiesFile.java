package barnabas.tools.connection;

import barnabas.admin.text.ToolFailure;
import barnabas.metadata.config.NameSuggestion;
import barnabas.process.text.PropertiesText;
import barnabas.world.InvalidSetting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.regex.Pattern;

/// Reads and writes Kafka client properties files.
public final class PropertiesFile {
  private static final List<String> CONNECTION_KEYS =
      List.of(
          ConnectionOptions.SERVERS,
          "security.protocol",
          "sasl.mechanism",
          "sasl.jaas.config",
          "ssl.truststore.location",
          "ssl.keystore.location");
  private static final String LIBRDKAFKA_MECHANISM = "sasl.mechanisms";

  private final Path file;
  private final SortedMap<String, String> settings;
  private final List<String> lines;

  private PropertiesFile(Path file, SortedMap<String, String> settings, List<String> lines) {
    this.file = file;
    this.settings = settings;
    this.lines = lines;
  }

  /// @throws ToolFailure if it can't be read; nothing of its content is quoted
  public static SortedMap<String, String> read(Path file) {
    return of(file).settings;
  }

  /// Reads a file once, since it may be a pipe.
  ///
  /// @throws ToolFailure as [#read]
  static PropertiesFile of(Path file) {
    try {
      PropertiesText content = PropertiesText.of(file);
      return new PropertiesFile(
          file, content.settings(new ArrayList<>()), content.text().lines().toList());
    } catch (IOException e) {
      throw new ToolFailure(String.valueOf(e.getMessage()));
    }
  }

  SortedMap<String, String> settings() {
    return settings;
  }

  Path path() {
    return file;
  }

  /// The message, with the file, the line and a likely cause.
  String explain(InvalidSetting invalid) {
    String key = invalid.key();
    String message = invalid.getMessage();
    // A JAAS line or a password has quotes for good reasons, and no message shows its value.
    String cause = invalid.quotesValue() ? remedy(settings.getOrDefault(key, "")) : "";
    return origin(key) + message + cause;
  }

  /// A warning for each key that resembles a connection setting which the file lacks. Other unknown
  /// keys may be meant for other clients.
  List<String> typos() {
    List<String> missing =
        CONNECTION_KEYS.stream().filter(key -> !settings.containsKey(key)).toList();
    var typos = new ArrayList<String>();
    for (String key : settings.keySet()) {
      String question =
          key.equals(LIBRDKAFKA_MECHANISM) ? "" : NameSuggestion.question(missing, key);
      if (!question.isEmpty()) {
        typos.add(origin(key) + key + " is ignored" + question);
      }
    }
    return typos;
  }

  private String origin(String key) {
    Pattern start = Pattern.compile("\\s*" + Pattern.quote(key) + "([\\s=:]|$)");
    for (int i = lines.size() - 1; i >= 0; i--) {
      if (start.matcher(lines.get(i)).lookingAt()) {
        return "%s, line %d: ".formatted(file, i + 1);
      }
    }
    return file + ": ";
  }

  /// For a value that has quotes or a comment in it; else empty.
  static String remedy(String value) {
    if (value.contains("#")) {
      return "; move the comment to a line of its own";
    }
    return value.contains("\"") || value.contains("'") ? "; remove the quotes" : "";
  }

  /// A line for each setting, in ASCII, which reads the same in every encoding.
  public static String lines(Map<String, String> settings) {
    var text = new StringBuilder();
    settings.forEach((key, value) -> text.append(key + "=" + escaped(value) + "\n"));
    return text.toString();
  }

  private static String escaped(String value) {
    // A quote at the start would be read as one around the value.
    var text = new StringBuilder(value.startsWith("\"") || value.startsWith("'") ? "\\" : "");
    for (char letter : value.toCharArray()) {
      if (letter < ' ' || letter > '~') {
        text.append("\\u%04x".formatted((int) letter));
      } else {
        text.append(letter == '\\' || letter == '#' ? "\\" : "").append(letter);
      }
    }
    return text.toString();
  }
}
