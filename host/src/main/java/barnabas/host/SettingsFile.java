package barnabas.host;

import barnabas.metadata.ConfigCatalogue;
import barnabas.metadata.ConfigKey;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A properties file as people, Windows and spreadsheets save it. Escapes, separators and continued
/// lines are those of Java's [Properties], which reads each setting here; what it would silently
/// take for something else (JSON, YAML, a path of Windows) is refused.
final class SettingsFile {
  static final String SWALLOWS =
      "the \\ at its end makes the next setting part of this one; remove it";

  private static final int BYTES_MAX = 1 << 20;
  private static final String RIGHT = "; write key=value, one setting a line, such as ";
  private static final String EXAMPLE = "log.dirs=/srv/barnabas";
  private static final Pattern KEY = Pattern.compile("[\\w.$-]*\\w[\\w.$-]*");
  private static final Pattern SEPARATED = Pattern.compile("[^\\s=:]*\\s*[=:]");

  private final Path path;
  private final ConfigCatalogue catalogue;
  private final List<String> warnings;
  private final List<TextLines.Line> lines;
  private final List<Setting> settings = new ArrayList<>();

  private SettingsFile(Path path, ConfigCatalogue catalogue, List<String> warnings)
      throws StartRefused {
    this.path = path;
    this.catalogue = catalogue;
    this.warnings = warnings;
    this.lines = lines(path);
  }

  /// The lines of a short file in any of the usual encodings.
  static List<TextLines.Line> lines(Path path) throws StartRefused {
    try {
      return TextLines.of(bytes(path));
    } catch (CharacterCodingException _) {
      throw new StartRefused("the file " + path + " is not text; save it as UTF-8");
    }
  }

  /// Reads the settings in a file, in its order.
  ///
  /// @param warnings gets a line for whatever was read in one of several ways
  static List<Setting> read(Path path, ConfigCatalogue catalogue, List<String> warnings)
      throws StartRefused {
    var file = new SettingsFile(path, catalogue, warnings);
    file.parse();
    if (file.settings.isEmpty()) {
      warnings.add(path + " has no settings");
    }
    return file.settings;
  }

  private static byte[] bytes(Path path) throws StartRefused {
    try (InputStream in = new Utf8Input(Files.newInputStream(path), true)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw new StartRefused("the file " + path + " is too long to hold settings");
      }
      return bytes;
    } catch (NoSuchFileException _) {
      throw new StartRefused("there is no file " + path);
    } catch (IOException e) {
      throw new StartRefused("the file " + path + " cannot be read: " + e.getMessage());
    }
  }

  private void parse() throws StartRefused {
    for (int i = 0; i < lines.size(); i++) {
      int first = i;
      String line = lines.get(i).text();
      String bare = SettingText.stripped(line);
      if (bare.isEmpty() || bare.startsWith("#") || bare.startsWith("!")) {
        continue;
      }
      StringBuilder whole = new StringBuilder(line);
      boolean guessed = lines.get(i).guessed();
      while (isContinued(i) && i + 1 < lines.size()) {
        whole.append('\n').append(lines.get(++i).text());
        guessed |= lines.get(i).guessed();
      }
      Setting read =
          setting(first, whole.toString(), i + 1 < lines.size() ? lines.get(i + 1).text() : "");
      if (read == null) {
        warnings.add(place(first) + ": " + KeyLooks.IGNORED);
        continue;
      }
      requireNoSwallowedSecret(read, first, i);
      settings.add(read);
      if (guessed) {
        warnings.add(read.about(read.key() + " is not UTF-8; it is read as Windows-1252"));
      }
    }
  }

  /// By an odd number of backslashes at its end.
  private boolean isContinued(int index) throws StartRefused {
    String line = lines.get(index).text();
    String bare = line.stripTrailing();
    int at = bare.length();
    while (at > 0 && bare.charAt(at - 1) == '\\') {
      at--;
    }
    boolean odd = (bare.length() - at) % 2 == 1;
    if (odd && bare.length() < line.length()) {
      throw refused(index, "there are blanks behind the \\ that continues the line; remove them");
    }
    return odd;
  }

  /// Null for what does not look like a setting.
  private @Nullable Setting setting(int index, String text, String next) throws StartRefused {
    Map.Entry<String, String> pair = pair(index, text);
    String written = SettingText.stripped(pair.getKey());
    String key = Setting.key(written, catalogue);
    boolean separated = SEPARATED.matcher(text.strip()).lookingAt();
    boolean isKey = KeyLooks.isKey(key, separated ? pair.getValue() : "", catalogue);
    String form = form(text.strip(), written, isKey);
    if (form != null) {
      throw refused(index, form + RIGHT + EXAMPLE);
    }
    if (pair.getValue().isBlank() && text.strip().endsWith(":") && indent(next) > indent(text)) {
      throw refused(index, "this begins a block of YAML" + RIGHT + EXAMPLE);
    }
    requireWholePem(index, key, pair.getValue());
    return isKey
        ? Setting.of(key, new SettingText(pair.getValue()), place(index), catalogue)
        : null;
  }

  /// A backslash too many makes the next setting part of a value that messages show.
  private void requireNoSwallowedSecret(Setting setting, int first, int last) throws StartRefused {
    for (int i = first + 1; i <= last; i++) {
      String name = lines.get(i).text().strip().split("[\\s=:]", 2)[0];
      if (isSecret(Setting.key(name, catalogue)) && !isSecret(setting.key())) {
        throw refused(i - 1, SWALLOWS);
      }
    }
  }

  private boolean isSecret(String name) {
    ConfigKey key = catalogue.broker(name);
    return key != null && key.sensitive();
  }

  /// The further lines of a private key would be taken for keys, and be named in warnings.
  private void requireWholePem(int index, String key, String value) throws StartRefused {
    if (key.startsWith("-----BEGIN")
        || value.lastIndexOf("-----BEGIN") > value.lastIndexOf("-----END")) {
      throw refused(index, "a value in PEM needs a \\ at the end of each line but its last");
    }
  }

  private Map.Entry<String, String> pair(int index, String text) throws StartRefused {
    var one = new Properties();
    try {
      one.load(new StringReader(SettingText.protect(text)));
    } catch (IllegalArgumentException _) {
      throw refused(index, "\\u needs four hexadecimal digits; a backslash itself is written \\\\");
    } catch (IOException e) {
      throw new UncheckedIOException("text in memory can't be read", e);
    }
    if (one.isEmpty()) {
      throw refused(index, "a \\ continues a line that has no setting; remove it");
    }
    Map.Entry<Object, Object> pair = one.entrySet().iterator().next();
    return Map.entry((String) pair.getKey(), (String) pair.getValue());
  }

  /// What a line is that is no setting, or null.
  private static @Nullable String form(String line, String key, boolean shown) {
    return switch (line.charAt(0)) {
      case '{', '}' -> "this is JSON";
      case '<' -> "this is XML";
      case '[' -> "this begins a section, which properties files don't have";
      case '"', '\'' -> "the line is in quotes";
      default -> {
        if (line.equals("---") || line.startsWith("- ")) {
          yield "this is YAML";
        }
        if (key.equals("export")) {
          yield "this is a line for a shell";
        }
        if (!KEY.matcher(key).matches()) {
          yield shown ? "'" + key + "' is no key" : "this begins with no key";
        }
        yield null;
      }
    };
  }

  private static int indent(String line) {
    return line.isBlank() ? 0 : line.length() - line.stripLeading().length();
  }

  private String place(int index) {
    return path + ", line " + (index + 1);
  }

  private StartRefused refused(int index, String line) {
    return new StartRefused(place(index) + ": " + line);
  }
}
