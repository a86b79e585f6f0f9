package barnabas.compat.harness;

import barnabas.harness.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The built Barnabas broker in a separate process, started with the launcher as a user would.
public final class BuiltBroker implements Broker {

  public static final Path ROOT = Path.of(System.getProperty("compat.root", "../.."));
  public static final Path TARGET = Path.of(System.getProperty("compat.target", "target"));

  private static final int LOOPS = 3;
  private static final long START_TIMEOUT_S = 60;
  private static final long STOP_TIMEOUT_S = 20;

  private final Path data;
  private final int port;
  private final Setup setup;
  private final Path log;
  private Process process;

  private BuiltBroker(Path data, int port, Setup setup) throws IOException {
    this.data = data;
    this.port = port;
    this.setup = setup;
    this.log = TARGET.resolve("broker-" + port + ".log");
    this.process = launch();
  }

  /// A broker with a fresh folder of its own.
  ///
  /// @param overrides settings as `key=value`
  public static BuiltBroker start(String... overrides) throws IOException, InterruptedException {
    return start(Setup.of(List.of(), String.join("\n", overrides), List.of()));
  }

  public static BuiltBroker start(Setup setup) throws IOException, InterruptedException {
    return start(newFolder("data"), setup);
  }

  public static Path newFolder(String prefix) throws IOException {
    Files.createDirectories(TARGET);
    return Files.createTempDirectory(TARGET.toAbsolutePath(), prefix);
  }

  /// A broker on a folder that may have data.
  public static BuiltBroker start(Path data, Setup setup) throws IOException, InterruptedException {
    var broker = new BuiltBroker(data, Ports.free(), setup);
    try {
      broker.awaitAnswer();
    } catch (IOException | InterruptedException e) {
      // The launcher may be building: that ends too.
      broker.process.descendants().forEach(ProcessHandle::destroyForcibly);
      broker.process.destroyForcibly();
      throw e;
    }
    return broker;
  }

  @Override
  public void killAndRestart() throws IOException, InterruptedException {
    process.destroyForcibly().waitFor();
    process = launch();
    awaitAnswer();
  }

  @Override
  public String address() {
    return "127.0.0.1:" + port;
  }

  public long pid() {
    return process.pid();
  }

  public Path data() {
    return data;
  }

  /// Ends the process as the kernel does it when there is no time: SIGKILL.
  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  /// Asks the process to end with SIGTERM and gives its exit code.
  public int stop() throws InterruptedException {
    process.destroy();
    return process.waitFor(STOP_TIMEOUT_S, TimeUnit.SECONDS) ? process.exitValue() : -1;
  }

  private Process launch() throws IOException {
    Path file = TARGET.resolve("broker-" + port + ".properties");
    Files.write(
        file,
        List.of("listeners=" + setup.listenersWith(port), "log.dirs=" + data, setup.settings()));
    List<String> command = List.of(ROOT.resolve("barnabas").toString(), "start", file.toString());
    return withLoops(LOOPS, setup.process(command))
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  /// Gives a broker so many loops, whatever the machine has. An inherited option takes precedence.
  static ProcessBuilder withLoops(int count, ProcessBuilder broker) {
    String cores = "-XX:ActiveProcessorCount=" + (count + 1);
    broker.environment().merge("BARNABAS_OPTS", cores, (inherited, own) -> own + " " + inherited);
    return broker;
  }

  private void awaitAnswer() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_TIMEOUT_S);
    while (!setup.listensWith(port)) {
      if (!process.isAlive() || System.nanoTime() > deadline) {
        throw new IOException("the broker did not start:\n" + Files.readString(log));
      }
      process.waitFor(10, TimeUnit.MILLISECONDS);
    }
  }

  @Override
  public void close() {
    try {
      if (process.isAlive() && stop() < 0) {
        kill();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
    }
  }
}
