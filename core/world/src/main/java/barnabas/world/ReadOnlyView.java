package barnabas.world;

import java.io.IOException;
import java.nio.ByteBuffer;

/// A [Folder] for inspecting a log directory. Every modifying operation fails.
public interface ReadOnlyView extends Folder {
  @Override
  default void makeFolders(String path) throws IOException {
    throw refused(path);
  }

  @Override
  default void rename(String from, String to) throws IOException {
    throw refused(from);
  }

  @Override
  default void delete(String path) throws IOException {
    throw refused(path);
  }

  @Override
  default void sync(String path) throws IOException {
    throw refused(path);
  }

  @Override
  default void setChanged(String path, long changedMs) throws IOException {
    throw refused(path);
  }

  static IOException refused(String path) {
    return new IOException(path + " is opened read-only");
  }

  /// A file of such a folder.
  interface File extends DiskFile {
    @Override
    default void write(long position, ByteBuffer source) throws IOException {
      throw refused(path());
    }

    @Override
    default void resize(long size) throws IOException {
      throw refused(path());
    }

    @Override
    default void sync() throws IOException {
      throw refused(path());
    }

    /// Only an open log takes slices, and no log is opened in a read-only folder.
    @Override
    default FileSlice slice(long position, int size) {
      throw new UnsupportedOperationException(path() + " is opened read-only");
    }
  }
}
