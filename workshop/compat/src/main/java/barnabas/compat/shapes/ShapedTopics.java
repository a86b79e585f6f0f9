package barnabas.compat.shapes;

import static barnabas.compat.harness.JavaCluster.text;
import static barnabas.compat.harness.Scenarios.RECOVERY_S;
import static barnabas.compat.harness.Scenarios.check;
import static java.util.Objects.requireNonNull;

import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Checkout;
import barnabas.compat.harness.DynamicConfigs;
import barnabas.compat.harness.JavaCluster;
import barnabas.compat.harness.ThreeNodes;
import barnabas.harness.Program;
import barnabas.harness.Wait;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// A compacted and an ordinary topic, whose partitions have all [Shape]s. Owned by one thread.
final class ShapedTopics {
  private static final int DAMAGED_NODE = 1;

  private final String prefix;
  private final List<ShapedLog> logs = new ArrayList<>();
  private String bootstrap;

  ShapedTopics(String bootstrap, String prefix) {
    this.bootstrap = bootstrap;
    this.prefix = prefix;
  }

  String bootstrap() {
    return bootstrap;
  }

  List<String> names() {
    return List.of(name(false), name(true));
  }

  List<ShapedLog> logs() {
    return logs;
  }

  /// Creates the topics on a single broker, with one partition for each shape.
  void create() throws ExecutionException, InterruptedException {
    try (Admin admin = cluster().admin()) {
      // Apache Kafka would allocate its cleaner's buffer again, which a small heap can't hold.
      if (!Broker.isKafka()) {
        shortenCleanerBackoff(admin);
      }
      admin.createTopics(List.of(topic(false), topic(true))).all().get();
      awaitModel(write(admin, 0));
    }
  }

  /// Imports the topics into a Barnabas cluster, and writes each shape to two more partitions
  /// there. The leader's copy of the last one is damaged, and repaired from the other replicas.
  void importAndRepair(ThreeNodes nodes)
      throws IOException, ExecutionException, InterruptedException {
    for (String verb : List.of("--once", "finish")) {
      String command =
          "./barnabas import %s --from %s -b %s --topics %s-* --replication-factor 3"
              .formatted(verb, bootstrap, nodes.bootstrap(), prefix);
      Program.mustRun(Checkout.ROOT, List.of(command.split(" ")));
    }
    bootstrap = nodes.bootstrap();
    shortenCleanerBackoff(nodes.admin());
    for (boolean compacted : List.of(false, true)) {
      int count = shapes(compacted).size();
      var more =
          NewPartitions.increaseTo(3 * count, Collections.nCopies(2 * count, ThreeNodes.IDS));
      nodes.admin().createPartitions(Map.of(name(compacted), more)).all().get();
      nodes.awaitLeaders(name(compacted), 3 * count);
    }
    write(nodes.admin(), 1);
    List<ShapedLog> last = write(nodes.admin(), 2);
    awaitModel(logs);
    damageAndRepair(nodes, last);
  }

  private void damageAndRepair(ThreeNodes nodes, List<ShapedLog> damaged)
      throws IOException, ExecutionException, InterruptedException {
    Map<String, TopicDescription> topics =
        nodes.admin().describeTopics(names()).allTopicNames().get();
    nodes.stop(DAMAGED_NODE);
    Map<Path, byte[]> segments = new HashMap<>();
    for (ShapedLog log : damaged) {
      TopicPartition partition = log.partition();
      Path segment =
          largestSegment(
              nodes,
              requireNonNull(topics.get(partition.topic())).topicId()
                  + "."
                  + partition.partition());
      byte[] bytes = Files.readAllBytes(segment);
      bytes[bytes.length - 1] ^= 1;
      segments.put(Files.write(segment, bytes), bytes);
    }
    nodes.makeWhole();
    // A leader finds the damage when it is read, and may hand the partition over for the repair.
    electPreferredLeaders(nodes);
    awaitModel(damaged);
    segments.forEach(
        (path, bytes) -> nodes.await("the repair of " + path, () -> isReplaced(path, bytes)));
    electPreferredLeaders(nodes);
  }

  private static Path largestSegment(ThreeNodes nodes, String folder) {
    return Stream.of(0, 1)
        .map(index -> nodes.directory(DAMAGED_NODE, index).resolve(folder).toFile())
        .filter(File::isDirectory)
        .flatMap(each -> Stream.of(each.listFiles()))
        .max(Comparator.comparingLong(File::length))
        .orElseThrow()
        .toPath();
  }

  private static boolean isReplaced(Path segment, byte[] damaged) {
    try {
      return !Arrays.equals(Files.readAllBytes(segment), damaged);
    } catch (NoSuchFileException merged) {
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void electPreferredLeaders(ThreeNodes nodes) {
    nodes.await(
        "the preferred leaders",
        () -> {
          nodes.admin().electLeaders(ElectionType.PREFERRED, null).partitions().get();
          return nodes.admin().describeTopics(names()).allTopicNames().get().values().stream()
              .flatMap(topic -> topic.partitions().stream())
              .allMatch(each -> each.replicas().getFirst().equals(each.leader()));
        });
  }

  /// @param round counts the partitions that each shape has so far
  private List<ShapedLog> write(Admin admin, int round)
      throws ExecutionException, InterruptedException {
    List<ShapedLog> written = new ArrayList<>();
    try (var writer = new ShapeWriter(cluster(), admin)) {
      for (boolean compacted : List.of(true, false)) {
        int index = round * shapes(compacted).size();
        for (Shape shape : shapes(compacted)) {
          written.add(writer.write(shape, new TopicPartition(name(compacted), index++)));
        }
      }
    }
    logs.addAll(written);
    return written;
  }

  /// Waits for compaction or repair.
  private void awaitModel(List<ShapedLog> awaited) {
    try (var consumer = cluster().consumer("model", Map.of("fetch.max.wait.ms", 1))) {
      for (ShapedLog log : awaited) {
        List<String> expected = log.expected(IsolationLevel.READ_UNCOMMITTED);
        if (!Wait.poll(
            Duration.ofSeconds(RECOVERY_S),
            Duration.ofMillis(200),
            () -> read(consumer, log.partition()).equals(expected))) {
          throw new AssertionError(
              "%s has %s, expected %s"
                  .formatted(log.shape(), read(consumer, log.partition()), expected));
        }
      }
    }
  }

  /// The partition's records, up to an error.
  private static List<String> read(
      KafkaConsumer<byte[], byte[]> consumer, TopicPartition partition) {
    List<String> read = new ArrayList<>();
    consumer.assign(List.of(partition));
    consumer.seekToBeginning(List.of(partition));
    long end = requireNonNull(consumer.endOffsets(List.of(partition)).get(partition));
    long deadlineNanos = System.nanoTime() + JavaCluster.DEADLINE.toNanos();
    try {
      while (consumer.position(partition) < end) {
        check(
            System.nanoTime() < deadlineNanos,
            "the position does not reach the end of " + partition);
        for (var each : consumer.poll(Duration.ofMillis(100))) {
          read.add(
              ShapedLog.summary(
                  Long.toString(each.offset()),
                  text(each.key()),
                  each.value() == null ? "" : text(each.value())));
        }
      }
    } catch (KafkaException damage) {
      read.add(damage.toString());
    }
    return read;
  }

  private NewTopic topic(boolean compacted) {
    String bytes = Integer.toString(ShapeWriter.SEGMENT_BYTES);
    var configs = new HashMap<>(Map.of("segment.bytes", bytes, "max.message.bytes", bytes));
    if (compacted) {
      configs.put("cleanup.policy", "compact,delete");
      configs.put("min.cleanable.dirty.ratio", "0");
      configs.put("max.compaction.lag.ms", "1000");
      configs.put("delete.retention.ms", "0");
    }
    return new NewTopic(name(compacted), shapes(compacted).size(), (short) 1).configs(configs);
  }

  private static void shortenCleanerBackoff(Admin admin)
      throws ExecutionException, InterruptedException {
    var brokers = new ConfigResource(ConfigResource.Type.BROKER, "");
    DynamicConfigs.set(admin, brokers, Map.of("log.cleaner.backoff.ms", "200")).get();
  }

  /// Apache Kafka does not remove a tombstone at a log's end.
  private static List<Shape> shapes(boolean compacted) {
    return Stream.of(Shape.values())
        .filter(each -> each.compacted == compacted)
        .filter(each -> each != Shape.GAP_AT_THE_END || !Broker.isKafka())
        .toList();
  }

  private String name(boolean compacted) {
    return cluster().named(compacted ? "compacted" : "ordinary");
  }

  private JavaCluster cluster() {
    return new JavaCluster(bootstrap, prefix);
  }
}
