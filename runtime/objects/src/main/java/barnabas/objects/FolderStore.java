package barnabas.objects;

import static java.util.Objects.requireNonNull;

import barnabas.world.MissingObject;
import barnabas.world.ObjectStore;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// An [ObjectStore] in a folder, whose files only their owner may read. Several processes may share
/// it. Operations have the time limits of the file system.
///
/// @param root an absolute path
record FolderStore(Path root) implements ObjectStore {
  /// The JDK copies each transfer of heap memory through a direct buffer of its size.
  private static final int PIECE_BYTES = 128 << 10;

  /// More dirty pages would delay the synced writes of a log on the same device.
  private static final int UNSYNCED_BYTES_MAX = 4 << 20;

  private static final int CREATE_ATTEMPTS = 100;

  @Override
  public void put(String name, ByteBuffer bytes) throws IOException {
    put(name, new BufferContent(bytes));
  }

  @Override
  public void put(String name, Content content) throws IOException {
    Path file = resolve(name);
    Files.move(writeBeside(file, content), file, StandardCopyOption.ATOMIC_MOVE);
    syncFoldersOf(file);
  }

  @Override
  public void putIfAbsent(String name, ByteBuffer bytes) throws IOException {
    Path file = resolve(name);
    Path unfinished = writeBeside(file, new BufferContent(bytes));
    try {
      Files.createLink(file, unfinished);
    } catch (FileSystemException | UnsupportedOperationException _) {
      // Either the file exists, or its file system has no hard links.
      new WriterElection(this, name).putIfAbsent(bytes);
    } finally {
      Files.deleteIfExists(unfinished);
    }
    syncFoldersOf(file);
  }

  @Override
  public byte[] get(String name) throws IOException {
    try {
      return Files.readAllBytes(resolve(name));
    } catch (NoSuchFileException _) {
      throw new MissingObject(resolve(name).toString());
    }
  }

  @Override
  public void get(String name, long position, ByteBuffer target) throws IOException {
    int pieceBytes = target.isDirect() ? Integer.MAX_VALUE : PIECE_BYTES;
    try (FileChannel channel = FileChannel.open(resolve(name))) {
      for (long at = position; target.hasRemaining(); ) {
        int count =
            channel.read(
                target.slice(target.position(), Math.min(pieceBytes, target.remaining())), at);
        if (count < 0) {
          return;
        }
        target.position(target.position() + count);
        at += count;
      }
    } catch (NoSuchFileException _) {
      throw new MissingObject(resolve(name).toString());
    }
  }

  @Override
  public SortedMap<String, Long> list(String folder) throws IOException {
    SortedMap<String, Long> sizes = new TreeMap<>();
    if (Files.exists(root) && !Files.isDirectory(root)) {
      throw new StoreRefusal(root + " is not a folder", null);
    }
    if (!contains(folder)) {
      return sizes;
    }
    try (Stream<Path> files = Files.list(root.resolve(folder))) {
      // A file that is renamed meanwhile has the length 0.
      files.forEach(file -> sizes.put(String.valueOf(file.getFileName()), file.toFile().length()));
      return sizes;
    } catch (NoSuchFileException | NotDirectoryException _) {
      return sizes;
    } catch (UncheckedIOException e) {
      throw requireNonNull(e.getCause());
    }
  }

  @Override
  public void delete(String name) throws IOException {
    Path file = resolve(name);
    if (Files.deleteIfExists(file)) {
      syncDeletions(folderOf(file));
    }
  }

  /// Also deletes the folders that become empty.
  @Override
  public void delete(List<String> names) throws IOException {
    Set<Path> folders = new HashSet<>();
    for (String name : names) {
      Files.deleteIfExists(resolve(name));
      folders.add(folderOf(resolve(name)));
    }
    for (Path folder : folders) {
      syncDeletions(deleteEmpty(folder));
    }
  }

  @Override
  public void close() {}

  /// A name may come from a damaged or crafted object, such as a manifest.
  private Path resolve(String name) throws IOException {
    if (!contains(name)) {
      throw new IOException(name + " is not a name within " + root);
    }
    return root.resolve(name);
  }

  private boolean contains(String name) {
    try {
      return root.resolve(name).normalize().startsWith(root.normalize());
    } catch (InvalidPathException _) {
      return false;
    }
  }

  /// @return a synced temporary file in the same folder
  private Path writeBeside(Path file, Content content) throws IOException {
    Path unfinished = createBeside(file);
    try (FileChannel channel = FileChannel.open(unfinished, StandardOpenOption.WRITE);
        InputStream source = content.open()) {
      byte[] piece = new byte[(int) Math.min(PIECE_BYTES, content.size())];
      for (long at = 0; at < content.size(); ) {
        var bytes = ByteBuffer.wrap(piece, 0, source.readNBytes(piece, 0, piece.length));
        if (!bytes.hasRemaining()) {
          throw new EOFException("the content ends early");
        }
        while (bytes.hasRemaining()) {
          at += channel.write(bytes);
        }
        if (at % UNSYNCED_BYTES_MAX == 0) {
          channel.force(false);
        }
      }
      channel.force(false);
    } catch (IOException e) {
      Files.deleteIfExists(unfinished);
      deleteEmpty(folderOf(file));
      throw new IOException(file + " can't be written: " + e.getMessage(), e);
    }
    return unfinished;
  }

  /// Until a folder has the file, a deletion may remove the folder again.
  private Path createBeside(Path file) throws IOException {
    createDurably(root);
    for (int attempt = 1; ; attempt++) {
      try {
        return Files.createTempFile(
            Files.createDirectories(folderOf(file)), file.getFileName() + ".", ".tmp");
      } catch (NoSuchFileException | FileAlreadyExistsException e) {
        if (attempt == CREATE_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /// The file system refuses to delete a folder with entries, but not a link to one.
  ///
  /// @return the innermost folder that is left
  private Path deleteEmpty(Path folder) {
    return folder.equals(root)
            || Files.isSymbolicLink(folder)
            || !Files.isDirectory(folder)
            || !folder.toFile().delete()
        ? folder
        : deleteEmpty(folderOf(folder));
  }

  private void syncDeletions(Path folder) throws IOException {
    try {
      sync(folder);
    } catch (NoSuchFileException _) {
      syncDeletions(folderOf(folder));
    }
  }

  /// All of them, since another writer may have created one and not synced it yet.
  private void syncFoldersOf(Path file) throws IOException {
    for (Path entry = file; !entry.equals(root); entry = folderOf(entry)) {
      sync(folderOf(entry));
    }
  }

  private static void createDurably(Path folder) throws IOException {
    if (!Files.isDirectory(folder) && folder.getParent() instanceof Path parent) {
      createDurably(parent);
      Files.createDirectories(folder);
      sync(parent);
    }
  }

  /// Windows can't open a folder.
  private static void sync(Path folder) throws IOException {
    if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      try (FileChannel channel = FileChannel.open(folder)) {
        channel.force(true);
      }
    }
  }

  private static Path folderOf(Path entry) {
    return requireNonNull(entry.getParent());
  }
}
