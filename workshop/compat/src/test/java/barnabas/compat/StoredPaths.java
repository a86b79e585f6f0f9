package barnabas.compat;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/// Links from the paths at which a warehouse and its data folder were stored to their unpacked
/// copies. Iceberg's files have absolute paths, and a cluster at another address and in another
/// folder is not the owner of its warehouse. The builds on one machine take turns with the links.
record StoredPaths(Path warehouse, Path data, FileChannel turn) implements AutoCloseable {

  /// Waits for this build's turn, and creates the links.
  ///
  /// @param unpacked has the folders `warehouse` and `data`
  static StoredPaths link(Path warehouse, Path unpacked) throws IOException {
    var turn = FileChannel.open(Path.of(warehouse + ".lock"), CREATE, WRITE);
    try {
      turn.lock();
      return new StoredPaths(
          replaceLink(warehouse, unpacked.resolve("warehouse")),
          replaceLink(Path.of(warehouse + "-data"), unpacked.resolve("data")),
          turn);
    } catch (IOException e) {
      turn.close();
      throw e;
    }
  }

  private static Path replaceLink(Path link, Path target) throws IOException {
    Files.deleteIfExists(link);
    return Files.createSymbolicLink(link, target);
  }

  @Override
  public void close() throws IOException {
    try (turn) {
      Files.delete(warehouse);
      Files.delete(data);
    }
  }
}
