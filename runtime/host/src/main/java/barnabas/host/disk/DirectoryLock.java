package barnabas.host.disk;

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

/// The lock that keeps a log directory for one process: a lock of the system's on the file `.lock`,
/// which goes with the process however it ends. The file holds the number of the process.
public final class DirectoryLock {

  private static final String FILE = ".lock";

  private DirectoryLock() {}

  /// Says that another process has the directory.
  public static final class InUse extends IOException {
    private static final long serialVersionUID = 1L;

    private final String holder;

    private InUse(Path directory, String holder) {
      super("the data directory " + directory + " is in use by " + holder);
      this.holder = holder;
    }

    /// The process, in words.
    String holder() {
      return holder;
    }
  }

  /// Takes a directory, to write to it until the lock is closed.
  ///
  /// @throws InUse if another process has it, or looks at it
  static Closeable take(Path directory) throws IOException {
    FileChannel channel =
        locked(
            directory,
            false,
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE);
    try {
      channel.truncate(0);
      byte[] pid = Long.toString(ProcessHandle.current().pid()).getBytes(StandardCharsets.US_ASCII);
      channel.write(ByteBuffer.wrap(pid), 0);
      return channel;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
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
