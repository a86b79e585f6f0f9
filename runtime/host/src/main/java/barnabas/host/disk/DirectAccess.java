package barnabas.host.disk;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reopens an open file with O_DIRECT. Java can do this only by name, so the result is checked in
/// case the name now refers to another file.
final class DirectAccess {
  private static final Logger LOG = LoggerFactory.getLogger(HostDisk.class);

  private DirectAccess() {}

  /// A channel for the caller to close, or null if the file can't be reached this way.
  static @Nullable FileChannel reopen(FileChannel file, Path name) {
    try {
      FileChannel direct =
          FileChannel.open(name, StandardOpenOption.WRITE, ExtendedOpenOption.DIRECT);
      if (isSameFile(file, direct)) {
        return direct;
      }
      direct.close();
    } catch (IOException | UnsupportedOperationException e) {
      LOG.debug("{} is written through the page cache: {}", name, e.toString());
    }
    return null;
  }

  /// Java has no `fstat`, but it refuses a second lock on the same bytes of one file. Each thread
  /// locks a byte of its own.
  private static boolean isSameFile(FileChannel one, FileChannel other) {
    long position = Thread.currentThread().threadId();
    try (FileLock _ = one.tryLock(position, 1, false);
        FileLock _ = other.tryLock(position, 1, false)) {
      return false;
    } catch (OverlappingFileLockException _) {
      return true;
    } catch (IOException e) {
      LOG.debug("files can't be compared: {}", e.toString());
      return false;
    }
  }
}
