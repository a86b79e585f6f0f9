package barnabas.prelink;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Finds uses of JDK APIs that an earlier Java release lacks, in classes that are not in a jar yet.
/// Used by the tests of the modules that are published as jars.
public final class ClassPathCheck {

  /// This tool is on the class path, but in no published jar.
  private static final String OWN_PACKAGE = "barnabas/prelink/";

  private final EarlierRelease release;
  private final Set<String> missing = new TreeSet<>();
  private int classes;

  private ClassPathCheck(int release) throws IOException {
    this.release = new EarlierRelease(release);
  }

  /// A line for each class on the class path of this process that uses APIs that the release lacks.
  public static Set<String> missing(int release) throws IOException {
    var check = new ClassPathCheck(release);
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      Path path = Path.of(entry);
      if (Files.isDirectory(path)) {
        check.read(path);
      } else if (entry.endsWith(".jar")) {
        try (FileSystem jar = FileSystems.newFileSystem(path)) {
          check.read(jar.getPath("/"));
        }
      }
    }
    if (check.classes == 0) {
      throw new IllegalStateException("none of our classes is on the class path");
    }
    return check.missing;
  }

  private void read(Path root) throws IOException {
    Path ours = root.resolve("barnabas");
    if (root.endsWith("test-classes") || !Files.isDirectory(ours)) {
      return;
    }
    try (Stream<Path> files = Files.walk(ours)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
        String name = root.relativize(file).toString().replace(File.separatorChar, '/');
        if (!name.startsWith(OWN_PACKAGE)) {
          classes++;
          Set<String> lacking = release.missing(Files.readAllBytes(file));
          if (!lacking.isEmpty()) {
            missing.add(name + " uses " + lacking);
          }
        }
      }
    }
  }
}
