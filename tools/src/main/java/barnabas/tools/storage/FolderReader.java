package barnabas.tools.storage;

import barnabas.host.disk.DirectoryLock;
import barnabas.host.disk.ReadOnlyFolder;
import barnabas.quorum.Identity;
import barnabas.tools.output.ToolFailure;
import barnabas.world.Folder;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A log directory opened for reading under a shared lock. It cannot be opened while a broker uses
/// it, and no broker can use it while it is open.
record FolderReader(Folder folder, Closeable lock) implements AutoCloseable {

  /// @throws ToolFailure if it is not a log directory, or is in use
  static FolderReader open(Path root) throws IOException {
    if (!Files.isDirectory(root)) {
      throw new ToolFailure("there is no folder " + root);
    }
    if (!Files.exists(root.resolve(Identity.FILE))) {
      throw new ToolFailure(
          root + " is not a log directory: it has no " + Identity.FILE + "; name one of log.dirs");
    }
    try {
      return new FolderReader(new ReadOnlyFolder(root), DirectoryLock.share(root));
    } catch (DirectoryLock.InUse e) {
      throw new ToolFailure(e.getMessage() + ": stop that broker first, or inspect a copy");
    }
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
