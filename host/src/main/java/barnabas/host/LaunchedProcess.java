package barnabas.host;

import barnabas.broker.shard.NodeProcess;
import barnabas.host.linux.Exec;
import barnabas.host.linux.ProcessAge;
import barnabas.host.node.Release;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// The process of a node that was started by the launcher script. It restarts by executing the
/// launcher again with the original arguments and environment, never with client input. Callable on
/// any thread.
final class LaunchedProcess implements NodeProcess {

  /// The launcher of a checkout builds first.
  private static final long CHECK_MINUTES_MAX = 5;

  private static final int PRINTED_BYTES_MAX = 1 << 20;

  private final String launcher;
  private final List<String> arguments;
  private final Consumer<Replacement> restart;
  private final long startedMs = System.currentTimeMillis();
  private final AtomicBoolean checking = new AtomicBoolean();

  /// Starts the next program in this process, and never returns.
  interface Replacement {
    void run() throws IOException;
  }

  /// @param launcher its path with symbolic links unresolved: an upgrade may point one elsewhere
  /// @param arguments the arguments after `start`
  /// @param restart stops the node, and then runs the replacement; called on a dedicated thread
  LaunchedProcess(String launcher, List<String> arguments, Consumer<Replacement> restart) {
    this.launcher = launcher;
    this.arguments = List.copyOf(arguments);
    this.restart = restart;
  }

  @Override
  public String release() {
    return Release.RUNNING.name();
  }

  @Override
  public long startedMs() {
    return startedMs;
  }

  @Override
  public void checkRestart(Loop asking, Outcome<Successor> outcome) {
    if (checking.getAndSet(true)) {
      outcome.failed(new IOException("another check of its launcher is in progress"));
    } else {
      inThread(() -> asking.post(check(outcome)));
    }
  }

  /// @return a task that reports the outcome
  private Runnable check(Outcome<Successor> outcome) {
    try {
      Exec exec = new Exec();
      Release installed = Release.ofCheck(runCheck());
      Replacement replacement = () -> exec.become(command("start"), environment());
      Runnable takeOver = () -> inThread(() -> restart.accept(replacement));
      return () -> outcome.done(new Successor(installed.name(), installed.levelMax(), takeOver));
    } catch (IOException e) {
      return () -> outcome.failed(e);
    } finally {
      checking.set(false);
    }
  }

  /// @return what `start --check` prints
  private String runCheck() throws IOException {
    Process check =
        new ProcessBuilder(command("start", "--check")).redirectErrorStream(true).start();
    var _ =
        check
            .onExit()
            .completeOnTimeout(check, CHECK_MINUTES_MAX, TimeUnit.MINUTES)
            .thenAccept(LaunchedProcess::killIfAlive);
    check.getOutputStream().close();
    String printed;
    try (var output = check.getInputStream()) {
      printed = new String(output.readNBytes(PRINTED_BYTES_MAX), StandardCharsets.UTF_8).strip();
    }
    int exitCode = check.onExit().join().exitValue();
    if (exitCode != 0) {
      throw new IOException(
          "'%s start --check' exited with code %d: %.1000s"
              .formatted(launcher, exitCode, printed.substring(printed.lastIndexOf('\n') + 1)));
    }
    return printed;
  }

  private static void killIfAlive(Process check) {
    if (check.isAlive()) {
      check.descendants().forEach(ProcessHandle::destroyForcibly);
      check.toHandle().destroyForcibly();
    }
  }

  private List<String> command(String... words) {
    List<String> command = new ArrayList<>(List.of(launcher));
    command.addAll(List.of(words));
    command.addAll(arguments);
    return command;
  }

  private static Map<String, String> environment() {
    Map<String, String> variables = new TreeMap<>(System.getenv());
    variables.putAll(ProcessAge.countFromNow());
    return variables;
  }

  /// No daemon: the JVM would end once the node's loops have.
  private static void inThread(Runnable task) {
    Thread.ofPlatform().name("restart").daemon(false).start(task);
  }
}
