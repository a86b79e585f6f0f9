package barnabas.compat.harness;

import static java.util.Objects.requireNonNull;

import barnabas.harness.Ports;
import barnabas.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// An Apache Kafka broker in a separate process, with default settings, as the reference for
/// comparison.
public final class ApacheKafka implements Broker {
  public static final String NAME = "Apache Kafka";

  public static final String VERSION = "4.4.0";

  private static final long START_TIMEOUT_S = 120;

  private final Path folder;
  private final Setup setup;
  private final int port = Ports.free();
  private Process process;

  private ApacheKafka(Path folder, Setup setup) throws IOException {
    this.setup = setup;
    this.folder = folder;
    format();
    this.process = launch();
  }

  /// A broker with a fresh folder of its own, ready when this returns.
  public static ApacheKafka start() throws IOException, InterruptedException {
    return start(Setup.NONE);
  }

  public static ApacheKafka start(Setup setup) throws IOException, InterruptedException {
    Files.createDirectories(BuiltBroker.TARGET);
    var broker =
        new ApacheKafka(
            Files.createTempDirectory(BuiltBroker.TARGET.toAbsolutePath(), "kafka"), setup);
    broker.awaitStarted();
    return broker;
  }

  @Override
  public void killAndRestart() throws IOException, InterruptedException {
    process.destroyForcibly().waitFor();
    process = launch();
    awaitStarted();
  }

  @Override
  public String address() {
    return "127.0.0.1:" + port;
  }

  private void format() throws IOException {
    String settings =
        """
        process.roles=broker,controller
        node.id=1
        controller.quorum.voters=1@127.0.0.1:%2$d
        listeners=%1$s,CONTROLLER://127.0.0.1:%2$d
        advertised.listeners=%1$s
        controller.listener.names=CONTROLLER
        listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
        log.dirs=%3$s/data
        offsets.topic.replication.factor=1
        transaction.state.log.replication.factor=1
        transaction.state.log.min.isr=1
        share.coordinator.state.topic.replication.factor=1
        share.coordinator.state.topic.min.isr=1
        group.initial.rebalance.delay.ms=0
        """
            .formatted(setup.listenersWith(port), Ports.free(), folder);
    format(Files.writeString(folder.resolve("server.properties"), settings + setup.settings()));
  }

  /// Prepares the data folder that a file of settings names.
  static void format(Path file) {
    Program.mustRun(
        requireNonNull(file.getParent()),
        command(
            "kafka.tools.StorageTool",
            "format",
            "-t",
            "rNLusdCaRleBHwG95vwUGA",
            "-c",
            file.toString()));
  }

  private Process launch() throws IOException {
    return setup
        .process(command("kafka.Kafka", folder.resolve("server.properties").toString()))
        .redirectOutput(folder.resolve("log").toFile())
        .start();
  }

  static List<String> command(String main, String... arguments) {
    Path jars = BuiltBroker.TARGET.resolve("apache-kafka").toAbsolutePath();
    Suites.jars(BuiltBroker.ROOT.resolve("workshop/bench/kafka"), jars).prepare();
    var command = new ArrayList<>(Suites.jvm(jars + "/*:" + Suites.classes(), main));
    command.replaceAll(word -> word.startsWith("-Xmx") ? "-Xmx512m" : word);
    command.addAll(List.of(arguments));
    return command;
  }

  private void awaitStarted() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_TIMEOUT_S);
    while (!setup.listensWith(port)) {
      if (!process.isAlive() || System.nanoTime() > deadline) {
        close();
        throw new IOException(
            "Apache Kafka did not start:\n" + Files.readString(folder.resolve("log")));
      }
      process.waitFor(50, TimeUnit.MILLISECONDS);
    }
  }

  @Override
  public void close() {
    process.destroy();
    try {
      if (!process.waitFor(60, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
    }
  }
}
