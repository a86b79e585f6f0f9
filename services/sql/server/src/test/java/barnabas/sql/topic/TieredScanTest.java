package barnabas.sql.topic;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.application.Admin;
import barnabas.application.Cluster;
import barnabas.application.Producer;
import barnabas.client.ProducerRecord;
import barnabas.client.TopicPartition;
import barnabas.testkit.Barnabas;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class TieredScanTest {
  private static final TopicPartition REMOTE = new TopicPartition("old", 0);
  private static final TopicPartition LOCAL = new TopicPartition("recent", 0);
  private static final long EARLIEST_LOCAL = -4;

  @Test
  @Timeout(120)
  void localRecordsDoNotOvertakeThoseOfASlowStore(@TempDir Path store) {
    try (var broker = start(store);
        Cluster cluster = Cluster.at(broker.bootstrapServers());
        Admin admin = cluster.admin();
        Producer producer = cluster.producer(Map.of())) {
      var topics = new Topics(cluster);
      for (long timeMs = 0; timeMs < 8; timeMs++) {
        producer
            .send(
                new ProducerRecord(
                    timeMs % 2 == 0 ? "old" : "recent",
                    0,
                    timeMs,
                    null,
                    ByteBuffer.allocate(400_000),
                    List.of()))
            .join();
      }
      while (admin
              .<SortedMap<TopicPartition, Long>>ask(
                  (one, reply) -> one.listOffsets(Map.of(REMOTE, EARLIEST_LOCAL), reply))
              .join()
              .get(REMOTE)
          < 4) {
        broker.advance(Duration.ofSeconds(20));
      }
      List<TopicPartition> both = List.of(REMOTE, LOCAL);
      List<Long> times = new ArrayList<>();

      try (var merge =
          new TimestampMerge<>(
              topics,
              topics.at(both, 2),
              Topics.await(topics.ends(both)),
              Ending.STOPS,
              PlainRecord::new)) {
        while (merge.await() instanceof PlainRecord next) {
          times.add(next.timeMs());
        }
      }

      assertThat(times).containsExactly(2L, 3L, 4L, 5L, 6L, 7L);
    }
  }

  private static Barnabas start(Path store) {
    return Barnabas.builder()
        .config("remote.log.storage.url", store.toString())
        .config("remote.log.manager.fetch.max.bytes.per.second", "5000000")
        .config("remote.fetch.max.wait.ms", "1")
        .topic(
            "old",
            1,
            Map.of(
                "remote.storage.enable", "true", "local.retention.ms", "1", "retention.ms", "-1"))
        .topic("recent", 1, Map.of("retention.ms", "-1"))
        .start();
  }
}
