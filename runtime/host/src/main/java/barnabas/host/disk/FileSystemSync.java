package barnabas.host.disk;

import static barnabas.host.os.CLibrary.call;
import static barnabas.host.os.CLibrary.link;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import barnabas.host.os.CLibrary;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Scanner;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Linux's syncfs(2) for one log directory, which syncs hundreds of files for the price of a few.
/// Thread-safe: calls run one at a time, since the kernel reports an error only once.
final class FileSystemSync {
  private static final Logger LOG = LoggerFactory.getLogger(FileSystemSync.class);

  /// On others, such as FUSE, it may sync nothing.
  private static final Set<String> TYPES = Set.of("ext4", "xfs");

  private static final int O_RDONLY_CLOEXEC = 0x80000;

  private @Nullable Functions functions;
  private boolean unusable;

  private record Functions(MethodHandle syncfs, MethodHandle close) {}

  /// See [FileOptimizations#syncFileSystem]. It is never tried again after a failure, which may be
  /// that of a file that another caller has written.
  synchronized boolean sync(Path folder) {
    if (unusable) {
      return false;
    }
    try {
      if (functions == null) {
        functions = linked(folder);
      }
      int descriptor = CLibrary.open(folder, O_RDONLY_CLOEXEC);
      if (descriptor < 0) {
        return false;
      }
      int result = call(functions.syncfs, descriptor);
      if (call(functions.close, descriptor) != 0 || result != 0) {
        throw new IOException("syncfs has failed");
      }
      return true;
    } catch (IOException e) {
      LOG.info("{}: new files are synced one by one: {}", folder, e.getMessage());
      unusable = true;
      return false;
    }
  }

  private static Functions linked(Path folder) throws IOException {
    String type = Files.getFileStore(folder).type();
    if (!TYPES.contains(type) || !reportsErrors(System.getProperty("os.version"))) {
      throw new IOException("syncfs needs ext4 or XFS, and Linux 5.8");
    }
    var ofDescriptor = FunctionDescriptor.of(JAVA_INT, JAVA_INT);
    return new Functions(link("syncfs", ofDescriptor), link("close", ofDescriptor));
  }

  /// Whether syncfs of this kernel release reports failed writes.
  static boolean reportsErrors(String release) {
    try (Scanner numbers = new Scanner(release).useDelimiter("\\D+")) {
      int major = numbers.hasNextInt() ? numbers.nextInt() : 0;
      return major > 5 || (major == 5 && numbers.hasNextInt() && numbers.nextInt() >= 8);
    }
  }
}
