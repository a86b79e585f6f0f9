package barnabas.chaos.volume;

import barnabas.harness.CloudVolume;
import barnabas.harness.Distribution;
import barnabas.harness.Folders;
import barnabas.harness.JavaProcess;
import barnabas.harness.LocalCluster;
import barnabas.harness.Node;
import barnabas.harness.Ports;
import barnabas.harness.Wait;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/// Nodes on a volume each, with a volatile write cache, and the writers of their topics. Owned by
/// the check's main thread.
final class VolumeCluster implements AutoCloseable {
  /// A sixth of gp3's bandwidth, so that two cores can saturate three.
  static final CloudVolume.Type SMALL_VOLUME = new CloudVolume.Type(20, 3_000, 700, "xfs");

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Path folder;
  private final int size;
  private final LocalCluster cluster;
  private final Admin admin;
  private final List<VolumeNode> nodes = new ArrayList<>();
  private final Map<Load, LoadWriter> writers = new EnumMap<>(Load.class);

  VolumeCluster(Path folder, int size) {
    this.folder = folder;
    this.size = size;
    cluster = LocalCluster.onFreePorts(size);
    admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
    JavaProcess.atTheEnd(cluster::close);
  }

  /// Mounts the volumes, starts the nodes and creates the topics.
  void form(String launcher, CloudVolume.Type type, Load... loads) throws Exception {
    for (int id = 1; id <= size; id++) {
      Path mount = folder.resolve("volume-" + id).toAbsolutePath();
      int port = Ports.free();
      List<String> settings =
          List.of(
              "log.dirs=" + mount.resolve("data"),
              "metrics.listener=127.0.0.1:" + port,
              "log.segment.bytes=" + (16 << 20),
              // In proportion, as the defaults are to gp3.
              "log.cache.bytes=" + type.bytesPerSecond(),
              "log.journal.bytes=" + 2 * type.bytesPerSecond(),
              "replica.lag.time.max.ms=5000");
      Path log = folder.resolve("broker-" + id + ".log");
      Node process = cluster.add(Distribution.withFile(Path.of(launcher)), log, "", settings);
      nodes.add(new VolumeNode(id, process, CloudVolume.mount(type, mount, true), mount, port));
    }
    start();
    await("all brokers are registered", () -> admin.describeCluster().nodes().get().size() == size);
    for (Load load : loads) {
      short replicas = (short) (load == Load.BULK_UNREPLICATED ? 1 : size);
      admin.createTopics(List.of(new NewTopic(load.name(), load.partitions, replicas))).all().get();
      writers.put(load, new LoadWriter(load, cluster.bootstrapServers()));
    }
  }

  List<VolumeNode> nodes() {
    return nodes;
  }

  Admin admin() {
    return admin;
  }

  /// Starts the nodes that are down, and does not wait for them.
  void start() throws IOException {
    cluster.start();
  }

  /// Runs these loads, and pauses the others.
  void write(List<Load> loads) {
    writers.forEach((load, writer) -> writer.setActive(loads.contains(load)));
  }

  /// Pauses all loads, and waits until their records are acknowledged and all replicas in sync.
  void settle() throws Exception {
    write(List.of());
    await(
        "all records are acknowledged",
        () -> writers.values().stream().allMatch(LoadWriter::isDrained));
    for (VolumeNode node : nodes) {
      await("node " + node.id() + " listens", () -> Ports.listens(node.metricsPort()));
    }
    for (Load load : writers.keySet()) {
      await(
          "all replicas are in sync",
          () -> partitions(load).stream().allMatch(it -> it.isr().containsAll(it.replicas())));
    }
    for (VolumeNode node : nodes) {
      node.requireNoErrors();
    }
  }

  List<TopicPartitionInfo> partitions(Load load) throws ExecutionException, InterruptedException {
    var topics = admin.describeTopics(List.of(load.name())).allTopicNames().get();
    return Objects.requireNonNull(topics.get(load.name())).partitions();
  }

  Map<TopicPartition, Long> acknowledged() {
    Map<TopicPartition, Long> all = new HashMap<>();
    writers.values().forEach(writer -> all.putAll(writer.acknowledged()));
    return all;
  }

  LoadReader reader() {
    return new LoadReader(cluster.bootstrapServers());
  }

  /// Reads all acknowledged records.
  void verify() {
    Map<TopicPartition, Long> ends = acknowledged();
    try (LoadReader reader = reader()) {
      reader.verify(ends);
    }
    System.out.printf(
        "%,d acknowledged records read%n", ends.values().stream().mapToLong(end -> end).sum());
  }

  void await(String what, Wait.Condition<Exception> condition) throws Exception {
    Wait.Condition<Exception> checked =
        () -> {
          cluster.requireNoExit();
          return condition.holds();
        };
    if (!Wait.poll(TIMEOUT, Duration.ofMillis(200), checked)) {
      throw new Violation(what, "not within a minute");
    }
  }

  /// Kills the nodes, and copies their data from the volumes.
  void keep() throws IOException {
    cluster.close();
    for (VolumeNode node : nodes) {
      Folders.copy(node.mount().resolve("data"), folder.resolve("kept-" + node.id()));
    }
  }

  @Override
  public void close() throws IOException {
    writers.values().forEach(LoadWriter::close);
    admin.close(Duration.ZERO);
    cluster.close();
    for (VolumeNode node : nodes) {
      node.volume().close();
    }
  }
}
