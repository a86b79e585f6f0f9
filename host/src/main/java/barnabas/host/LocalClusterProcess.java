package barnabas.host;

import barnabas.host.config.EnvironmentNames;
import barnabas.host.logging.Loggers;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The parent's handle on one node process of `start --nodes`. Callable on any thread.
///
/// A node stops when its standard input closes. That is a pipe from the parent, so no node outlives
/// the parent, however the parent dies.
final class LocalClusterProcess {

  /// The variable that tells a node to watch its standard input, also after it has restarted
  /// itself.
  static final String CHILD = "BARNABAS_CHILD";

  private static final long STOP_SECONDS_MAX = 10;
  private static final int SIGNAL_EXIT_CODES = 128;

  private final int nodeId;
  private final Path log;
  private final Process process;
  private final CompletableFuture<Boolean> serving = new CompletableFuture<>();
  private volatile @Nullable String registryUrl;
  private volatile @Nullable String consoleUrl;

  LocalClusterProcess(int nodeId, Path settings, Path log) throws IOException {
    this.nodeId = nodeId;
    this.log = log;
    var builder = new ProcessBuilder(command(settings)).redirectError(log.toFile());
    // These are already in the file, and would override it.
    builder.environment().keySet().removeIf(name -> EnvironmentNames.key(name) != null);
    builder.environment().put(CHILD, "true");
    if (nodeId > 1) {
      // The variables name only one port.
      builder.environment().put("BARNABAS_JMX", "false");
    }
    this.process = builder.start();
    Thread.ofPlatform().name("node-" + nodeId).daemon().start(this::listen);
  }

  /// A JVM like this one. It ignores the terminal's signals: at Ctrl-C, each node would try to hand
  /// its partitions to others that stop too.
  private static List<String> command(Path settings) {
    List<String> words = new ArrayList<>(List.of("sh", "-c", "trap '' INT HUP; exec \"$@\"", "sh"));
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    words.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    words.addAll(List.of("-cp", System.getProperty("java.class.path")));
    words.addAll(List.of(Main.class.getName(), settings.toString()));
    return words;
  }

  /// In the node's own process: runs a task when the parent exits or asks the node to stop.
  static void onParentExit(Runnable task) {
    Runnable waiting =
        () -> {
          try {
            System.in.transferTo(OutputStream.nullOutputStream());
          } catch (IOException e) {
            Loggers.OF_PROCESS.say(
                System.err, "barnabas: the pipe from the parent broke: " + e.getMessage() + "\n");
          }
          task.run();
        };
    Thread.ofPlatform().name("parent").start(waiting);
  }

  private void listen() {
    process.inputReader().lines().forEach(this::heard);
  }

  private void heard(String line) {
    if (line.startsWith(Main.SCHEMAS_AT)) {
      registryUrl = line.substring(Main.SCHEMAS_AT.length());
    } else if (line.startsWith(Main.CONSOLE_AT)) {
      consoleUrl = line.substring(Main.CONSOLE_AT.length());
    } else if (line.startsWith(Main.STOP)) {
      serving.complete(true);
    }
  }

  /// Null if it serves no schema registry.
  @Nullable String registryUrl() {
    return registryUrl;
  }

  /// Null if it serves no console.
  @Nullable String consoleUrl() {
    return consoleUrl;
  }

  int nodeId() {
    return nodeId;
  }

  long pid() {
    return process.pid();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  CompletableFuture<Boolean> serving() {
    return serving;
  }

  CompletableFuture<LocalClusterProcess> ended() {
    return process.onExit().thenApply(_ -> this);
  }

  int exitCode() {
    return process.exitValue();
  }

  String howItEnded() {
    if (exitCode() > SIGNAL_EXIT_CODES) {
      return "was killed";
    }
    return exitCode() == 0 ? "was stopped" : "failed with exit code " + exitCode();
  }

  /// The reason for the exit, from the node's log if it printed one.
  String exitReason() throws IOException {
    String prefix = "barnabas: ";
    try (Stream<String> lines = Files.lines(log)) {
      return lines
          .filter(line -> line.startsWith(prefix))
          .map(line -> line.substring(prefix.length()))
          .findFirst()
          .orElse("it " + howItEnded() + "; see " + log);
    }
  }

  void beginStop() {
    try {
      process.getOutputStream().close();
    } catch (IOException _) {
      process.destroy();
    }
  }

  /// Kills the process if it takes too long to stop, as a suspended one does.
  ///
  /// @return whether it stopped cleanly
  boolean awaitStop() {
    if (process
        .onExit()
        .completeOnTimeout(process, STOP_SECONDS_MAX, TimeUnit.SECONDS)
        .join()
        .isAlive()) {
      process.toHandle().destroyForcibly();
    }
    return process.onExit().join().exitValue() == 0;
  }
}
