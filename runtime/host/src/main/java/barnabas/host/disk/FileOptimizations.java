package barnabas.host.disk;

import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/// File operations that the standalone broker optimizes with native calls. The defaults work on
/// Java 21, which the testkit targets.
public interface FileOptimizations {
  FileOptimizations PORTABLE = new FileOptimizations() {};

  /// See [Folder#contiguousBuffer].
  default ByteBuffer contiguousBuffer(int bytes) {
    return Folder.alignedBuffer(bytes);
  }

  /// See [Folder#discard].
  default void discard(ByteBuffer buffer) {}

  /// See [Folder#delete].
  default void delete(Path path) throws IOException {
    Files.delete(path);
  }
}
