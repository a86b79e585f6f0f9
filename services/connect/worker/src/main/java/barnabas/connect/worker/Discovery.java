package barnabas.connect.worker;

import barnabas.connect.Coordinates;
import barnabas.connect.Plugin;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// Decides whether plugin discovery needs a class scan. Plugins that predate KIP-898 are found only
/// by scanning all classes, which takes seconds.
final class Discovery {
  private static final String SERVICES = "META-INF/services/org.apache.kafka.connect.";

  private Discovery() {}

  /// @param folders by the text of their plugins
  static boolean needsAScan(Map<String, String> folders) throws IOException {
    for (Map.Entry<String, String> one : folders.entrySet()) {
      if (needsAScan(Plugin.parse(one.getKey()), Path.of(one.getValue()))) {
        return true;
      }
    }
    return false;
  }

  /// Each jar that the user named is checked separately: an old connector may depend on a library
  /// that has service files, and an old transformation may be added to a new connector.
  private static boolean needsAScan(Plugin plugin, Path folder) throws IOException {
    List<String> named =
        Stream.concat(Stream.of(plugin.main()), plugin.with().stream())
            .map(Coordinates::fileName)
            .toList();
    List<Path> jars;
    try (Stream<Path> files = Files.walk(folder)) {
      jars = files.filter(Files::isRegularFile).toList();
    }
    boolean anyDeclares = false;
    for (Path jar : jars) {
      try (var zip = new ZipFile(jar.toFile())) {
        if (zip.stream().anyMatch(entry -> entry.getName().startsWith(SERVICES))) {
          anyDeclares = true;
        } else if (named.stream().anyMatch(jar::endsWith) && usesConnect(zip)) {
          return true;
        }
      }
    }
    return !anyDeclares;
  }

  private static boolean usesConnect(ZipFile jar) throws IOException {
    for (ZipEntry entry : Collections.list(jar.entries())) {
      if (entry.getName().endsWith(".class")) {
        try (InputStream in = jar.getInputStream(entry)) {
          var code = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
          if (code.contains("org/apache/kafka/connect/")) {
            return true;
          }
        }
      }
    }
    return false;
  }
}
