package barnabas.host.linux;

import static barnabas.host.linux.CLibrary.call;
import static barnabas.host.linux.CLibrary.link;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.List;
import java.util.Map;

/// Replaces this process with another program by execve(2). The pid and the standard streams are
/// kept, so a service manager, container or terminal sees no exit.
public final class Exec {
  private static final int STANDARD_STREAMS = 3;
  private static final int F_SETFD = 2;
  private static final int FD_CLOEXEC = 1;

  private final MethodHandle execve;
  private final MethodHandle fcntl;

  /// @throws IOException if this system can't do it
  public Exec() throws IOException {
    execve = link("execve", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS));
    fcntl = CLibrary.fcntl();
    descriptors();
  }

  /// Never returns.
  ///
  /// @param command the program's path and its arguments
  /// @throws IOException if the program can't be run
  public void become(List<String> command, Map<String, String> environment) throws IOException {
    closeFilesAtExec();
    List<String> variables =
        environment.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()).toList();
    try (Arena arena = Arena.ofConfined()) {
      call(
          execve,
          arena.allocateFrom(command.getFirst()),
          strings(arena, command),
          strings(arena, variables));
    }
    throw new IOException(command.getFirst() + " can't be run");
  }

  /// The JVM opens its jars and sockets so that another program would inherit them.
  private void closeFilesAtExec() throws IOException {
    for (String name : descriptors()) {
      int descriptor = Integer.parseInt(name);
      if (descriptor >= STANDARD_STREAMS) {
        // Fails only for one that is closed by now.
        call(fcntl, descriptor, F_SETFD, FD_CLOEXEC);
      }
    }
  }

  private static String[] descriptors() throws IOException {
    String[] names = new File("/dev/fd").list();
    if (names == null) {
      throw new IOException("/dev/fd can't be listed");
    }
    return names;
  }

  /// An array of C strings that ends with a null pointer.
  private static MemorySegment strings(Arena arena, List<String> texts) {
    MemorySegment array = arena.allocate(ADDRESS, texts.size() + 1L);
    for (int i = 0; i < texts.size(); i++) {
      array.setAtIndex(ADDRESS, i, arena.allocateFrom(texts.get(i)));
    }
    return array;
  }
}
