package barnabas.bench.embedded;

import barnabas.harness.ApacheKafka;
import barnabas.harness.Folders;
import barnabas.harness.Ports;
import barnabas.testkit.Barnabas;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;

/// A broker embedded in this JVM, as in a unit test. Owned by its creator.
interface TestBroker extends AutoCloseable {

  /// `bootstrap.servers`.
  String bootstrapServers();

  /// Deletes topics and groups, if the broker offers that.
  void clear();

  @Override
  void close() throws IOException;

  /// Starts one by the name of its contender, which has to be on the class path.
  static TestBroker start(String contender) throws ReflectiveOperationException, IOException {
    return switch (contender) {
      case "kafka" -> new Kafka();
      case "cluster" -> new Ours(Barnabas.cluster(3));
      default -> new Ours(Barnabas.start());
    };
  }

  /// The testkit's embedded broker.
  record Ours(Barnabas broker) implements TestBroker {
    @Override
    public String bootstrapServers() {
      return broker.bootstrapServers();
    }

    @Override
    public void clear() {
      broker.clear();
    }

    @Override
    public void close() {
      broker.close();
    }
  }

  /// Apache Kafka's server, formatted and started in this JVM like its own test kits: one combined
  /// broker and controller, in a temporary folder. It is called by reflection, since it is on the
  /// class path only in its own runs.
  final class Kafka implements TestBroker {
    private final Path folder = Files.createTempDirectory("kafka-in-test");
    private final String servers;
    private final Object server;

    Kafka() throws ReflectiveOperationException, IOException {
      servers = "127.0.0.1:" + Ports.free();
      Properties properties = properties(Ports.free());
      format(properties);
      Class<?> config = Class.forName("kafka.server.KafkaConfig");
      Class<?> time = Class.forName("org.apache.kafka.common.utils.Time");
      server =
          Class.forName("kafka.server.KafkaRaftServer")
              .getConstructor(config, time)
              .newInstance(
                  config.getMethod("fromProps", Properties.class).invoke(null, properties),
                  time.getField("SYSTEM").get(null));
      server.getClass().getMethod("startup").invoke(server);
    }

    private Properties properties(int controllerPort) {
      var properties = new Properties();
      properties.putAll(
          Map.of(
              "process.roles", "broker,controller",
              "node.id", "1",
              "controller.quorum.voters", "1@127.0.0.1:" + controllerPort,
              "listeners", "PLAINTEXT://" + servers + ",CONTROLLER://127.0.0.1:" + controllerPort,
              "controller.listener.names", "CONTROLLER",
              "listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
              "log.dirs", folder.resolve("data").toString(),
              "offsets.topic.replication.factor", "1",
              "offsets.topic.num.partitions", "1",
              "group.initial.rebalance.delay.ms", "0"));
      return properties;
    }

    private void format(Properties properties) throws ReflectiveOperationException, IOException {
      Path file = folder.resolve("server.properties");
      try (var out = Files.newOutputStream(file)) {
        properties.store(out, null);
      }
      String[] words = {
        "format", "--cluster-id", ApacheKafka.CLUSTER_ID, "--config", file.toString()
      };
      Class.forName("kafka.tools.StorageTool")
          .getMethod("execute", String[].class, PrintStream.class)
          .invoke(null, words, new PrintStream(new ByteArrayOutputStream()));
    }

    @Override
    public String bootstrapServers() {
      return servers;
    }

    /// It offers nothing of the kind.
    @Override
    public void clear() {}

    @Override
    public void close() throws IOException {
      try {
        server.getClass().getMethod("shutdown").invoke(server);
        server.getClass().getMethod("awaitShutdown").invoke(server);
      } catch (ReflectiveOperationException e) {
        throw new IOException(e);
      }
      Folders.delete(folder);
    }
  }
}
