package barnabas.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TieredTopicTest {
  private static final TopicPartition PARTITION = new TopicPartition("history", 0);

  @ParameterizedTest
  @CsvSource({"1, false", "1, true", "3, false", "3, true"})
  @Timeout(120)
  void recordsThatAreOnlyInTheFolderAreRead(int nodes, boolean onDisk, @TempDir Path store)
      throws Exception {
    var configs =
        Map.of("remote.storage.enable", "true", "local.retention.ms", "1000", "retention.ms", "-1");
    var builder = onDisk ? Barnabas.builder().inTemporaryFolder() : Barnabas.builder();
    try (var broker =
            builder
                .nodes(nodes)
                .config("remote.log.storage.url", store.toUri().toString())
                .topic("history", 1, configs)
                .start();
        var admin = Clients.admin(broker);
        var producer = Clients.producer(broker)) {
      Clients.send(producer, "history", "a", "b", "c");

      var localStart = Map.of(PARTITION, OffsetSpec.earliestLocal());
      var start = broker.now();
      while (admin.listOffsets(localStart).partitionResult(PARTITION).get().offset() < 3) {
        assertThat(broker.now()).isBefore(start.plus(Duration.ofMinutes(5)));
        broker.advance(Duration.ofSeconds(20));
      }

      try (var consumer = Clients.consumer(broker, "readers")) {
        consumer.assign(List.of(PARTITION));
        assertThat(Clients.values(consumer, 3)).containsExactly("a", "b", "c");
      }
    }
  }
}
