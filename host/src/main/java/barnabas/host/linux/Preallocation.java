package barnabas.host.linux;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Linux's fallocate(2) for one log directory, which takes disk space without writing it.
/// Thread-safe.
final class Preallocation {
  private static final Logger LOG = LoggerFactory.getLogger(Preallocation.class);

  /// Others, such as ZFS, may report success without taking the space.
  private static final Set<String> TYPES = Set.of("ext4", "xfs", "btrfs", "overlay", "tmpfs");

  private static final int O_WRONLY = 1;

  private @Nullable String type;
  private @Nullable Calls calls;

  /// After a failure, the file is shorter than requested.
  void allocate(Path file, long position, long size) {
    if (TYPES.contains(typeOf(file))) {
      fallocate(file, position, size);
    }
  }

  /// A failed lookup is not remembered, since descriptors may be short for only a moment.
  private synchronized String typeOf(Path file) {
    if (type == null) {
      try {
        String found = Files.getFileStore(file).type();
        calls = TYPES.contains(found) ? Calls.link() : null;
        type = found;
      } catch (IOException e) {
        LOG.debug("{} takes its space by writing: {}", file, e.getMessage());
        return "unknown";
      }
    }
    return type;
  }

  private void fallocate(Path file, long position, long size) {
    Calls linked = Objects.requireNonNull(calls);
    try (Arena arena = Arena.ofConfined()) {
      int flags = CLibrary.O_RDONLY_CLOEXEC | O_WRONLY;
      int descriptor = (int) linked.open.invokeExact(arena.allocateFrom(file.toString()), flags);
      if (descriptor >= 0) {
        linked.fallocate.invokeExact(descriptor, 0, position, size);
        linked.close.invokeExact(descriptor);
      }
    } catch (Throwable e) {
      throw new IllegalStateException("a call of the C library failed", e);
    }
  }

  private record Calls(MethodHandle open, MethodHandle fallocate, MethodHandle close) {
    static Calls link() throws IOException {
      return new Calls(
          CLibrary.linkOpen(),
          CLibrary.link(
              "fallocate", FunctionDescriptor.ofVoid(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG)),
          CLibrary.link("close", FunctionDescriptor.ofVoid(JAVA_INT)));
    }
  }
}
