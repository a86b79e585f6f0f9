package barnabas.host.os;

import java.nio.file.Path;
import java.util.List;

/// Reads the process's memory limit on Linux: the lowest limit of its cgroup (v1 or v2) and that
/// group's ancestors. This covers containers and systemd's `MemoryMax=` and `MemoryHigh=`.
public final class MemoryLimit {
  private static final List<String> FILES =
      List.of("memory.max", "memory.high", "memory.limit_in_bytes");

  /// The memory of a machine that does not report it as Linux does.
  private static final long ASSUMED_BYTES = 8L << 30;

  private MemoryLimit() {}

  /// The limit, or `Long.MAX_VALUE` if there is none.
  public static long bytes() {
    return bytes(Path.of("/"));
  }

  /// The smaller of the limit and the machine's memory.
  public static long usableBytes() {
    return Math.min(bytes(), PageCache.memoryInfo("MemTotal", ASSUMED_BYTES));
  }

  /// @param root where `proc` and `sys` are
  static long bytes(Path root) {
    long least = Long.MAX_VALUE;
    for (String line : PageCache.lines(root.resolve("proc/self/cgroup"))) {
      // 0::/system.slice/barnabas.service, or 5:memory:/docker/0123
      String[] parts = line.split(":", 3);
      boolean unified = parts.length == 3 && parts[1].isEmpty();
      if (unified || parts.length == 3 && List.of(parts[1].split(",")).contains("memory")) {
        least = Math.min(least, bytes(root, unified, parts[2]));
      }
    }
    return least;
  }

  private static long bytes(Path root, boolean unified, String group) {
    long least = Long.MAX_VALUE;
    for (String line : PageCache.lines(root.resolve("proc/self/mountinfo"))) {
      // 31 23 0:27 /root/of/the/mount /sys/fs/cgroup rw,nosuid - cgroup2 cgroup2 rw
      String[] halves = line.split(" - ", 2);
      String[] mount = halves[0].split(" ");
      boolean fits =
          halves.length == 2
              && mount.length > 4
              && (unified
                  ? halves[1].startsWith("cgroup2 ")
                  : halves[1].startsWith("cgroup ") && halves[1].matches(".*[ ,]memory(,.*)?"));
      if (fits) {
        Path top = root.resolve(mount[4].substring(1));
        String within = group.startsWith(mount[3]) ? group.substring(mount[3].length()) : "";
        least = Math.min(least, upwards(top, top.resolve("./" + within).normalize()));
      }
    }
    return least;
  }

  private static long upwards(Path top, Path group) {
    long least = Long.MAX_VALUE;
    Path each = group.startsWith(top) ? group : top;
    while (each != null && each.startsWith(top)) {
      for (String file : FILES) {
        for (String line : PageCache.lines(each.resolve(file))) {
          // Without a limit it is the word max or, in version 1, some number near 2^63.
          if (line.matches("\\d{1,18}")) {
            least = Math.min(least, Long.parseLong(line));
          }
        }
      }
      each = each.getParent();
    }
    return least;
  }
}
