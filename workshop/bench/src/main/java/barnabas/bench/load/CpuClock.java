package barnabas.bench.load;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/// Reads another process's CPU time, user and system, including ended threads. The 10 ms resolution
/// of `/proc/PID/stat` is too coarse: an idle broker uses less than that in 20 s.
public final class CpuClock {
  private static final Linker LINKER = Linker.nativeLinker();
  private static final MethodHandle CLOCK_OF_PROCESS =
      function("clock_getcpuclockid", ValueLayout.JAVA_INT, ValueLayout.ADDRESS);
  private static final MethodHandle TIME =
      function("clock_gettime", ValueLayout.JAVA_INT, ValueLayout.ADDRESS);

  private final int clock;

  public CpuClock(long pid) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment id = arena.allocate(ValueLayout.JAVA_INT);
      call(CLOCK_OF_PROCESS, (int) pid, id);
      clock = id.get(ValueLayout.JAVA_INT, 0);
    }
  }

  /// Seconds since the process began.
  public double seconds() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment time = arena.allocate(ValueLayout.JAVA_LONG, 2);
      call(TIME, clock, time);
      return time.getAtIndex(ValueLayout.JAVA_LONG, 0)
          + time.getAtIndex(ValueLayout.JAVA_LONG, 1) / 1e9;
    }
  }

  private static void call(MethodHandle function, int argument, MemorySegment result) {
    int error;
    try {
      error = (int) function.invokeExact(argument, result);
    } catch (Throwable unexpected) {
      throw new IllegalStateException(unexpected);
    }
    if (error != 0) {
      throw new IllegalStateException("the process has ended");
    }
  }

  private static MethodHandle function(String name, ValueLayout first, ValueLayout second) {
    return LINKER.downcallHandle(
        LINKER.defaultLookup().findOrThrow(name),
        FunctionDescriptor.of(ValueLayout.JAVA_INT, first, second));
  }
}
