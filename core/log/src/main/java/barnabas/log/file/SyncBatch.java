package barnabas.log.file;

import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// A set of files that are synced together, which is much faster than syncing them one by one. A
/// set may keep only a few files open, because recovery has one set on each of its threads. For use
/// inside a disk task.
public final class SyncBatch implements AutoCloseable {
  private static final int FILES_MAX = 16;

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

  /// Closes a file that turned out to need no sync.
  public void skip(DiskFile file) {
    files.remove(file);
    file.close();
  }

  /// Makes all that was written to the files durable, and closes them.
  public void sync() throws IOException {
    folder.sync(List.copyOf(files));
    close();
  }

  /// The paths of the files that still need a sync, for a caller that syncs them together with
  /// other files.
  public List<String> unsynced() {
    return files.stream().map(DiskFile::path).toList();
  }

  /// Closes what is still open, synced or not.
  @Override
  public void close() {
    files.forEach(DiskFile::close);
    files.clear();
  }
}
