package barnabas.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A server process, with the settings and the log that outlive its restarts. Changes of the
/// configuration apply from the next start on. One thread at a time starts, stops and configures a
/// node; any thread may ask whether it runs.
public final class Node implements AutoCloseable {
  /// In place of an exit code.
  public static final int RUNNING = -1;

  private static final Duration PROBE_PAUSE = Duration.ofMillis(5);
  private static final Duration LISTEN_TIMEOUT = Duration.ofSeconds(30);

  private final Path log;
  private final Map<String, String> environment = new HashMap<>();
  private Distribution distribution;
  private List<String> settings;
  private int cores;
  private volatile @Nullable Run run;

  /// Does not start the node.
  ///
  /// @param log receives the output of all starts; the settings file is written next to it
  /// @param settings each as `key=value`
  public Node(Distribution distribution, Path log, List<String> settings) {
    this.distribution = distribution;
    this.log = log;
    this.settings = List.copyOf(settings);
  }

  /// Starts a server that ends with this JVM, and waits until it listens.
  public static Node serve(List<String> command, int port) throws IOException {
    var node = new Node(Distribution.of(command), Folders.temporary().resolve("log"), List.of());
    JavaProcess.atTheEnd(node::close);
    return node.start().awaitReady(LISTEN_TIMEOUT, () -> Ports.listens(port));
  }

  public void install(Distribution other) {
    distribution = other;
  }

  /// Replaces all settings.
  public void configure(List<String> all) {
    settings = List.copyOf(all);
  }

  /// Adds or replaces some settings.
  public void amend(List<String> changed) {
    var all = new ArrayList<>(settings);
    for (String setting : changed) {
      String prefix = setting.substring(0, setting.indexOf('=') + 1);
      all.removeIf(each -> each.startsWith(prefix));
      all.add(setting);
    }
    configure(all);
  }

  public void addEnvironment(Map<String, String> variables) {
    environment.putAll(variables);
  }

  /// Gives Barnabas so many loops, whatever the machine has. An inherited option takes precedence.
  public void useLoops(int count) {
    cores = count + 1;
  }

  /// Launches the process, and does not wait for it.
  public Node start() throws IOException {
    if (isAlive()) {
      throw new IllegalStateException("the node of " + log + " is running already");
    }
    Path file =
        Files.write(Path.of(log.toString().replaceFirst("(\\.log)?$", ".properties")), settings);
    if (run == null) {
      distribution.format(file);
    }
    var builder =
        new ProcessBuilder(distribution.command(settings, file))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().putAll(environment);
    if (cores > 0) {
      String option = "-XX:ActiveProcessorCount=" + cores;
      builder.environment().merge("BARNABAS_OPTS", option, (given, own) -> own + " " + given);
    }
    run = new Run(log.toFile().length(), System.nanoTime(), builder.start(), new AtomicBoolean());
    return this;
  }

  /// Polls a probe. Returns false if the process exits or the timeout passes first.
  public <E extends Exception> boolean becomesReady(Duration timeout, Wait.Condition<E> probe)
      throws E {
    return Wait.<E>poll(timeout, PROBE_PAUSE, () -> !isAlive() || probe.holds()) && isAlive();
  }

  /// Like [#becomesReady], but kills a node that does not become ready, and fails with its output.
  public Node awaitReady(Duration timeout, Wait.Condition<IOException> probe) throws IOException {
    boolean ready = false;
    try {
      ready = becomesReady(timeout, probe);
    } finally {
      if (!ready) {
        // The launcher may be building.
        process().descendants().forEach(ProcessHandle::destroyForcibly);
        kill();
      }
    }
    if (!ready) {
      throw new IOException("the node of " + log + " did not start:\n" + output());
    }
    return this;
  }

  public boolean isAlive() {
    return run != null && process().isAlive();
  }

  /// Whether the process has exited without having been stopped or killed through this object.
  public boolean hasExitedByItself() {
    Run last = run;
    return last != null && !last.process.isAlive() && !last.signalled.get();
  }

  public long pid() {
    return process().pid();
  }

  public Duration sinceStart() {
    return Duration.ofNanos(System.nanoTime() - lastRun().startNanos);
  }

  public Path log() {
    return log;
  }

  /// The output since the last start.
  public String output() throws IOException {
    return output(lastRun().logStart, Files.size(log));
  }

  /// The output between two byte positions of the log.
  public String output(long from, long to) throws IOException {
    try (InputStream in = Files.newInputStream(log)) {
      in.skipNBytes(from);
      return new String(in.readNBytes(Math.toIntExact(to - from)), UTF_8);
    }
  }

  /// The exit code, or [#RUNNING].
  public int exitCode() {
    return isAlive() ? RUNNING : process().exitValue();
  }

  /// Sends SIGTERM.
  public void beginStop() {
    lastRun().signalled.set(true);
    process().destroy();
  }

  /// Sends SIGTERM, and waits for the exit.
  ///
  /// @return the exit code, or [#RUNNING] if the process had to be killed after the timeout
  public int stop(Duration timeout) throws InterruptedException {
    beginStop();
    try {
      return process().waitFor(timeout) ? exitCode() : RUNNING;
    } finally {
      kill();
    }
  }

  /// Sends SIGKILL. A process whose disk hangs exits only later.
  public void beginKill() {
    lastRun().signalled.set(true);
    process().destroyForcibly();
  }

  /// Sends SIGKILL, and waits for the exit.
  public void kill() {
    beginKill();
    process().onExit().join();
  }

  /// Sends SIGSTOP.
  public void pause() {
    Program.signal("STOP", process().toHandle());
  }

  public void resume() {
    Program.signal("CONT", process().toHandle());
  }

  @Override
  public void close() {
    if (isAlive()) {
      kill();
    }
  }

  private Process process() {
    return lastRun().process;
  }

  private Run lastRun() {
    return requireNonNull(run, "the node has not been started");
  }

  private record Run(long logStart, long startNanos, Process process, AtomicBoolean signalled) {}
}
