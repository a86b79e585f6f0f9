package barnabas.host.disk;

import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/// What the broker's own process does better by calling the C library. The defaults need no more
/// than the testkit's Java 21.
public interface FileMeans {
  FileMeans PORTABLE = new FileMeans() {};

  /// See [Folder#contiguousBuffer].
  default ByteBuffer contiguousBuffer(int bytes) {
    return Folder.alignedBuffer(bytes);
  }

  /// See [Folder#delete].
  default void delete(Path path) throws IOException {
    Files.delete(path);
  }
}
