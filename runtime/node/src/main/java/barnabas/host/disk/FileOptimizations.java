package barnabas.host.disk;

import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.UUID;

/// File operations that the standalone broker optimizes with native calls. The defaults work on
/// Java 21, which the testkit targets.
public interface FileOptimizations {
  FileOptimizations PORTABLE = new FileOptimizations() {};

  /// See [Folder#contiguousBuffer].
  default ByteBuffer contiguousBuffer(int bytes) {
    return Folder.alignedBuffer(bytes);
  }

  /// See [Folder#discard].
  default boolean discard(ByteBuffer buffer) {
    return false;
  }

  /// Runs an operation that takes the name `path` from its file, if there is one.
  default void unlink(Path path, Unlink operation) throws IOException {
    operation.run();
  }

  /// Windows renames an open file, but neither replaces one nor renames a folder that has one. The
  /// steps that do the same there are not atomic. So only the testkit takes them, and the
  /// standalone broker's rename is atomic or fails.
  default void move(Path source, Path target) throws IOException {
    try {
      Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
    } catch (AccessDeniedException refused) {
      if (Files.isDirectory(source)) {
        Files.createDirectory(target);
        for (String name : HostFolder.names(source)) {
          move(source.resolve(name), target.resolve(name));
        }
        Files.delete(source);
      } else if (Files.exists(target)) {
        Path replaced =
            target.resolveSibling(target.getFileName() + "." + UUID.randomUUID() + ".replaced");
        Files.move(target, replaced, StandardCopyOption.ATOMIC_MOVE);
        Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
        Files.delete(replaced);
      } else {
        throw refused;
      }
    }
  }

  /// Whether [#syncFileSystem] works for the file system that holds a folder. Must be called before
  /// the files are written, so that their failed writes are reported.
  default boolean prepareFileSystemSync(Path folder) {
    return false;
  }

  /// Syncs the prepared file system, apart from flushing the device's cache.
  default void syncFileSystem() throws IOException {
    throw new IllegalStateException("the sync of the file system is not prepared");
  }

  /// Starts to read exactly this range into the page cache, so that a read of it causes no
  /// read-ahead by the kernel. Only a hint.
  default void prefetch(Path file, long position, int size) {}

  /// Sends the dirty pages of files to the device together, and waits for them. Only a hint: a
  /// later sync makes them durable, and reports errors.
  default void writeBack(List<Path> files) {}

  /// The same for a range of one file.
  default void writeBack(Path file, long position, long size) {}

  /// Throws if any write-back has failed. The kernel does not report that again to a descriptor
  /// that is opened later, so each sync must ask.
  default void checkWriteBacks() throws IOException {}

  /// Extends a file with disk space that is allocated but not written. An implementation may do
  /// nothing, so the caller must check the file's size afterwards.
  default void allocate(Path file, long position, long size) {}

  /// A deletion, or a rename that replaces a file.
  interface Unlink {
    void run() throws IOException;
  }
}
