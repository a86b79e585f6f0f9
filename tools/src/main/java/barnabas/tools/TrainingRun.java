package barnabas.tools;

import barnabas.tools.output.Terminal;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Training run for the JVM's ahead-of-time cache. At build time, the launcher runs a broker and
/// some commands in one process, and the JVM records which classes are loaded and linked.
public final class TrainingRun {

  /// None has `--json`: a broker loads every class in the cache, and needs no Jackson.
  private static final List<String> COMMANDS =
      List.of(
          // Only with several partitions does `describe` make the broker sample its activity.
          "topics create rehearsal --partitions 2",
          "produce rehearsal -z gzip",
          "consume rehearsal --count 10",
          "consume rehearsal --from -1",
          "topics list",
          "topics describe rehearsal",
          "groups list",
          "cluster describe");

  /// Takes one argument: the data directory, which the broker creates.
  public static void main(String[] args) throws IOException {
    int port;
    try (var free = new ServerSocket(0)) {
      port = free.getLocalPort();
    }
    String address = "127.0.0.1:" + port;
    barnabas.host.Main.main(
        new String[] {
          "--override", "listeners=PLAINTEXT://" + address, "--override", "log.dirs=" + args[0]
        });
    byte[] lines = "one\ntwo\nthree\n".repeat(500).getBytes(StandardCharsets.UTF_8);
    var terminal = new Terminal(new ByteArrayInputStream(lines), System.out, System.err);
    // So that the classes of commands that are not run here are in the cache too.
    Main.commands(terminal);
    int code = 0;
    for (String command : COMMANDS) {
      code |= Main.run(terminal, (command + " -b " + address).split(" "));
    }
    System.exit(code);
  }

  private TrainingRun() {}
}
