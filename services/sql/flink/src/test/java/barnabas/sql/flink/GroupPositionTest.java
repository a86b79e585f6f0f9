package barnabas.sql.flink;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.application.Cluster;
import barnabas.application.Consumer;
import barnabas.application.Producer;
import barnabas.client.TopicPartition;
import barnabas.sql.engine.Job;
import barnabas.sql.engine.QueryCounters;
import barnabas.sql.topic.Topics;
import barnabas.testkit.Barnabas;
import barnabas.wire.ApiKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The offsets for which joins wait, with a real broker and Flink.
@Tag("slow")
@Timeout(120)
class GroupPositionTest {
  private static final int KEYS = 20;
  private static final List<String> STATEMENTS =
      List.of(
          "CREATE STREAM s (k STRING KEY, id INT) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON')",
          "CREATE TABLE t (k STRING PRIMARY KEY, n BIGINT) WITH (KAFKA_TOPIC='t', VALUE_FORMAT='JSON')",
          "CREATE TABLE t AS SELECT k, COUNT(*) AS n FROM s GROUP BY k");

  @Test
  @SuppressWarnings("try")
  void offsetsAreCommittedOnlyAfterTheResultsOfAllSubtasks(@TempDir Path folder) throws Exception {
    Configuration configuration =
        Configurations.of(
            folder,
            Map.of(
                "parallelism.default",
                "2",
                "state.backend.type",
                "hashmap",
                "taskmanager.memory.network.min",
                "8 mb",
                "taskmanager.memory.network.max",
                "8 mb",
                "io.tmp.dirs",
                folder.toString()));
    try (Barnabas broker = Barnabas.start();
        Cluster cluster = Cluster.at(broker.bootstrapServers());
        var topics = new Topics(cluster);
        Producer producer = cluster.producer();
        Consumer results = cluster.consumer(Map.of("auto.offset.reset", "earliest"));
        var flink =
            new MiniCluster(
                new MiniClusterConfiguration.Builder()
                    .setConfiguration(configuration)
                    .setNumSlotsPerTaskManager(2)
                    .setCommonBindAddress("127.0.0.1")
                    .build())) {
      broker.createTopic("s", 2);
      broker.createTopic("t", 1);
      broker.createTopic(QueryCounters.TOPIC, QueryCounters.PARTITIONS);
      for (int key = 0; key < KEYS; key++) {
        producer.send("s", "k" + key, "{}").join();
      }
      var inputEnds = topics.ends(topics.require("s").partitions()).join();
      var output = new TopicPartition("t", 0);
      results.assign(List.of(output));
      broker.on(ApiKey.END_TXN).delay(Duration.ofSeconds(2));
      var recipe =
          new Recipe(
              new Job("Q", STATEMENTS, true, List.of()),
              Map.of("bootstrap.servers", broker.bootstrapServers()),
              false);

      flink.start();
      flink
          .submitJob(Graph.of(recipe, 1, configuration, CheckpointFolder.of(configuration, "Q")))
          .join();
      while (!topics.committed(Job.group("Q")).get().equals(inputEnds)) {
        var _ = results.poll(Duration.ofMillis(20));
      }

      assertThat(topics.ends(List.of(output)).join().get(output))
          .as("the last stable offset")
          .isGreaterThanOrEqualTo(KEYS);
    }
  }
}
