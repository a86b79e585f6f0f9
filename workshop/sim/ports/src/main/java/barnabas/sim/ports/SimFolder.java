package barnabas.sim.ports;

import barnabas.sim.ports.DiskFaults.Kind;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.SharedSync;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.NotDirectoryException;
import java.util.ArrayList;
import java.util.List;

/// A simulated disk's files for the lifetime of one process. Owned by its disk.
final class SimFolder implements Folder {
  private final SimDisk disk;
  private final SimMedium medium;

  SimFolder(SimDisk disk, SimMedium medium) {
    this.disk = disk;
    this.medium = medium;
  }

  @Override
  public DiskFile open(String path) throws IOException {
    return open(path, false);
  }

  @Override
  public DiskFile openDurable(String path) throws IOException {
    return open(path, true);
  }

  private DiskFile open(String path, boolean durable) throws IOException {
    disk.step(Kind.OPEN, path);
    disk.requireFile();
    requireFolder(SimDirectoryTree.parent(path));
    SimDirectoryTree.Entry entry = medium.names().find(path);
    if (entry instanceof SimDirectoryTree.Folder) {
      throw new IOException(path + " is a folder");
    }
    if (entry == null) {
      medium.names().put(path, new SimDirectoryTree.File(new SimInode(disk.wallMs())));
    }
    return new SimFile(disk, path, medium.file(path), durable);
  }

  @Override
  public boolean exists(String path) throws IOException {
    disk.step(Kind.LIST, path);
    return medium.names().find(path) != null;
  }

  @Override
  public List<String> list(String path) throws IOException {
    disk.step(Kind.LIST, path);
    disk.requireFile();
    requireFolder(path);
    return medium.names().list(path);
  }

  @Override
  public void makeFolders(String path) throws IOException {
    for (int end = path.indexOf('/'); end >= 0; end = path.indexOf('/', end + 1)) {
      makeFolder(path.substring(0, end));
    }
    makeFolder(path);
  }

  private void makeFolder(String path) throws IOException {
    disk.step(Kind.MAKE_FOLDERS, path);
    SimDirectoryTree.Entry entry = medium.names().find(path);
    if (entry instanceof SimDirectoryTree.File) {
      throw new IOException(path + " is a file");
    }
    if (entry == null) {
      medium.names().put(path, SimDirectoryTree.Folder.ENTRY);
    }
  }

  @Override
  public void rename(String from, String to) throws IOException {
    disk.step(Kind.RENAME, from);
    SimDirectoryTree.Entry entry = medium.names().find(from);
    if (entry == null) {
      throw new FileNotFoundException(from);
    }
    requireFolder(SimDirectoryTree.parent(to));
    SimDirectoryTree.Entry target = medium.names().find(to);
    if (target instanceof SimDirectoryTree.Folder) {
      throw new IOException(to + " is a folder");
    }
    medium.names().rename(from, to);
  }

  @Override
  public void delete(String path) throws IOException {
    disk.step(Kind.DELETE, path);
    SimDirectoryTree.Entry entry = medium.names().find(path);
    if (entry == null) {
      throw new FileNotFoundException(path);
    }
    if (entry instanceof SimDirectoryTree.Folder && !medium.names().list(path).isEmpty()) {
      throw new IOException(path + " is not empty");
    }
    medium.names().remove(path);
  }

  @Override
  public void sync(String path) throws IOException {
    DiskFaults.Fault fault = disk.step(Kind.FOLDER_SYNC, path);
    disk.requireFile();
    requireFolder(path);
    if (!(fault instanceof DiskFaults.Lies)) {
      medium.names().sync(path);
    }
  }

  /// Syncs nothing before the end, which is the least that the contract allows.
  @Override
  public SharedSync shareSyncs(int count) {
    List<String> unsynced = new ArrayList<>();
    return new SharedSync() {
      @Override
      public void add(DiskFile file) {
        unsynced.add(file.path());
      }

      @Override
      public void finish(List<String> folders) throws IOException {
        for (String path : unsynced) {
          DiskFile file = open(path);
          try {
            file.sync();
          } finally {
            file.close();
          }
        }
        unsynced.clear();
        forEach(folders, SimFolder.this::sync);
      }
    };
  }

  @Override
  public Times times(String path) throws IOException {
    disk.step(Kind.LIST, path);
    SimInode file = medium.file(path);
    return new Times(file.madeMs(), file.changedMs());
  }

  @Override
  public void setChanged(String path, long changedMs) throws IOException {
    disk.step(Kind.LIST, path);
    medium.file(path).setChanged(changedMs);
  }

  private void requireFolder(String path) throws IOException {
    if (!(medium.names().find(path) instanceof SimDirectoryTree.Folder)) {
      throw new NotDirectoryException(path);
    }
  }
}
