package barnabas.host.disk;

import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The directory tree of a [MemoryDisk]. Guarded by its disk.
final class MemoryFolder implements Folder {

  /// Files by their whole path; null is a folder. The directory itself is not among them.
  private final TreeMap<String, @Nullable MemoryBytes> entries = new TreeMap<>();

  /// Bytes that files take up.
  long heldBytes() {
    long held = 0;
    for (MemoryBytes file : entries.values()) {
      held += file == null ? 0 : file.heldBytes();
    }
    return held;
  }

  @Override
  public DiskFile open(String path) throws IOException {
    MemoryBytes bytes = entries.get(path);
    if (bytes == null) {
      requireValidTarget(path);
      bytes = new MemoryBytes();
      entries.put(path, bytes);
    }
    return new MemoryFile(path, bytes);
  }

  @Override
  public DiskFile openDurable(String path) throws IOException {
    return open(path);
  }

  @Override
  public boolean exists(String path) {
    return path.isEmpty() || entries.containsKey(path);
  }

  @Override
  public List<String> list(String path) throws IOException {
    if (!isFolder(path)) {
      throw new NotDirectoryException(path);
    }
    int nameAt = path.isEmpty() ? 0 : path.length() + 1;
    return within(path).keySet().stream()
        .map(each -> each.substring(nameAt))
        .filter(name -> name.indexOf('/') < 0)
        .toList();
  }

  @Override
  public void makeFolders(String path) throws IOException {
    for (String folder = path; !folder.isEmpty(); folder = parent(folder)) {
      if (entries.get(folder) != null) {
        throw new FileAlreadyExistsException(folder);
      }
    }
    for (String folder = path; !folder.isEmpty(); folder = parent(folder)) {
      entries.putIfAbsent(folder, null);
    }
  }

  @Override
  public void rename(String from, String to) throws IOException {
    requireThere(from);
    requireValidTarget(to);
    for (Map.Entry<String, @Nullable MemoryBytes> entry :
        new ArrayList<>(within(from).entrySet())) {
      entries.put(to + entry.getKey().substring(from.length()), entry.getValue());
      entries.remove(entry.getKey());
    }
    entries.put(to, entries.remove(from));
  }

  @Override
  public void delete(String path) throws IOException {
    requireThere(path);
    if (!within(path).isEmpty()) {
      throw new DirectoryNotEmptyException(path);
    }
    entries.remove(path);
  }

  @Override
  public void sync(String path) throws IOException {
    if (!path.isEmpty()) {
      requireThere(path);
    }
  }

  @Override
  public Times times(String path) throws IOException {
    return file(path).times();
  }

  @Override
  public void setChanged(String path, long changedMs) throws IOException {
    file(path).setChanged(changedMs);
  }

  private MemoryBytes file(String path) throws IOException {
    MemoryBytes file = entries.get(path);
    if (file == null) {
      throw new NoSuchFileException(path);
    }
    return file;
  }

  private void requireThere(String path) throws IOException {
    if (!entries.containsKey(path)) {
      throw new NoSuchFileException(path);
    }
  }

  /// Checks that a file may get this name: its parent exists, and it does not name a folder.
  private void requireValidTarget(String path) throws IOException {
    if (!isFolder(parent(path))) {
      throw new NotDirectoryException(parent(path));
    }
    if (isFolder(path)) {
      throw new FileAlreadyExistsException(path);
    }
  }

  private boolean isFolder(String path) {
    return path.isEmpty() || (entries.containsKey(path) && entries.get(path) == null);
  }

  /// The entries below a folder, at any depth: `0` is the character after `/`.
  private SortedMap<String, @Nullable MemoryBytes> within(String folder) {
    return folder.isEmpty() ? entries : entries.subMap(folder + '/', folder + '0');
  }

  private static String parent(String path) {
    return path.substring(0, Math.max(0, path.lastIndexOf('/')));
  }
}
