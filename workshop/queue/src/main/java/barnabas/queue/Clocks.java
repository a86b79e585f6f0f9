package barnabas.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;

/// Elapsed time, and the CPU time of this process. On Linux, the CPU time includes the child
/// processes that have ended, such as a test's brokers.
record Clocks(double seconds, double cpuSeconds) {
  private static final Path STATISTICS = Path.of("/proc/self/stat");
  private static final double TICKS_PER_SECOND = 100;

  static Clocks now() {
    return new Clocks(System.nanoTime() / 1e9, usedCpuSeconds());
  }

  Clocks since(Clocks earlier) {
    return new Clocks(seconds - earlier.seconds, cpuSeconds - earlier.cpuSeconds);
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%.1f %.1f", seconds, cpuSeconds);
  }

  /// Reads with a stream, because a file channel fails in a thread that a test has left
  /// interrupted.
  private static String read() throws IOException {
    try (var in = new FileInputStream(STATISTICS.toFile())) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private static double usedCpuSeconds() {
    if (!Files.exists(STATISTICS)) {
      Duration own = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
      return own.toMillis() / 1e3;
    }
    try {
      // After the command's name in parentheses, proc(5) has utime, stime, cutime and cstime at
      // the indexes 11 to 14.
      String line = read();
      String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
      return Arrays.stream(fields, 11, 15).mapToLong(Long::parseLong).sum() / TICKS_PER_SECOND;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
