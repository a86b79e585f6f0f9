package barnabas.host.config;

import barnabas.auth.InitialUser;
import barnabas.process.text.PropertiesText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Reads `initial.users.file`, the users that a new cluster is created with.
final class InitialUsersFile {
  static final String KEY = "initial.users.file";

  private InitialUsersFile() {}

  /// A missing file is not an error: it may be deleted after the first start.
  static List<InitialUser> read(String name, List<String> warnings) throws StartRefused {
    try {
      Path file = Path.of(name);
      if (Files.notExists(file)) {
        warnings.add(KEY + ": there is no file " + file + ", so no users are created");
        return List.of();
      }
      return InitialUser.parse(PropertiesText.of(file).text());
    } catch (IllegalArgumentException | IOException e) {
      throw StartRefused.of(KEY, KEY + ": " + e.getMessage());
    }
  }
}
