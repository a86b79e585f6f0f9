package barnabas.compat.harness;

import barnabas.compat.harness.Suite.Pace;
import barnabas.compat.harness.Suite.Preparation;
import barnabas.harness.JavaProcess;
import barnabas.harness.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The list of all client suites.
public final class Suites {
  /// Add-ons are compiled unoptimized, with the headers that came with Node.js; npm would fetch
  /// others from a site of its own.
  private static final String NPM =
      "npm_config_nodedir=$(dirname \"$(dirname \"$(command -v node)\")\")"
          + " CFLAGS=-O0 CXXFLAGS=-O0 npm --prefix \"$0\" --loglevel error --no-audit --no-fund ci";

  public static final Path CLIENTS = Checkout.ROOT.resolve("workshop/compat/clients");

  /// The system property that makes a suite of Kafka Streams use `group.protocol=streams`.
  public static final String STREAMS_PROTOCOL = "compat.streams.protocol";

  /// All suites, in the order of the generated page.
  public static List<Suite> all() {
    return List.of(
        javaClient("4.4.0", Pace.QUICK),
        javaClient("3.9.1", Pace.LONG),
        javaClient("2.8.2", Pace.QUICK),
        springKafka(),
        springCloudStream(),
        kafkaTools(),
        clusterTools(),
        failOver(),
        copier(),
        librdkafka(),
        kcat(),
        python("python", "confluent_kafka (librdkafka, Python)", Pace.QUICK, "confluent.py"),
        python("kafka-python", "kafka-python", Pace.LONG, "kafka_python.py"),
        sarama(),
        kafkajs(),
        platformatic(),
        shapes("shapes", "Eight clients on every shape of log", Pace.QUICK),
        shapes("shapes-more", "Four more clients on every shape of log", Pace.LONG),
        streams("streams", Pace.QUICK, "StreamsScenarios"),
        streams("streams-killed", Pace.LONG, "StreamsKillScenarios"),
        streams("streams-exactly-once", Pace.LONG, "StreamsExactlyOnceScenarios"),
        streamsProtocol("streams-protocol", "StreamsScenarios"),
        streamsProtocol("streams-protocol-killed", "StreamsKillScenarios"),
        streamsProtocol("streams-protocol-exactly-once", "StreamsExactlyOnceScenarios"),
        streamsProtocol("streams-protocol-rights", "StreamsRightsScenarios"),
        streams("streams-groups", Pace.LONG, "StreamsGroupScenarios"),
        streamsTool(),
        newest("share", "KafkaShareConsumer and Admin", "share.ShareScenarios"),
        newest("share-rights", "KafkaShareConsumer with ACLs", "share.ShareRightsScenarios"),
        shareTools(),
        shareSpring(),
        shareLibrdkafka(),
        connect("connect-standalone", Pace.LONG, "ConnectStandaloneScenarios"),
        connect("connect", Pace.LONG, "ConnectScenarios"),
        connect("connect-exactly-once", Pace.LONG, "ConnectExactlyOnceScenarios"),
        mirrorMaker(),
        flink(),
        secured(
            "secured",
            "Kafka's tools and clients with ACLs",
            Pace.QUICK,
            "kafka-tools",
            "security.SecuredScenarios"),
        secured(
            "logins",
            "Five clients with TLS and SASL",
            Pace.LONG,
            "kafka-tools",
            "security.LoginScenarios"),
        newest("tokens", "kafka-clients with delegation tokens", "security.TokenScenarios"),
        newest("telemetry", "kafka-clients that push metrics", "java.TelemetryScenarios"),
        streamsRights(),
        connectRights());
  }

  private static Suite connectRights() {
    return secured(
        "connect-rights",
        "Kafka Connect with minimal ACLs",
        Pace.LONG,
        "connect",
        "connect.ConnectRightsScenarios");
  }

  /// On a [SecuredBroker] that the program starts.
  private static Suite secured(String name, String client, Pace pace, String folder, String main) {
    return java(name, client, "4.4.0", pace, folder, "barnabas.compat." + main);
  }

  /// With the newest Java client, on a broker that the program starts.
  private static Suite newest(String name, String client, String main) {
    return java(name, client, "4.4.0", Pace.LONG, "java-4.4.0", "barnabas.compat." + main);
  }

  private static Suite javaClient(String version, Pace pace) {
    return java(
        "java-" + version,
        "kafka-clients (Java)",
        version,
        pace,
        "java-" + version,
        "barnabas.compat.java.JavaScenarios");
  }

  private static Suite kafkaTools() {
    return java(
        "kafka-tools",
        "Kafka's command-line tools",
        "4.4.0",
        Pace.QUICK,
        "kafka-tools",
        "barnabas.compat.tools.KafkaToolScenarios");
  }

  /// On a cluster that the program starts.
  private static Suite clusterTools() {
    return java(
        "cluster-tools",
        "Kafka's command-line tools on three nodes",
        "4.4.0",
        Pace.QUICK,
        "kafka-tools",
        "barnabas.compat.tools.ClusterToolScenarios");
  }

  /// On a cluster that the program starts.
  private static Suite failOver() {
    return java(
        "fail-over",
        "librdkafka and kafkajs on three nodes",
        "",
        Pace.LONG,
        "java-4.4.0",
        "barnabas.compat.java.FailOverScenarios");
  }

  private static Suite shapes(String name, String client, Pace pace) {
    Suite java = newest(name, client, "shapes.ShapeScenarios");
    var command = new ArrayList<>(java.command());
    command.add(pace.name());
    return new Suite(name, client, "", pace, java.folder(), java.preparation(), command);
  }

  private static Suite copier() {
    return java(
        "copier",
        "Kafka's TransactionalMessageCopier",
        "4.4.0",
        Pace.LONG,
        "kafka-tools",
        "barnabas.compat.java.CopierScenarios");
  }

  private static Suite springKafka() {
    return java(
        "spring-kafka",
        "Spring for Apache Kafka (Java)",
        "4.2.1",
        Pace.QUICK,
        "spring-kafka",
        "barnabas.compat.spring.SpringScenarios");
  }

  private static Suite springCloudStream() {
    return java(
        "spring-cloud-stream",
        "Spring Cloud Stream's Kafka binder",
        "5.1.1",
        Pace.LONG,
        "spring-cloud-stream",
        "barnabas.compat.spring.SpringCloudScenarios");
  }

  private static Suite librdkafka() {
    // The script compiles what has changed.
    return new Suite(
        "librdkafka",
        "librdkafka (C)",
        "",
        Pace.QUICK,
        CLIENTS.resolve("librdkafka"),
        Optional.empty(),
        List.of("sh", "play.sh"));
  }

  private static Suite shareTools() {
    return java(
        "share-tools",
        "Kafka's tools for share groups",
        "4.4.0",
        Pace.LONG,
        "kafka-tools",
        "barnabas.compat.share.ShareToolScenarios");
  }

  private static Suite shareSpring() {
    return java(
        "share-spring",
        "Spring for Apache Kafka's share listener",
        "4.2.1",
        Pace.LONG,
        "spring-kafka",
        "barnabas.compat.spring.SpringShareScenarios");
  }

  private static Suite shareLibrdkafka() {
    // The script compiles the library, once.
    Path folder = CLIENTS.resolve("librdkafka-share");
    return new Suite(
        "share-librdkafka",
        "librdkafka's share consumer (C)",
        "",
        Pace.LONG,
        folder,
        Optional.empty(),
        List.of("sh", "play.sh"));
  }

  private static Suite kcat() {
    // Needs no jars: the scenarios drive the command.
    return new Suite(
        "kcat",
        "kcat (librdkafka, C)",
        "",
        Pace.QUICK,
        Checkout.TARGET,
        Optional.empty(),
        jvm(classes(), "barnabas.compat.java.KcatScenarios"));
  }

  /// Debian's Python, because Debian's packages have the clients.
  private static Suite python(String name, String client, Pace pace, String program) {
    return new Suite(
        name,
        client,
        "",
        pace,
        CLIENTS.resolve("python"),
        Optional.empty(),
        List.of("/usr/bin/python3", "-B", program));
  }

  private static Suite sarama() {
    // The script builds what has changed.
    return new Suite(
        "sarama",
        "sarama (Go)",
        "",
        Pace.LONG,
        CLIENTS.resolve("go"),
        Optional.empty(),
        List.of("sh", "play.sh", "sarama", "golang-github-shopify-sarama-dev"));
  }

  public static Suite kafkajs() {
    return node(
        "kafkajs", "kafkajs (Node.js)", "2.2.4", "kafkajs-lz4", List.of("node", "scenario.mjs"));
  }

  private static Suite platformatic() {
    return node(
        "platformatic",
        "@platformatic/kafka (Node.js)",
        "2.20.0",
        "@platformatic/kafka",
        List.of("node", "scenario.mjs"));
  }

  /// A suite whose packages npm installs.
  ///
  /// @param made the package whose folder shows that they are installed
  private static Suite node(
      String name, String client, String version, String made, List<String> command) {
    Path folder = CLIENTS.resolve(name);
    return new Suite(
        name, client, version, Pace.QUICK, folder, Optional.of(packages(folder, made)), command);
  }

  /// Brings the packages that a folder's `package-lock.json` names.
  public static Preparation packages(Path folder, String made) {
    return new Preparation(
        folder.resolve("node_modules").resolve(made), List.of("sh", "-c", NPM, folder.toString()));
  }

  private static Suite streams(String name, Pace pace, String main) {
    return java(name, "Kafka Streams", "4.4.0", pace, "streams", "barnabas.compat.streams." + main);
  }

  private static Suite streamsTool() {
    return java(
        "streams-tool",
        "kafka-streams-groups",
        "4.4.0",
        Pace.LONG,
        "kafka-tools",
        "barnabas.compat.streams.StreamsToolScenarios");
  }

  private static Suite streamsRights() {
    return java(
        "streams-rights",
        "Kafka Streams with minimal ACLs",
        "4.4.0",
        Pace.LONG,
        "streams",
        "barnabas.compat.streams.StreamsRightsScenarios");
  }

  private static Suite streamsProtocol(String name, String main) {
    Suite classic = streams(name, Pace.LONG, main);
    var command = new ArrayList<>(classic.command());
    command.add(1, "-D" + STREAMS_PROTOCOL + "=true");
    return new Suite(
        name,
        "Kafka Streams with the streams protocol",
        classic.version(),
        classic.pace(),
        classic.folder(),
        classic.preparation(),
        command);
  }

  private static Suite connect(String name, Pace pace, String main) {
    return java(name, "Kafka Connect", "4.4.0", pace, "connect", "barnabas.compat.connect." + main);
  }

  /// Between the broker and an Apache Kafka that the program starts beside it.
  private static Suite mirrorMaker() {
    return java(
        "mirror-maker",
        "MirrorMaker 2, to and from Apache Kafka",
        "4.4.0",
        Pace.LONG,
        "connect",
        "barnabas.compat.connect.MirrorScenarios");
  }

  private static Suite flink() {
    return java(
        "flink",
        "Apache Flink's Kafka connector",
        "5.0.0-2.2, Flink 2.2.1",
        Pace.LONG,
        "flink",
        "barnabas.compat.flink.FlinkScenarios");
  }

  /// A suite whose program is a class of this module, run with the jars that a POM names.
  ///
  /// @param folder under [#CLIENTS], with the POM
  static Suite java(
      String name, String client, String version, Pace pace, String folder, String main) {
    Path jars = Checkout.TARGET.resolve(folder).toAbsolutePath();
    return new Suite(
        name,
        client,
        version,
        pace,
        Checkout.TARGET,
        Optional.of(jars(CLIENTS.resolve(folder), jars)),
        jvm(classes() + ":" + jars + "/*", main));
  }

  /// Copies the jars that a folder's POM names. Those of the quick suites are copied together,
  /// since Maven takes longer to start than to copy them.
  public static Preparation jars(Path folder, Path jars) {
    if (isAggregated(folder)) {
      return copyJars(
          CLIENTS, jars.resolveSibling("${project.artifactId}"), jars.resolveSibling("quick-jars"));
    }
    return copyJars(folder, jars, jars.resolve("complete"));
  }

  private static boolean isAggregated(Path folder) {
    try {
      return Files.readString(CLIENTS.resolve("pom.xml"))
          .contains("<module>" + folder.getFileName() + "</module>");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Preparation copyJars(Path folder, Path jars, Path marker) {
    return new Preparation(
        marker,
        List.of(
            "mvn",
            "-q",
            "-B",
            "-ntp",
            "-f",
            folder.toAbsolutePath().toString(),
            "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies",
            "-DincludeScope=runtime",
            "-DoutputDirectory=" + jars));
  }

  public static List<String> jvm(String classPath, String main) {
    // The properties are for programs that start brokers of their own.
    return JavaProcess.command(
        256,
        classPath,
        "-Dcompat.root=" + Checkout.ROOT.toAbsolutePath(),
        "-Dcompat.target=" + Checkout.TARGET.toAbsolutePath(),
        main);
  }

  /// The class path of this module and the harness.
  public static String classes() {
    return location(Suites.class) + ":" + location(Program.class);
  }

  private static Path location(Class<?> type) {
    try {
      return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private Suites() {}
}
