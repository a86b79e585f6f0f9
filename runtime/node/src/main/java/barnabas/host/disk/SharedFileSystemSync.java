package barnabas.host.disk;

import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.SharedSync;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/// A [SharedSync] that syncs the log directory's whole file system. A file or folder that a link or
/// a mount has put on another file system gets a sync of its own.
final class SharedFileSystemSync implements SharedSync {
  private final Folder folder;
  private final Path root;
  private final FileOptimizations means;
  private final Object device;

  /// One of the added files; the root while there is none.
  private volatile Path anyFile;

  SharedFileSystemSync(Folder folder, Path root, FileOptimizations means) throws IOException {
    this.folder = folder;
    this.root = root;
    this.means = means;
    this.device = deviceOf(root);
    this.anyFile = root;
  }

  @Override
  public void add(DiskFile file) throws IOException {
    Path path = root.resolve(file.path());
    if (device.equals(deviceOf(path))) {
      anyFile = path;
    } else {
      file.sync();
    }
  }

  @Override
  public void finish(List<String> folders) throws IOException {
    means.syncFileSystem();
    // XFS flushes the device's cache only if it also has metadata to commit, which an overwrite
    // lacks. The sync of a regular file always flushes that cache, but the sync of a folder
    // doesn't.
    try (FileChannel any = FileChannel.open(anyFile, StandardOpenOption.READ)) {
      any.force(false);
    }
    anyFile = root;
    for (String path : folders) {
      if (!device.equals(deviceOf(root.resolve(path)))) {
        folder.sync(path);
      }
    }
  }

  private static Object deviceOf(Path path) throws IOException {
    return Files.getAttribute(path, "unix:dev");
  }
}
