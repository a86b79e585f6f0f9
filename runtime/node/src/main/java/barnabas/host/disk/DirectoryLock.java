package barnabas.host.disk;

import barnabas.log.file.LogFiles;
import barnabas.world.ResourceExhaustion;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicBoolean;

/// An exclusive lock on a log directory: an operating system lock on the file `.lock`, released
/// however the process ends. The file holds the process id.
public final class DirectoryLock {
  /// A file system may want more free space than a write takes.
  private static final int FREED_BYTES = 1 << 20;

  private static final String FILE = ".lock";

  /// Begins the name of a system property for each directory that this process has locked. Closing
  /// any descriptor of a file releases the process's lock on it, so a second attempt must be
  /// refused without opening the file. Unlike a static field, a property is shared by all class
  /// loaders.
  private static final String LOCKED = "barnabas.locked.";

  private DirectoryLock() {}

  /// Thrown if another process holds the directory.
  public static final class InUse extends IOException {
    private static final long serialVersionUID = 1L;

    private final String holder;

    private InUse(Path directory, String holder) {
      super("the data directory " + directory + " is in use by " + holder);
      this.holder = holder;
    }

    /// A description of that process.
    public String holder() {
      return holder;
    }
  }

  /// Locks a directory for writing until the result is closed.
  ///
  /// @throws InUse if another process holds an exclusive or shared lock
  static Closeable take(Path directory) throws IOException {
    Lock lock =
        locked(
            directory,
            false,
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE);
    try {
      try {
        writePid(lock.channel);
      } catch (IOException e) {
        // The last process may have left a reserve on a full disk.
        Path reserve = directory.resolve(LogFiles.RESERVE);
        if (!ResourceExhaustion.causedBy(e) || !Files.exists(reserve)) {
          throw e;
        }
        try (FileChannel file = FileChannel.open(reserve, StandardOpenOption.WRITE)) {
          file.truncate(Math.max(0, file.size() - FREED_BYTES));
        }
        writePid(lock.channel);
      }
      return lock;
    } catch (IOException e) {
      lock.close();
      throw e;
    }
  }

  private static void writePid(FileChannel channel) throws IOException {
    channel.truncate(0);
    byte[] pid = Long.toString(ProcessHandle.current().pid()).getBytes(StandardCharsets.US_ASCII);
    channel.write(ByteBuffer.wrap(pid), 0);
  }

  /// Keeps writers out of a directory until the lock is closed. Changes nothing in it.
  ///
  /// @throws InUse if a process has it
  public static Closeable share(Path directory) throws IOException {
    return Files.exists(directory.resolve(FILE))
        ? locked(directory, true, StandardOpenOption.READ)
        : () -> {};
  }

  private static Lock locked(Path directory, boolean shared, OpenOption... options)
      throws IOException {
    Path real = directory.toRealPath();
    if (System.setProperty(LOCKED + real, "true") != null) {
      throw new InUse(directory, "process " + ProcessHandle.current().pid());
    }
    Lock lock;
    try {
      lock =
          new Lock(real, FileChannel.open(directory.resolve(FILE), options), new AtomicBoolean());
    } catch (IOException e) {
      System.clearProperty(LOCKED + real);
      throw e;
    }
    try {
      if (!tryLock(lock.channel, shared)) {
        String pid = text(lock.channel);
        throw new InUse(directory, pid.isEmpty() ? "another process" : "process " + pid);
      }
      return lock;
    } catch (IOException e) {
      lock.close();
      throw e;
    }
  }

  private static boolean tryLock(FileChannel channel, boolean shared) throws IOException {
    try {
      return channel.tryLock(0, Long.MAX_VALUE, shared) != null;
    } catch (OverlappingFileLockException earlierRelease) {
      return false;
    }
  }

  private static String text(FileChannel channel) throws IOException {
    var bytes = ByteBuffer.allocate(20);
    channel.read(bytes, 0);
    String text = new String(bytes.array(), 0, bytes.position(), StandardCharsets.US_ASCII).strip();
    return text.chars().allMatch(Character::isDigit) ? text : "";
  }

  private record Lock(Path directory, FileChannel channel, AtomicBoolean closed)
      implements Closeable {
    @Override
    public void close() throws IOException {
      if (closed.compareAndSet(false, true)) {
        try {
          channel.close();
        } finally {
          System.clearProperty(LOCKED + directory);
        }
      }
    }
  }
}
