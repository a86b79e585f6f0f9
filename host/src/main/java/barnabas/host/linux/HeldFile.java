package barnabas.host.linux;

import static barnabas.host.linux.CLibrary.call;
import static barnabas.host.linux.CLibrary.link;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/// A file held open by a native Linux descriptor, so that its disk space stays allocated after the
/// file is unlinked. Used by one thread at a time.
final class HeldFile implements Closeable {
  /// With pages of 4 KiB, no folio of the page cache is larger. A cut inside a folio zeroes the
  /// rest of it, although `sendfile` may have handed that to a socket.
  static final long CUT_BYTES = 2 << 20;

  /// Over a network, FUSE or an overlay, a lease does not know of all readers. And NFS gives a
  /// deleted file that is open a hidden name, which keeps its folder from being deleted.
  private static final Set<String> LOCAL_FILE_SYSTEMS = Set.of("ext4", "xfs", "btrfs");

  private static final int PAGE_BYTES = 4096;
  private static final int O_RDWR = 2;
  private static final int O_CLOEXEC = 0x80000;
  private static final int F_SETSIG = 10;
  private static final int F_SETLEASE = 1024;
  private static final int F_WRLCK = 1;
  private static final int F_UNLCK = 2;
  private static final int SIGURG = 23;

  private final MethodHandle truncate;
  private final int descriptor;

  /// @param path of a file that [#canBeCut]
  HeldFile(Path path) throws IOException {
    truncate = link("ftruncate", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG));
    descriptor = checked("open", CLibrary.open(path, O_RDWR | O_CLOEXEC));
  }

  /// Whether the checks and the size of cuts here protect all who read this file.
  static boolean canBeCut(Path path) throws IOException {
    return "Linux".equals(System.getProperty("os.name"))
        && LOCAL_FILE_SYSTEMS.contains(Files.getFileStore(path).type())
        && call(link("getpagesize", FunctionDescriptor.of(JAVA_INT))) == PAGE_BYTES;
  }

  /// Leads to the file, with or without a name.
  Path path() {
    return Path.of("/proc/self/fd/" + descriptor);
  }

  /// Whether a hard link still leads to it, such as a backup's.
  boolean hasName() throws IOException {
    return (int) Files.getAttribute(path(), "unix:nlink") > 0;
  }

  /// Whether no other descriptor in any process has it open. Only then does Linux grant a lease.
  boolean isHeldAlone() throws IOException {
    var fcntl = CLibrary.fcntl();
    // The usual signal for a broken lease would end the process. This one is ignored.
    checked("F_SETSIG", call(fcntl, descriptor, F_SETSIG, SIGURG));
    return call(fcntl, descriptor, F_SETLEASE, F_WRLCK) == 0
        && call(fcntl, descriptor, F_SETLEASE, F_UNLCK) == 0;
  }

  /// Truncates to this multiple of [#CUT_BYTES].
  void cutTo(long cuts) throws IOException {
    int result;
    try {
      // Runs hundreds of times a second, for which `call` is too slow.
      result = (int) truncate.invokeExact(descriptor, cuts * CUT_BYTES);
    } catch (Throwable e) {
      throw new IOException("ftruncate can't be called: " + e, e);
    }
    checked("ftruncate", result);
  }

  @Override
  public void close() throws IOException {
    checked("close", call(link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT)), descriptor));
  }

  private static int checked(String function, int result) throws IOException {
    if (result < 0) {
      throw new IOException(function + " failed");
    }
    return result;
  }
}
