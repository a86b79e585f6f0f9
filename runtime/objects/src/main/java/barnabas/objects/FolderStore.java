package barnabas.objects;

import static java.util.Objects.requireNonNull;

import barnabas.world.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// An [ObjectStore] in a folder, whose files only their owner may read.
record FolderStore(Path root) implements ObjectStore {
  /// The JDK copies each write into a direct buffer of its size.
  private static final int WRITE_BYTES = 1 << 20;

  @Override
  public void put(String name, ByteBuffer bytes) throws IOException {
    Path file = root.resolve(name).toAbsolutePath();
    Files.move(writeBeside(file, bytes), file, StandardCopyOption.ATOMIC_MOVE);
    sync(requireNonNull(file.getParent()));
  }

  @Override
  public void putIfAbsent(String name, ByteBuffer bytes) throws IOException {
    Path file = root.resolve(name).toAbsolutePath();
    Path unfinished = writeBeside(file, bytes);
    try {
      Files.createLink(file, unfinished);
    } catch (FileSystemException | UnsupportedOperationException _) {
      // Either the file exists, or its file system has no hard links.
      if (!Files.exists(file)) {
        Files.move(unfinished, file);
      }
    }
    Files.deleteIfExists(unfinished);
    sync(requireNonNull(file.getParent()));
  }

  /// @return a synced temporary file in the same folder
  private static Path writeBeside(Path file, ByteBuffer bytes) throws IOException {
    Path folder = requireNonNull(file.getParent());
    create(folder);
    Path unfinished = Files.createTempFile(folder, file.getFileName() + ".", ".tmp");
    try (FileChannel channel = FileChannel.open(unfinished, StandardOpenOption.WRITE)) {
      for (int at = bytes.position(); at < bytes.limit(); ) {
        at += channel.write(bytes.slice(at, Math.min(WRITE_BYTES, bytes.limit() - at)));
      }
      channel.force(false);
    } catch (IOException e) {
      Files.deleteIfExists(unfinished);
      throw new IOException(file + " can't be written: " + e.getMessage(), e);
    }
    return unfinished;
  }

  @Override
  public byte[] get(String name) throws IOException {
    return Files.readAllBytes(root.resolve(name));
  }

  @Override
  public byte[] get(String name, long position, int length) throws IOException {
    try (FileChannel channel = FileChannel.open(root.resolve(name))) {
      ByteBuffer bytes = ByteBuffer.allocate(length);
      int read = 0;
      while (bytes.hasRemaining() && read >= 0) {
        read = channel.read(bytes, position + bytes.position());
      }
      return bytes.hasRemaining() ? Arrays.copyOf(bytes.array(), bytes.position()) : bytes.array();
    }
  }

  @Override
  public SortedMap<String, Long> list(String folder) throws IOException {
    SortedMap<String, Long> sizes = new TreeMap<>();
    if (Files.exists(root) && !Files.isDirectory(root)) {
      throw new IOException(root + " is not a folder");
    } else if (Files.exists(root.resolve(folder))) {
      try (Stream<Path> files = Files.list(root.resolve(folder))) {
        // A file that is renamed meanwhile has the length 0.
        files.forEach(
            file -> sizes.put(String.valueOf(file.getFileName()), file.toFile().length()));
      }
    }
    return sizes;
  }

  @Override
  public void delete(String name) throws IOException {
    Path file = root.resolve(name).toAbsolutePath();
    if (Files.deleteIfExists(file)) {
      sync(requireNonNull(file.getParent()));
    }
  }

  @Override
  public void close() {}

  private static void create(Path folder) throws IOException {
    if (!Files.isDirectory(folder) && folder.getParent() instanceof Path parent) {
      create(parent);
      Files.createDirectories(folder);
      sync(parent);
    }
  }

  private static void sync(Path folder) throws IOException {
    try (FileChannel channel = FileChannel.open(folder)) {
      channel.force(true);
    }
  }
}
