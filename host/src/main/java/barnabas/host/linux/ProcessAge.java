package barnabas.host.linux;

import barnabas.host.os.PageCache;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Measures the time since the process started, including the launcher and JVM startup.
///
/// Java's process start time is based on a boot time in whole seconds; the difference of two kernel
/// clocks is accurate to 10 ms. A launcher that had to build first sets the starting point in
/// `BARNABAS_BEGUN` (seconds of machine uptime).
public final class ProcessAge {

  /// The tick rate of the clock in `/proc`, on every Linux.
  private static final int TICKS_PER_SECOND = 100;

  /// The index of the start time in `/proc/self/stat`, counted after the command name.
  private static final int START_FIELD = 19;

  private static final String BEGUN = "BARNABAS_BEGUN";

  private ProcessAge() {}

  /// ` after 210 ms`, or nothing where that is not known.
  public static String description() {
    try {
      double now = Double.parseDouble(uptime());
      return " after " + Math.round((now - begun()) * 1000) + " ms";
    } catch (IOException | RuntimeException _) {
      // Not Linux.
      return "";
    }
  }

  /// The variables for a program that is about to replace this one in its process.
  public static Map<String, String> countFromNow() {
    return Map.of(BEGUN, uptime());
  }

  /// In seconds; empty where that is not known.
  private static String uptime() {
    List<String> lines = PageCache.lines(Path.of("/proc/uptime"));
    return lines.isEmpty() ? "" : lines.getFirst().split(" ", 2)[0];
  }

  private static double begun() throws IOException {
    String reported = System.getenv(BEGUN);
    if (reported != null) {
      return Double.parseDouble(reported);
    }
    String stat = Files.readString(Path.of("/proc/self/stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    return Long.parseLong(fields[START_FIELD]) / (double) TICKS_PER_SECOND;
  }
}
