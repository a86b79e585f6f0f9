package barnabas.tools.backup;

import barnabas.client.TopicPartition;
import barnabas.metadata.image.TierConfigs;
import barnabas.tools.CommandResult;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/// Real clusters that share a folder as their remote store.
abstract class TieredClusters {
  static final String TIERED =
      " --config remote.storage.enable=true --config local.retention.bytes=0";

  @TempDir Path folder;
  private final List<TestCluster> clusters = new ArrayList<>();

  @AfterEach
  void stop() {
    clusters.forEach(TestCluster::close);
  }

  /// @param more keys and values
  TestCluster start(String id, int nodes, String... more) throws Exception {
    Map<String, String> settings =
        new TreeMap<>(
            Map.of(
                "cluster.id",
                id,
                TierConfigs.URL,
                store().toString(),
                "remote.log.manager.task.interval.ms",
                "50",
                "remote.log.state.interval.ms",
                "50",
                "log.segment.delete.delay.ms",
                "0"));
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    clusters.add(new TestCluster(folder.resolve(id), nodes, settings));
    return clusters.getLast();
  }

  static void upload(TestCluster cluster, String topic, String... records) {
    cluster.run("topics create " + topic + TIERED).done();
    cluster.produce(topic, records);
    awaitUpload(cluster, topic, records.length);
  }

  static void expire(TestCluster cluster, String topic) {
    cluster.run("topics alter " + topic + " --config retention.bytes=0 --force").done();
    cluster.await("retention", () -> listOffset(cluster, topic, -2) == 1);
  }

  static void awaitUpload(TestCluster cluster, String topic, long end) {
    cluster.await("the upload", () -> listOffset(cluster, topic, -5) == end - 1);
  }

  static long listOffset(TestCluster cluster, String topic, long timestamp) {
    var partition = new TopicPartition(topic, 0);
    SortedMap<TopicPartition, Long> offsets =
        cluster
            .endpoint()
            .ask((one, reply) -> one.listOffsets(Map.of(partition, timestamp), reply));
    return offsets.getOrDefault(partition, -1L);
  }

  CommandResult rebuild(TestCluster cluster, String options) {
    return cluster.run("cluster rebuild " + store() + options);
  }

  String plan() {
    return rebuild(clusters.getFirst(), " --json").out();
  }

  Path store() {
    return folder.resolve("store");
  }

  List<Path> objects(String clusterId, String suffix) {
    return walk(store().resolve(clusterId).toFile())
        .filter(each -> each.toString().endsWith(suffix))
        .sorted()
        .toList();
  }

  /// `Files.walk` fails if a broker deletes a file meanwhile.
  static Stream<Path> walk(File file) {
    return file.listFiles() instanceof File[] entries
        ? Stream.of(entries).flatMap(TieredClusters::walk)
        : Stream.of(file.toPath());
  }
}
