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

/// An exclusive lock on a log directory: an operating system lock on the file `.lock`, released
/// however the process ends. The file holds the process id.
public final class DirectoryLock {

  private static final String FILE = ".lock";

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
    FileChannel channel =
        locked(
            directory,
            false,
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE);
    try {
      try {
        writePid(channel);
      } catch (IOException e) {
        // The last process may have left a reserve on a full disk.
        if (!ResourceExhaustion.causedBy(e)
            || !Files.deleteIfExists(directory.resolve(LogFiles.RESERVE))) {
          throw e;
        }
        writePid(channel);
      }
      return channel;
    } catch (IOException e) {
      channel.close();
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

  private static FileChannel locked(Path directory, boolean shared, OpenOption... options)
      throws IOException {
    FileChannel channel = FileChannel.open(directory.resolve(FILE), options);
    try {
      if (!tryLock(channel, shared)) {
        String pid = text(channel);
        throw new InUse(directory, pid.isEmpty() ? "another process" : "process " + pid);
      }
      return channel;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  private static boolean tryLock(FileChannel channel, boolean shared) throws IOException {
    try {
      return channel.tryLock(0, Long.MAX_VALUE, shared) != null;
    } catch (OverlappingFileLockException ownProcess) {
      return false;
    }
  }

  private static String text(FileChannel channel) throws IOException {
    var bytes = ByteBuffer.allocate(20);
    channel.read(bytes, 0);
    String text = new String(bytes.array(), 0, bytes.position(), StandardCharsets.US_ASCII).strip();
    return text.chars().allMatch(Character::isDigit) ? text : "";
  }
}
