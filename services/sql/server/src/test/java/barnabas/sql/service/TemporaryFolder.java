package barnabas.sql.service;

import barnabas.process.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A temporary folder for fields that are initialized before JUnit injects its own.
record TemporaryFolder(Path path) implements AutoCloseable {
  TemporaryFolder() {
    this(create());
  }

  @Override
  public void close() {
    try {
      FileTrees.delete(path);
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
