package barnabas.rules;

import static java.util.stream.Collectors.groupingBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// The repository's hand-written files.
final class Sources {

  static final Path ROOT = Path.of("").toAbsolutePath().getParent().getParent();

  private static final String SOURCE_ROOT = "/src/main/java/";

  /// Not entered: other modules may be building in them.
  private static final Set<String> FOREIGN_FOLDERS = Set.of("target", "node_modules", ".git");

  static List<Path> java() {
    return below(ROOT).filter(file -> file.toString().endsWith(".java")).sorted().toList();
  }

  /// Groups the product's source files by the name of their package. Test files are left out.
  static Map<String, List<Path>> byPackage(List<Path> files) {
    return files.stream()
        .filter(file -> file.toString().contains(SOURCE_ROOT + "barnabas/"))
        .collect(groupingBy(Sources::packageOf));
  }

  private static String packageOf(Path file) {
    String folder = file.getParent().toString();
    return folder.substring(folder.indexOf(SOURCE_ROOT) + SOURCE_ROOT.length()).replace('/', '.');
  }

  private static Stream<Path> below(Path path) {
    if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      return Stream.of(path);
    }
    try (Stream<Path> entries = Files.list(path)) {
      return entries.toList().stream()
          .filter(entry -> !FOREIGN_FOLDERS.contains(entry.getFileName().toString()))
          .flatMap(Sources::below);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Sources() {}
}
