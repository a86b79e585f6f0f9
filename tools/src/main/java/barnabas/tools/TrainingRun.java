package barnabas.tools;

import barnabas.application.Admin;
import barnabas.application.Cluster;
import barnabas.application.Producer;
import barnabas.client.ProducerRecord;
import barnabas.host.Server;
import barnabas.host.config.LocalNodes;
import barnabas.host.config.StartRefused;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.EventCodec;
import barnabas.tools.output.Terminal;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Training run for the JVM's ahead-of-time cache. At build time, the launcher runs a broker, some
/// commands, a restart and a cluster's fail-over in one process. The JVM records which classes are
/// loaded and linked, and which methods are compiled.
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

  private static final int NODES = 3;
  private static final String TOPIC = "training";

  /// Enough for the code that runs once for each partition to be compiled, and for Metadata to be a
  /// large request.
  private static final int PARTITIONS = 3_000;

  /// Takes one argument: the data directory, which the broker creates. Further ones are beside it.
  public static void main(String[] args) throws IOException {
    int port = LocalNodes.freePort();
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
    try {
      restart(Path.of(args[0] + "-restarted"));
      failOver(Path.of(args[0] + "-cluster"));
    } catch (IOException | StartRefused | RuntimeException cause) {
      System.err.println("the cache lacks a restart or a fail-over: " + cause);
    }
    // The metadata log is too short for a snapshot.
    EventCodec.pieces(ClusterImage.EMPTY, 0).forEach(EventCodec::decode);
    System.exit(code);
  }

  /// Most starts find data, and run the code of recovery, which a first start does not.
  private static void restart(Path folder) throws IOException, StartRefused {
    for (int run = 0; run < 2; run++) {
      LocalNodes node = LocalNodes.of(1, 0);
      Server server = Server.start(node, folder, Map.of(), System.err::println).getFirst();
      try (Cluster cluster = Cluster.of(Map.of("bootstrap.servers", node.bootstrapServers()));
          Producer producer = cluster.producer()) {
        producer.send(record(0)).join();
      }
      server.stop();
    }
  }

  /// Writes to each of many partitions, before and after a node has gone.
  private static void failOver(Path folder) throws IOException, StartRefused {
    LocalNodes nodes = LocalNodes.of(NODES, 0);
    Map<String, String> settings =
        Map.of(
            "default.replication.factor",
            Integer.toString(NODES),
            "log.unload.replicas.threshold",
            "0");
    List<Server> servers = Server.start(nodes, folder, settings, System.err::println);
    try (Cluster cluster = Cluster.of(Map.of("bootstrap.servers", nodes.bootstrapServers()));
        Admin admin = cluster.admin();
        Producer producer = cluster.producer()) {
      admin.createTopic(TOPIC, PARTITIONS).join();
      writeToEach(producer);
      servers.getFirst().stopWithCluster();
      writeToEach(producer);
    }
  }

  private static void writeToEach(Producer producer) {
    producer.sendAll(PARTITIONS, TrainingRun::record).join();
  }

  private static ProducerRecord record(int partition) {
    return new ProducerRecord(
        TOPIC, partition, ProducerRecord.NOW, null, ByteBuffer.allocate(100), List.of());
  }

  private TrainingRun() {}
}
