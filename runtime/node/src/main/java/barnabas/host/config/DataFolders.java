package barnabas.host.config;

import barnabas.host.disk.DataDirectory;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.process.text.SettingText;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Resolves the log directories from `log.dirs`, or else `log.dir`. A path that looks like a
/// mistake is rejected, because an empty cluster would start in it.
final class DataFolders {
  private static final String KEY = "log.dirs";
  private static final String OLDER_KEY = "log.dir";

  /// Syntax of a shell, Windows, a browser or another format: variables, drives, URLs, semicolons
  /// between paths, and the quotes or brackets of a list.
  private static final Pattern SUSPICIOUS =
      Pattern.compile(
          "~.*|\\$.*|.*\\$[{(].*|%\\w+%.*|[A-Za-z]:.*|\\w+://.*|.*;\\s*/.*"
              + "|[\\[{\"'\u201c].*|.*[;\"'\u201d]");

  private DataFolders() {}

  /// The folders, absolute, in the order of the setting.
  static List<Path> of(GivenSettings given, ConfigCatalogue catalogue, List<String> warnings)
      throws StartRefused {
    return of(given, absolute(KEY, ServerSettings.defaultOf(catalogue, OLDER_KEY)), warnings);
  }

  /// @param usual the default folder
  static List<Path> of(GivenSettings given, Path usual, List<String> warnings) throws StartRefused {

    Setting setting = setting(given);
    if (setting == null) {
      // Templates and compose files leave an empty value where a variable is not set.
      for (String key : List.of(KEY, OLDER_KEY)) {
        if (given.get(key) != null) {
          warnings.add(given.about(key, key + " is empty, so the data is kept in " + usual));
        }
      }
      return List.of(usual);
    }
    List<Path> folders = asked(setting);
    if (folders.stream().allMatch(DataDirectory::isOurs)) {
      return folders;
    }
    List<Path> earlier = earlier(setting);
    if (!earlier.isEmpty() && !earlier.equals(folders)) {
      warnings.add(
          setting.about(
              ("%s is %s, but its data is in %s, as Barnabas 0.1 read this setting; it stays there"
                      + " until you stop the broker and rename the folder")
                  .formatted(setting.key(), describe(folders), describe(earlier))));
      return earlier;
    }
    // The nodes of a cluster, as those of `start --nodes`, have their own folders on purpose.
    if (!QuorumKeys.nameSeveral(given.values())
        && DataDirectory.isOurs(usual)
        && folders.stream().noneMatch(DataDirectory::isOurs)) {
      warnings.add(
          setting.about(
              "%s is %s, which has no data yet; there is some in %s, where it is kept by default"
                  .formatted(setting.key(), describe(folders), usual)));
    }
    if (setting.written().contains("#") && !setting.value().contains("#")) {
      warnings.add(
          setting.about(
              ("the text from # on in %s is treated as a comment; put the value in quotes"
                      + " if it is not")
                  .formatted(setting.key())));
    }
    return folders;
  }

  /// The setting that applies, or null if neither names a directory.
  private static @Nullable Setting setting(GivenSettings given) {
    for (String key : List.of(KEY, OLDER_KEY)) {
      Setting setting = given.get(key);
      if (setting != null && !setting.value().isEmpty()) {
        return setting;
      }
    }
    return null;
  }

  private static List<Path> asked(Setting setting) throws StartRefused {
    List<Path> folders = new ArrayList<>();
    for (String element : elements(setting.value())) {
      Path folder = absolute(setting.key(), element);
      if (SUSPICIOUS.matcher(element).matches() && !DataDirectory.isOurs(folder)) {
        throw StartRefused.of(
            setting.key(),
            ("%s: '%s' is not expanded or converted; write the full path, such as"
                    + " /srv/barnabas")
                .formatted(setting.key(), element));
      }
      if (folders.contains(folder)) {
        throw StartRefused.of(setting.key(), setting.key() + " names " + folder + " twice");
      }
      folders.add(folder);
    }
    if (folders.isEmpty()) {
      throw StartRefused.of(setting.key(), setting.key() + " names no folder");
    }
    return List.copyOf(folders);
  }

  /// The folders in which Barnabas 0.1 kept data by the same setting; none if it did not. It took
  /// quotes and comments for parts of the value, and read every file as Latin-1.
  private static List<Path> earlier(Setting setting) {
    String asLatin1 =
        new String(setting.written().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    for (String text : List.of(setting.written(), asLatin1)) {
      try {
        List<Path> folders =
            elements(text).stream()
                .map(each -> Path.of(each).toAbsolutePath().normalize())
                .toList();
        if (folders.stream().allMatch(DataDirectory::isOurs)) {
          return folders;
        }
      } catch (InvalidPathException _) {
        // Then it is not there.
      }
    }
    return List.of();
  }

  private static String describe(List<Path> folders) {
    return folders.stream().map(Path::toString).collect(Collectors.joining(" and "));
  }

  private static Path absolute(String key, String element) throws StartRefused {
    try {
      return Path.of(element).toAbsolutePath().normalize();
    } catch (InvalidPathException e) {
      throw StartRefused.of(
          key,
          ("%s: cannot represent the directory name %s (%s); use a UTF-8 locale, such as"
                  + " LC_ALL=C.UTF-8")
              .formatted(key, element, e.getReason()));
    }
  }

  private static List<String> elements(String text) {
    List<String> elements = new ArrayList<>();
    for (String element : text.split(",", -1)) {
      if (!element.isBlank()) {
        elements.add(SettingText.stripped(element));
      }
    }
    return elements;
  }
}
