package barnabas.host.config;

import barnabas.metadata.config.ConfigCatalogue;
import barnabas.process.text.PropertiesText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads a server's properties file ([PropertiesText]) and checks its entries against the broker's
/// keys. A line in another format, such as JSON or YAML, is rejected.
public final class SettingsFile {
  private static final String REMEDY = PropertiesText.REMEDY + ", such as log.dirs=/srv/barnabas";
  private static final Pattern KEY = Pattern.compile("[\\w.$-]*\\w[\\w.$-]*");

  private SettingsFile() {}

  /// Reads the settings in a file, in order.
  ///
  /// @param warnings receives a line for each ambiguous input
  public static List<Setting> read(Path path, ConfigCatalogue catalogue, List<String> warnings)
      throws StartRefused {
    List<Setting> settings = new ArrayList<>();
    for (PropertiesText.Entry entry : entries(path)) {
      Setting setting = setting(entry, catalogue);
      if (setting == null) {
        warnings.add(entry.place() + ": " + PropertiesText.IGNORED);
        continue;
      }
      settings.add(setting);
      if (entry.guessed()) {
        warnings.add(setting.about(setting.key() + " is not UTF-8; it is read as Windows-1252"));
      }
    }
    if (settings.isEmpty()) {
      warnings.add(path + " has no settings");
    }
    return settings;
  }

  private static List<PropertiesText.Entry> entries(Path path) throws StartRefused {
    try {
      return PropertiesText.of(path).entries();
    } catch (IOException e) {
      throw new StartRefused(String.valueOf(e.getMessage()));
    }
  }

  /// Null for an entry that does not look like a setting.
  private static @Nullable Setting setting(PropertiesText.Entry entry, ConfigCatalogue catalogue)
      throws StartRefused {
    String key = Setting.key(entry.key(), catalogue);
    String value = entry.separated() ? entry.value().whole() : "";
    boolean isKey = KeyHeuristics.isKeyInFile(key, value, catalogue);
    String fault = entry.foreign();
    if (fault == null && !KEY.matcher(entry.key()).matches()) {
      fault =
          isKey
              ? "'" + entry.key() + "' is not a valid key"
              : "this line does not begin with a key";
    }
    if (fault != null) {
      throw new StartRefused(entry.place() + ": " + fault + REMEDY);
    }
    return isKey ? Setting.of(key, entry.value(), entry.place(), catalogue) : null;
  }
}
