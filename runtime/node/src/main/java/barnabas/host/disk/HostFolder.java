package barnabas.host.disk;

import barnabas.world.DeviceModel.Kind;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.SharedSync;
import com.sun.nio.file.ExtendedOpenOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The [Folder] operations of one log directory on the real file system. Used by the directory's
/// I/O threads.
public final class HostFolder implements Folder {

  private static final Logger LOG = LoggerFactory.getLogger(HostDisk.class);
  private static final Set<OpenOption> READ_WRITE_CREATE =
      Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
  private static final Set<OpenOption> DURABLE =
      Set.of(
          StandardOpenOption.READ,
          StandardOpenOption.WRITE,
          StandardOpenOption.CREATE,
          StandardOpenOption.DSYNC);
  private static final Set<OpenOption> DURABLE_DIRECT =
      Set.of(
          StandardOpenOption.READ,
          StandardOpenOption.WRITE,
          StandardOpenOption.CREATE,
          StandardOpenOption.DSYNC,
          ExtendedOpenOption.DIRECT);

  /// Fewer files are handled one after the other: threads would take longer to begin.
  private static final int STEPS_AT_ONCE_MIN = 8;

  /// A sync of the file system also waits for what other programs have written.
  private static final int FILE_SYSTEM_SYNC_MIN = 256;

  private final HostDisk disk;
  private final Path root;
  private final FileOptimizations means;

  private volatile boolean directIo;

  HostFolder(HostDisk disk, Path root, FileOptimizations means) {
    this.means = means;
    this.disk = disk;
    this.root = root;
  }

  @Override
  public DiskFile open(String path) throws IOException {
    return disk.file(path, FileChannel.open(resolve(path), READ_WRITE_CREATE), false);
  }

  @Override
  public @Nullable DiskFile openIfExists(String path) throws IOException {
    try {
      // Most segments have no extents, and an exception costs more than this test.
      return exists(path)
          ? disk.file(
              path,
              FileChannel.open(resolve(path), StandardOpenOption.READ, StandardOpenOption.WRITE),
              false)
          : null;
    } catch (NoSuchFileException deleted) {
      return null;
    }
  }

  @Override
  public DiskFile openDurable(String path) throws IOException {
    return disk.file(path, openPastCache(resolve(path)), true);
  }

  /// Some file systems (such as some network ones) lack O_DIRECT, and some need larger sectors. A
  /// test read detects both cases. Asking Java for the block size would not do: Java looks it up in
  /// the mount table, which is unavailable in a chroot.
  private FileChannel openPastCache(Path file) throws IOException {
    if (directIo) {
      // Writes that overlap must be direct.
      return FileChannel.open(file, DURABLE_DIRECT);
    }
    try {
      FileChannel direct = FileChannel.open(file, DURABLE_DIRECT);
      try {
        direct.read(Folder.alignedBuffer(SECTOR_BYTES), 0);
        directIo = true;
        return direct;
      } catch (IOException e) {
        direct.close();
        throw e;
      }
    } catch (IOException | UnsupportedOperationException e) {
      LOG.info("{} is written without O_DIRECT: {}", file, e.getMessage());
    }
    return FileChannel.open(file, DURABLE);
  }

  /// Whether O_DIRECT has been seen to work here.
  boolean hasDirectIo() {
    return directIo;
  }

  @Override
  public ByteBuffer contiguousBuffer(int bytes) {
    return means.contiguousBuffer(bytes);
  }

  @Override
  public boolean discard(ByteBuffer buffer) {
    return means.discard(buffer);
  }

  @Override
  public boolean exists(String path) throws IOException {
    return exists(resolve(path));
  }

  /// Unlike [Files#exists], throws if the answer is unknown, for example after an I/O error.
  public static boolean exists(Path path) throws IOException {
    return path.getFileSystem().provider().readAttributesIfExists(path, BasicFileAttributes.class)
        != null;
  }

  @Override
  public List<String> list(String path) throws IOException {
    return names(resolve(path));
  }

  public static List<String> names(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
    } catch (UncheckedIOException unreadable) {
      throw unreadable.getCause();
    }
  }

  @Override
  public void makeFolders(String path) throws IOException {
    Path folder = resolve(path);
    Files.createDirectories(folder);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Path source = resolve(from);
    Path target = resolve(to);
    means.unlink(target, () -> means.move(source, target));
  }

  @Override
  public void delete(String path) throws IOException {
    Path file = resolve(path);
    means.unlink(file, () -> Files.delete(file));
  }

  @Override
  public void sync(String path) throws IOException {
    syncFolder(resolve(path));
  }

  static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  /// Does nothing on Windows, which can't open a folder.
  public static void syncFolder(Path path) throws IOException {
    if (!isPosix(path)) {
      return;
    }
    try (FileChannel folder = FileChannel.open(path, StandardOpenOption.READ)) {
      folder.force(true);
    }
  }

  @Override
  public void sync(List<DiskFile> files) throws IOException {
    if (files.size() > 1) {
      writeBack(files);
    }
    forEach(files, DiskFile::sync);
  }

  @Override
  public SharedSync shareSyncs(int count) throws IOException {
    return count >= FILE_SYSTEM_SYNC_MIN && means.prepareFileSystemSync(root)
        ? new SharedFileSystemSync(this, root, means)
        : SharedSync.immediate(this);
  }

  @Override
  public <T, R> List<R> map(List<T> items, Step<T, R> step) throws IOException {
    return items.size() < STEPS_AT_ONCE_MIN
        ? Folder.super.map(items, step)
        : new ParallelSteps<>(items, step).run(disk.threads.steps);
  }

  /// Once all their data is written, the files' syncs share one commit of the file system's
  /// journal.
  private void writeBack(List<DiskFile> files) throws IOException {
    List<Path> some = new ArrayList<>();
    long bytes = 0;
    for (int i = 0; i < files.size(); i++) {
      var file = (HostFile) files.get(i);
      long dirtyBytes = file.writeBacklog();
      if (dirtyBytes > 0) {
        some.add(file.name());
        bytes += dirtyBytes;
      }
      long cost = Math.max(bytes, (long) some.size() * IoBudget.OPERATION_BYTES);
      if (!some.isEmpty() && (i == files.size() - 1 || cost >= disk.budget.pieceBytes())) {
        disk.budget.spend(
            Kind.WRITE,
            bytes,
            () -> {
              means.writeBack(List.copyOf(some));
              return some;
            });
        some.clear();
        bytes = 0;
      }
    }
  }

  @Override
  public Times times(String path) throws IOException {
    BasicFileAttributes file = Files.readAttributes(resolve(path), BasicFileAttributes.class);
    return new Times(file.creationTime().toMillis(), file.lastModifiedTime().toMillis());
  }

  @Override
  public void setChanged(String path, long changedMs) throws IOException {
    Files.setLastModifiedTime(resolve(path), FileTime.fromMillis(changedMs));
  }

  private Path resolve(String path) {
    Path resolved = root.resolve(path).normalize();
    if (!resolved.startsWith(root)) {
      throw new IllegalArgumentException(path + " is outside of " + root);
    }
    return resolved;
  }
}
