package barnabas.tools.schemas;

import barnabas.admin.text.SchemaText;
import barnabas.admin.text.ToolFailure;
import barnabas.tools.output.JsonValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds a schema file by its content, since the name of an Avro type or a `$id` is no path. It
/// searches the import paths with their subfolders, and then the referring file's folder. Owned by
/// its [SchemaFiles].
final class SchemaFolders {
  private final List<Path> importPaths;
  private final Map<Path, List<Document>> folders = new HashMap<>();
  private final List<String> unreadable = new ArrayList<>();

  record Document(Path path, JsonValue json) {}

  SchemaFolders(List<Path> importPaths) {
    this.importPaths = importPaths;
  }

  /// @param what the name that is searched for, for messages
  /// @throws ToolFailure if different schemas in one folder match
  @Nullable Document find(Path beside, String what, Predicate<JsonValue> wanted) {
    for (Path folder : Stream.concat(importPaths.stream(), Stream.of(beside)).toList()) {
      List<Document> found =
          folders.computeIfAbsent(folder, this::documents).stream()
              .filter(each -> wanted.test(each.json()))
              .toList();
      for (Document other : found) {
        if (!other.json().equals(found.getFirst().json())) {
          throw new ToolFailure(
              "both %s and %s define %s; give --import-path a folder that has only one of them"
                  .formatted(found.getFirst().path(), other.path(), what));
        }
      }
      if (!found.isEmpty()) {
        return found.getFirst();
      }
    }
    return null;
  }

  /// To append to the message about a search that found nothing.
  String skipped() {
    return unreadable.isEmpty() ? "" : "; a file was skipped: " + unreadable.getFirst();
  }

  private List<Document> documents(Path folder) {
    List<Document> documents = new ArrayList<>();
    int depth = importPaths.contains(folder) ? Integer.MAX_VALUE : 1;
    // With the dot, a folder that is a symbolic link is entered too.
    try (Stream<Path> files = Files.walk(folder.resolve("."), depth)) {
      for (Path file : files.filter(SchemaFolders::isJson).map(Path::normalize).sorted().toList()) {
        try {
          documents.add(new Document(file, SchemaFiles.json(file, SchemaText.read(file))));
        } catch (ToolFailure | UncheckedIOException e) {
          unreadable.add(String.valueOf(e.getMessage()));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return documents;
  }

  private static boolean isJson(Path file) {
    String name = file.toString().toLowerCase(Locale.ROOT);
    return (name.endsWith(".avsc") || name.endsWith(".json")) && Files.isRegularFile(file);
  }
}
