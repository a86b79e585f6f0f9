package barnabas.process.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A tolerant reader for the properties file of a server, client or connector, whichever editor
/// saved it. Escapes, separators and continuation lines follow Java's [Properties], which parses
/// each entry. Every [IOException] has a one-line message that quotes none of the content.
public final class PropertiesText {
  public static final String REMEDY = "; write key=value, one setting a line";

  /// The warning to show instead of text that is in a key's position, but is no key.
  public static final String IGNORED =
      "this is not a setting, and is ignored; it is not shown, since it may be part of a"
          + " secret";

  private static final int BYTES_MAX = 1 << 20;
  private static final Pattern DOTTED = Pattern.compile("[a-z][a-z0-9]*\\.[\\w.$-]+");
  private static final Pattern SEPARATED = Pattern.compile("[^\\s=:]*\\s*[=:]");

  /// A key with a value. A lone name may be an element of a list, and one without dots or capitals
  /// a word of a query.
  private static final Pattern SETTING =
      Pattern.compile("\\s*(\\w+\\.[\\w.-]+|[A-Z]+_\\w+)(\\s*[=:]|\\s+[^\\s\\\\,])");

  /// The same in a client's or connector's file, whose queries may have `u.token` on a line.
  private static final Pattern ASSIGNMENT = Pattern.compile("\\s*(\\w+\\.[\\w.-]+)\\s*[=:]");

  private final Path file;
  private final List<TextLines.Line> lines;

  /// One logical line.
  ///
  /// @param place the file and the number of the first line
  /// @param separated whether `=` or `:` follows the key
  /// @param guessed whether it was read as Windows-1252
  /// @param foreign names the other format that it is in, such as JSON; null if none
  public record Entry(
      String place,
      String key,
      SettingText value,
      boolean separated,
      boolean guessed,
      @Nullable String foreign) {}

  private PropertiesText(Path file, List<TextLines.Line> lines) {
    this.file = file;
    this.lines = lines;
  }

  /// Reads a file once, since it may be a pipe.
  public static PropertiesText of(Path file) throws IOException {
    byte[] bytes;
    try (InputStream in = new Utf8Input(Files.newInputStream(file), true)) {
      bytes = in.readNBytes(BYTES_MAX + 1);
    } catch (NoSuchFileException e) {
      throw new IOException("there is no file " + file, e);
    } catch (AccessDeniedException e) {
      throw new IOException("the file " + file + " cannot be read: permission denied", e);
    } catch (IOException e) {
      throw new IOException("the file " + file + " cannot be read: " + e.getMessage(), e);
    }
    if (bytes.length > BYTES_MAX) {
      throw new IOException("the file " + file + " is too long to hold settings");
    }
    try {
      return new PropertiesText(file, TextLines.of(bytes));
    } catch (CharacterCodingException e) {
      throw new IOException("the file " + file + " is not text; save it as UTF-8", e);
    }
  }

  /// The settings of a client.
  public static SortedMap<String, String> read(Path file) throws IOException {
    return of(file).settings(new ArrayList<>());
  }

  /// Whether a name has the form of Kafka's keys.
  public static boolean isDotted(String name) {
    return DOTTED.matcher(name).matches();
  }

  /// The whole text, with line feeds.
  public String text() {
    return lines.stream().map(TextLines.Line::text).collect(Collectors.joining("\n"));
  }

  /// The settings of a client or a connector. Other programs read such a file too, so a line in
  /// another format is refused only if there is no setting at all. A lone word is left out: it may
  /// be a password, and keys are printed, logged and stored.
  ///
  /// @param warnings gets a line for whatever was ignored or removed
  public SortedMap<String, String> settings(List<String> warnings) throws IOException {
    SortedMap<String, String> settings = new TreeMap<>();
    List<String> foreign = new ArrayList<>();
    List<String> trimmed = new ArrayList<>();
    for (Entry entry : entries(ASSIGNMENT)) {
      SettingText text = entry.value();
      if (entry.foreign() != null) {
        foreign.add(entry.place() + ": " + entry.foreign());
      } else if (isStray(entry)) {
        warnings.add(entry.place() + ": " + PropertiesText.IGNORED);
      } else {
        String value = SecretKeys.isSecret(entry.key()) ? text.secret() : text.freeText();
        settings.put(entry.key(), value);
        if (!value.equals(text.whole())) {
          trimmed.add(entry.key());
        }
      }
    }
    if (settings.isEmpty() && !foreign.isEmpty()) {
      throw new IOException(foreign.getFirst() + REMEDY);
    }
    foreign.forEach(line -> warnings.add(line + "; the line is ignored"));
    if (!trimmed.isEmpty()) {
      warnings.add(
          "%s: quotes or comments were removed from the values of %s; write \\\" or \\# to keep them"
              .formatted(file, String.join(", ", trimmed)));
    }
    return settings;
  }

  private static boolean isStray(Entry entry) {
    boolean lone = !entry.separated() && entry.value().whole().isEmpty();
    return entry.key().isEmpty()
        || !Character.isUnicodeIdentifierPart(entry.key().charAt(0))
        || (lone && !isDotted(entry.key()));
  }

  /// All logical lines but comments, in the file's order.
  public List<Entry> entries() throws IOException {
    return entries(SETTING);
  }

  /// @param setting finds a setting's key at the start of a continuation line
  private List<Entry> entries(Pattern setting) throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      String bare = SettingText.stripped(lines.get(i).text());
      if (!bare.isEmpty() && !bare.startsWith("#") && !bare.startsWith("!")) {
        int first = i;
        while (isContinued(i) && i + 1 < lines.size()) {
          i++;
        }
        Entry entry = entry(first, i);
        requireNoSwallowedSecret(entry.key(), first, i, setting);
        entries.add(entry);
      }
    }
    return entries;
  }

  /// By an odd number of backslashes at its end.
  private boolean isContinued(int index) throws IOException {
    String line = lines.get(index).text();
    String bare = line.stripTrailing();
    int at = bare.length();
    while (at > 0 && bare.charAt(at - 1) == '\\') {
      at--;
    }
    boolean odd = (bare.length() - at) % 2 == 1;
    if (odd && bare.length() < line.length()) {
      throw refused(index, "there are spaces after the \\ that continues the line; remove them");
    }
    return odd;
  }

  private Entry entry(int first, int last) throws IOException {
    List<TextLines.Line> own = lines.subList(first, last + 1);
    String text = own.stream().map(TextLines.Line::text).collect(Collectors.joining("\n"));
    Map.Entry<String, String> pair = pair(first, text);
    String key = SettingText.stripped(pair.getKey());
    String next = last + 1 < lines.size() ? lines.get(last + 1).text() : "";
    boolean opensBlock =
        pair.getValue().isBlank() && text.strip().endsWith(":") && indent(next) > indent(text);
    String foreign = foreign(text.strip(), key, opensBlock);
    if (foreign == null) {
      requireWholePem(first, key, pair.getValue());
    }
    return new Entry(
        place(first),
        key,
        new SettingText(pair.getValue()),
        SEPARATED.matcher(text.strip()).lookingAt(),
        own.stream().anyMatch(TextLines.Line::guessed),
        foreign);
  }

  private Map.Entry<String, String> pair(int index, String text) throws IOException {
    var one = new Properties();
    try {
      one.load(new StringReader(SettingText.protect(text)));
    } catch (IllegalArgumentException _) {
      throw refused(index, "\\u needs four hexadecimal digits; a backslash itself is written \\\\");
    }
    if (one.isEmpty()) {
      throw refused(index, "a \\ continues a line that has no setting; remove it");
    }
    Map.Entry<Object, Object> pair = one.entrySet().iterator().next();
    return Map.entry((String) pair.getKey(), (String) pair.getValue());
  }

  /// A stray backslash makes the next setting part of a value that messages show. Within a JAAS
  /// line, such a key is an option of the login module.
  private void requireNoSwallowedSecret(String key, int first, int last, Pattern pattern)
      throws IOException {
    for (int i = first + 1; i <= last && !SecretKeys.isSecret(key); i++) {
      Matcher setting = pattern.matcher(lines.get(i).text());
      if (setting.lookingAt() && SecretKeys.isSecret(setting.group(1))) {
        throw refused(
            i - 1, "the \\ at its end makes the next setting part of this one; remove it");
      }
    }
  }

  /// The further lines of a private key would be taken for keys, and be named in warnings.
  private void requireWholePem(int index, String key, String value) throws IOException {
    if (key.startsWith("-----BEGIN")
        || value.lastIndexOf("-----BEGIN") > value.lastIndexOf("-----END")) {
      throw refused(index, "a value in PEM needs a \\ at the end of each line but its last");
    }
  }

  private static @Nullable String foreign(String line, String key, boolean opensBlock) {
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
          yield "this is a shell command";
        }
        if (opensBlock) {
          yield "this begins a block of YAML";
        }
        yield null;
      }
    };
  }

  private static int indent(String line) {
    return line.isBlank() ? 0 : line.length() - line.stripLeading().length();
  }

  private String place(int index) {
    return file + ", line " + (index + 1);
  }

  private IOException refused(int index, String cause) {
    return new IOException(place(index) + ": " + cause);
  }
}
