package barnabas.host.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// How many files this process may have open, sockets among them (`ulimit -n`), and how they are
/// shared out: whoever connects must not take what the logs need.
public final class OpenFiles {
  private static final Path LIMITS = Path.of("/proc/self/limits");
  private static final String LINE = "Max open files";

  /// What neither a connection nor a segment needs: jars, journals, files that tasks open for a
  /// moment. An eighth where there are few files.
  private static final int FOR_OTHERS_MAX = 512;

  private static final int FOR_NODES_MAX = 2_048;

  private OpenFiles() {}

  /// How many there may be. The JVM has raised the soft limit to the hard one by now.
  public static int limit() {
    try {
      return limit(Files.readString(LIMITS));
    } catch (IOException _) {
      // Not Linux: nothing is known of it.
      return Integer.MAX_VALUE;
    }
  }

  public static int limit(String limits) {
    int at = limits.indexOf(LINE);
    if (at < 0) {
      return Integer.MAX_VALUE;
    }
    String soft = limits.substring(at + LINE.length()).strip().split("\\s+", 2)[0];
    try {
      return (int) Math.min(Long.parseLong(soft), Integer.MAX_VALUE);
    } catch (NumberFormatException _) {
      return Integer.MAX_VALUE;
    }
  }

  /// How many of so many may be connections: half.
  public static int forConnections(int limit) {
    return limit - limit / 2;
  }

  /// How many of the connections are kept for the other nodes of a cluster.
  public static int forNodes(int limit) {
    return Math.min(forConnections(limit) / 4, FOR_NODES_MAX);
  }

  /// How many of so many may be segments of logs: the other half, but for what else is open.
  public static int forLogs(int limit) {
    return limit / 2 - forOthers(limit);
  }

  /// How many of what else is open may be deleted files that wait to be freed.
  public static int forDeletions(int limit) {
    return forOthers(limit) / 4;
  }

  private static int forOthers(int limit) {
    return Math.min(limit / 8, FOR_OTHERS_MAX);
  }
}
