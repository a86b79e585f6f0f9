package barnabas.application;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.client.ProducerRecord;
import barnabas.testkit.Barnabas;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the queue consumer against a real broker.
class QueueConsumerTest {
  private static final Duration SOON = Duration.ofSeconds(60);

  @Test
  void aQueueRetriesAReleasedTaskAndHoldsBackAScheduledOne(@TempDir Path folder) throws Exception {
    // Only a release makes a task available again.
    var keys =
        Map.of(
            "group.share.max.record.lock.duration.ms", "3600000",
            "group.share.record.lock.duration.ms", "3600000");
    Barnabas server = Barnabas.builder().configs(keys).inFolder(folder).start();
    try (Cluster cluster = Cluster.at("PLAINTEXT://" + server.bootstrapServers())) {
      work(cluster);
    } finally {
      server.close();
    }
  }

  private static void work(Cluster cluster) {
    cluster.admin().createTopic("tasks", 1).join();
    cluster.admin().alterGroup("workers", Map.of("share.auto.offset.reset", "earliest")).join();
    try (Producer producer = cluster.producer()) {
      var later = List.of(Task.deliverAt(Instant.parse("2999-01-01T00:00:00Z")));
      producer.send(new ProducerRecord("tasks", 0, ProducerRecord.NOW, null, null, later)).join();
      producer.send("tasks", "now").join();
    }

    try (QueueConsumer worker = cluster.queueConsumer(Map.of("group.id", "workers"))) {
      worker.subscribe("tasks");
      List<Task> first = worker.poll(SOON);
      assertThat(first).extracting(task -> task.record().text()).containsExactly("now");
      first.getFirst().renew().join();
      first.getFirst().release().join();

      Task second = worker.poll(SOON).getFirst();
      assertThat(second.attempt()).isEqualTo(2);
      second.accept().join();
      assertThat(worker.poll(Duration.ofMillis(50))).isEmpty();
    }
  }
}
