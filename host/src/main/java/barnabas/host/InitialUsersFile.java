package barnabas.host;

import barnabas.auth.InitialUser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/// Reads the users of a fresh cluster.
final class InitialUsersFile {
  static final String KEY = "initial.users.file";

  private InitialUsersFile() {}

  /// A file that is gone is no fault: it may be deleted after the first start.
  static List<InitialUser> read(String name, List<String> warnings) throws StartRefused {
    try {
      Path file = Path.of(name);
      if (Files.notExists(file)) {
        warnings.add(KEY + ": there is no file " + file + ", so no users are created");
        return List.of();
      }
      return InitialUser.parse(
          SettingsFile.lines(file).stream()
              .map(TextLines.Line::text)
              .collect(Collectors.joining("\n")));
    } catch (IllegalArgumentException | StartRefused e) {
      throw StartRefused.of(KEY, KEY + ": " + e.getMessage());
    }
  }
}
