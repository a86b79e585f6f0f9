package barnabas.world;

import java.io.IOException;
import java.nio.ByteBuffer;

/// The bytes of a file. Reading may block, so it is allowed only inside a [Disk.Task].
public interface ReadableFile {
  /// The path relative to the log directory, as it was when the file was opened.
  String path();

  /// Reads into `target` until it is full or the file ends; the number of bytes read, 0 at the end.
  int read(long position, ByteBuffer target) throws IOException;
}
