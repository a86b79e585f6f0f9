package barnabas.sql.service;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/// A temporary folder for fields that are initialized before JUnit injects its own.
record TemporaryFolder(Path path) implements AutoCloseable {
  TemporaryFolder() {
    this(create());
  }

  @Override
  public void close() {
    try (Stream<Path> tree = Files.walk(path)) {
      for (Path file : tree.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path create() {
    try {
      return Files.createTempDirectory("barnabas-tables");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
