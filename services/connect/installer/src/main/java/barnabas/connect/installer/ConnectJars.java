package barnabas.connect.installer;

import barnabas.connect.Coordinates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The libraries that the Connect runtime already provides. A second copy in a plugin's class
/// loader breaks services that are looked up through both loaders, such as Jackson's modules.
///
/// @param majorVersions by `group.artifact`
record ConnectJars(Map<String, String> majorVersions) {
  private static final Pattern NAME = Pattern.compile("(.+?)-(\\d+)\\..*jar");

  /// Connect never loads classes of these from a plugin.
  private static final List<String> ALWAYS_ITS_OWN = List.of("org.apache.kafka", "org.slf4j");

  /// @param folder has files named `group.artifact-version.jar`
  static ConnectJars in(Path folder) throws IOException {
    Map<String, String> versions = new HashMap<>();
    try (Stream<Path> files = Files.list(folder)) {
      files
          .map(file -> NAME.matcher(file.getFileName().toString()))
          .filter(Matcher::matches)
          .forEach(name -> versions.put(name.group(1), name.group(2)));
    }
    return new ConnectJars(versions);
  }

  /// As `group:artifact`: those that are left out in any version, with all that they depend on.
  List<String> exclusions() {
    return ALWAYS_ITS_OWN.stream()
        .flatMap(
            group ->
                majorVersions.keySet().stream()
                    .filter(name -> name.startsWith(group + "."))
                    .map(name -> group + ":" + name.substring(group.length() + 1)))
        .toList();
  }

  /// Another major version is another library, which the plugin keeps.
  boolean has(Coordinates jar) {
    String major = majorVersions.get(jar.group() + "." + jar.artifact());
    return major != null && jar.version().startsWith(major + ".");
  }
}
