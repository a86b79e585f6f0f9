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

/// A log directory that is looked at. No broker can take it while it is open here, and none may
/// have it when it is opened.
record FolderReader(Folder folder, Closeable lock) implements AutoCloseable {

  /// @throws ToolFailure if it is no log directory, or a process has it
  static FolderReader open(Path root) throws IOException {
    if (!Files.isDirectory(root)) {
      throw new ToolFailure("there is no folder " + root);
    }
    if (!Files.exists(root.resolve(Identity.FILE))) {
      throw new ToolFailure(
          root + " is no log directory: it has no " + Identity.FILE + "; name one of log.dirs");
    }
    try {
      return new FolderReader(new ReadOnlyFolder(root), DirectoryLock.share(root));
    } catch (DirectoryLock.InUse e) {
      throw new ToolFailure(e.getMessage() + ": stop that broker first, or look at a copy");
    }
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
