package barnabas.connect.worker;

import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.apache.kafka.common.config.provider.EnvVarConfigProvider;
import org.apache.kafka.common.config.provider.FileConfigProvider;

/// Kafka's three config providers, with two changes. They register each resolved value with
/// [Secrets], and they reject an unresolvable reference, whose literal text would otherwise be used
/// as the password.
public final class Providers {
  private Providers() {}

  /// Our class for one of Kafka's; any other text as it is.
  static String inPlaceOf(String className) {
    return List.of(InFile.class, InDirectory.class, InVariable.class).stream()
        .filter(ours -> ours.getSuperclass().getName().equals(className))
        .map(Class::getName)
        .findFirst()
        .orElse(className);
  }

  private static ConfigData checked(ConfigData found, Set<String> keys, String lack) {
    for (String key : keys) {
      String value = found.data().get(key);
      if (value == null) {
        throw new ConfigException(lack + key);
      }
      Secrets.remember(value);
    }
    return found;
  }

  /// In a reference with only one colon, Connect treats the path as the key.
  private static void requirePath(String path, String form) {
    if (path.isEmpty()) {
      throw new ConfigException("a config reference is incomplete; write it as " + form);
    }
  }

  /// The provider for `${file:PATH:KEY}`.
  public static final class InFile extends FileConfigProvider {
    @Override
    public ConfigData get(String path, Set<String> keys) {
      requirePath(path, "${file:PATH:KEY}");
      if (!Files.isReadable(Path.of(path))) {
        throw new ConfigException("the broker can't read " + Path.of(path).toAbsolutePath());
      }
      return checked(super.get(path, keys), keys, path + " has no key ");
    }

    /// Editors on Windows begin a file with a byte-order mark.
    @Override
    protected Reader reader(Path path) throws IOException {
      byte[] bytes = Files.readAllBytes(path);
      boolean wide = bytes.length > 0 && (bytes[0] & 0xfe) == 0xfe;
      String text = wide ? new String(bytes, StandardCharsets.UTF_16) : Files.readString(path);
      return new StringReader(text.replaceFirst("^\uFEFF", ""));
    }
  }

  /// The provider for `${directory:FOLDER:FILE}`. It strips the file's trailing line break.
  public static final class InDirectory extends DirectoryConfigProvider {
    @Override
    public ConfigData get(String path, Set<String> keys) {
      requirePath(path, "${directory:FOLDER:FILE}");
      Map<String, String> values = new HashMap<>(super.get(path, keys).data());
      values.replaceAll((_, text) -> text.replaceAll("^\uFEFF|[\r\n]+\\z", ""));
      return checked(new ConfigData(values), keys, "the broker's folder " + path + " has no file ");
    }
  }

  /// The provider for `${env:VARIABLE}`.
  public static final class InVariable extends EnvVarConfigProvider {
    @Override
    public ConfigData get(String path, Set<String> keys) {
      return checked(super.get(path, keys), keys, "the broker's environment has no variable ");
    }
  }
}
