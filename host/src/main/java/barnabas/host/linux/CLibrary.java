package barnabas.host.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/// Calls into the C library, for the few operations that Java has no API for. The calls are slow,
/// and linking the first takes tens of milliseconds.
final class CLibrary {
  static final int O_RDONLY_CLOEXEC = 0x80000;

  private CLibrary() {}

  /// @throws IOException if this system lacks the function
  @SuppressWarnings("restricted")
  // The launcher allows native access.
  static MethodHandle link(String name, FunctionDescriptor type, Linker.Option... options)
      throws IOException {
    try {
      Linker linker = Linker.nativeLinker();
      return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
    } catch (RuntimeException | LinkageError e) {
      throw new IOException(name + " can't be called: " + e, e);
    }
  }

  /// fcntl(2), for the commands that take a number.
  static MethodHandle fcntl() throws IOException {
    return link(
        "fcntl",
        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
        Linker.Option.firstVariadicArg(2));
  }

  static MethodHandle linkOpen() throws IOException {
    return link(
        "open",
        FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
        Linker.Option.firstVariadicArg(2));
  }

  /// open(2).
  ///
  /// @return the descriptor; negative after a failure
  static int open(Path path, int flags) throws IOException {

    try (Arena arena = Arena.ofConfined()) {
      return call(linkOpen(), arena.allocateFrom(path.toString()), flags);
    }
  }

  /// Calls a function that returns an `int`.
  static int call(MethodHandle function, Object... arguments) throws IOException {
    try {
      return (int) function.invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IOException("a call of the C library failed: " + e, e);
    }
  }
}
