package barnabas.tools.connection;

import barnabas.admin.text.ToolFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Named files of client properties, one for each cluster, in the user's configuration folder.
public record Profiles(Path folder) {
  private static final String SUFFIX = ".properties";
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  /// In `$XDG_CONFIG_HOME/barnabas/profiles`, or below `~/.config`.
  public static Profiles ofUser() {
    String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home", ""));
    String base = System.getenv().getOrDefault("XDG_CONFIG_HOME", "");
    Path usual =
        (base.isEmpty() ? Path.of(home, ".config") : Path.of(base)).resolve("barnabas/profiles");
    return new Profiles(Path.of(System.getProperty("barnabas.profiles", usual.toString())));
  }

  public List<String> names() {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .map(file -> String.valueOf(file.getFileName()))
          .filter(name -> name.endsWith(SUFFIX))
          .map(name -> name.substring(0, name.length() - SUFFIX.length()))
          .filter(NAME.asMatchPredicate())
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The file of a profile, which need not exist.
  public Path file(String name) {
    if (!NAME.matcher(name).matches()) {
      throw ToolFailure.usage("a profile's name has up to 64 letters, digits, '.', '_' and '-'");
    }
    return folder.resolve(name + SUFFIX);
  }

  /// @throws ToolFailure if there is no such profile
  public Path existing(String name) {
    if (!Files.exists(file(name))) {
      throw ToolFailure.usage(
          "there is no profile %s; %s"
              .formatted(
                  name,
                  names().isEmpty()
                      ? "'./barnabas profiles add' makes one"
                      : "there are: " + String.join(", ", names())));
    }
    return file(name);
  }
}
