package barnabas.log.file;

import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// A set of open files that are synced together, which is much faster than syncing them one by one.
/// For use inside a disk task.
public final class SyncBatch implements AutoCloseable {
  private static final int FILES_MAX = 64;

  private final Folder folder;
  private final List<DiskFile> files = new ArrayList<>();

  public SyncBatch(Folder folder) {
    this.folder = folder;
  }

  /// Opens a file that is to be synced. It is closed with the others.
  public DiskFile open(String path) throws IOException {
    if (files.size() == FILES_MAX) {
      sync();
    }
    DiskFile file = folder.open(path);
    files.add(file);
    return file;
  }

  /// Makes all that was written to the files durable, and closes them.
  public void sync() throws IOException {
    folder.sync(List.copyOf(files));
    close();
  }

  /// Closes what is still open, synced or not.
  @Override
  public void close() {
    files.forEach(DiskFile::close);
    files.clear();
  }
}
