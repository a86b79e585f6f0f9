package barnabas.host.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Estimates how much data the operating system's page cache can be assumed to hold.
public final class PageCache {

  private static final long FALLBACK_BYTES = 256L << 20;

  /// A directory trusts a quarter: others use memory too.
  private static final int SHARE = 4;

  private PageCache() {}

  public static long trustedBytes() {
    return Math.min(memoryInfo("MemAvailable", FALLBACK_BYTES), MemoryLimit.bytes()) / SHARE;
  }

  /// A figure of `/proc/meminfo`, in bytes.
  static long memoryInfo(String name, long fallback) {
    for (String line : lines(Path.of("/proc/meminfo"))) {
      if (line.startsWith(name + ":")) {
        return Long.parseLong(line.replaceAll("\\D", "")) << 10;
      }
    }
    return fallback;
  }

  /// The lines of a file that Linux makes; none where it doesn't.
  public static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException _) {
      // Not Linux, or nothing of that kind.
      return List.of();
    }
  }
}
