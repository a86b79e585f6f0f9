package barnabas.compat.harness;

import barnabas.harness.ApacheKafka;
import barnabas.harness.Distribution;
import barnabas.harness.JavaProcess;
import barnabas.harness.Node;
import barnabas.harness.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A single Barnabas or Apache Kafka broker with a [Setup]. It listens when its start returns.
public final class Broker implements AutoCloseable {
  /// The variable that tells a suite's program which of the two it runs against.
  static final String VARIABLE = "COMPAT_BROKER";

  public static final Distribution BARNABAS = Distribution.withFile(Checkout.LAUNCHER);

  private static final int LOOPS = 3;

  private final int port = Ports.free();
  private final boolean kafka;
  private final Path data;
  private final Setup setup;
  private final Node node;

  private Broker(boolean kafka, Path data, Setup setup) throws IOException {
    this.kafka = kafka;
    this.data = data;
    this.setup = setup;
    var settings = new ArrayList<>(List.of("log.dirs=" + data));
    if (kafka) {
      settings.addAll(ApacheKafka.singleNode(setup.listenersWith(port), Ports.free()));
      settings.add("group.initial.rebalance.delay.ms=0");
    } else {
      settings.add("listeners=" + setup.listenersWith(port));
    }
    settings.addAll(setup.settings().lines().toList());
    Path log = Checkout.TARGET.resolve("broker-" + port + ".log");
    node = new Node(kafka ? apacheKafka() : BARNABAS, log, settings);
    node.useLoops(LOOPS);
    if (!setup.javaOptions().isEmpty()) {
      node.addEnvironment(Map.of("JAVA_TOOL_OPTIONS", String.join(" ", setup.javaOptions())));
    }
    launch();
  }

  /// Starts Barnabas in an empty folder.
  ///
  /// @param overrides settings as `key=value`
  public static Broker start(String... overrides) throws IOException {
    return start(Setup.of(List.of(), String.join("\n", overrides), List.of()));
  }

  public static Broker start(Setup setup) throws IOException {
    return start(Checkout.newFolder("data"), setup);
  }

  /// Starts Barnabas in a folder that may have data.
  public static Broker start(Path data, Setup setup) throws IOException {
    return new Broker(false, data, setup);
  }

  public static Broker startKafka() throws IOException {
    return startKafka(Setup.NONE);
  }

  public static Broker startKafka(Setup setup) throws IOException {
    return new Broker(true, Checkout.newFolder("kafka").resolve("data"), setup);
  }

  /// Starts another broker of the kind that this program runs against.
  public static Broker startAnother(Setup setup) throws IOException {
    return isKafka() ? startKafka(setup) : start(setup);
  }

  /// Whether this program runs against Apache Kafka.
  public static boolean isKafka() {
    return ApacheKafka.NAME.equals(System.getenv(VARIABLE));
  }

  /// Downloads the jars at the first call.
  static Distribution apacheKafka() {
    Path jars = Checkout.TARGET.resolve("apache-kafka").toAbsolutePath();
    Suites.jars(Checkout.ROOT.resolve("workshop/bench/kafka"), jars).prepare();
    return new ApacheKafka(JavaProcess.command(512, jars + "/*:" + Suites.classes()));
  }

  public String address() {
    return "127.0.0.1:" + port;
  }

  public Path data() {
    return data;
  }

  public Node node() {
    return node;
  }

  /// Ends it with SIGKILL, and starts it again with the same folder and address.
  public void killAndRestart() throws IOException {
    node.kill();
    launch();
  }

  /// See [Node#stop].
  public int stop() throws InterruptedException {
    return node.stop(Duration.ofSeconds(kafka ? 60 : 20));
  }

  @Override
  public void close() {
    try {
      stop();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void launch() throws IOException {
    node.start().awaitReady(Duration.ofSeconds(kafka ? 120 : 60), () -> setup.listensWith(port));
  }
}
