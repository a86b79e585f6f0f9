package barnabas.console;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.application.Cluster;
import barnabas.application.Producer;
import barnabas.client.ProducerRecord;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TieredTopicTest {
  @Test
  void listsCauseNoDownloadAndASearchWaitsForASlowOne(@TempDir Path data, @TempDir Path store)
      throws Exception {
    var settings =
        Map.of(
            "remote.log.storage.url",
            store.toString(),
            "remote.log.manager.task.interval.ms",
            "50",
            "remote.log.manager.fetch.max.bytes.per.second",
            "1000000",
            "remote.fetch.max.wait.ms",
            "1",
            "log.initial.task.delay.ms",
            "0",
            "log.retention.check.interval.ms",
            "50");
    try (var node = SingleNode.start(data, settings);
        Cluster cluster = node.cluster();
        Producer producer = cluster.producer(Map.of())) {
      ApiClient api = node.api();
      api.send(
              "POST topics",
              "{'name':'old','partitions':1,'settings':{'remote.storage.enable':'true','local.retention.ms':'1'}}")
          .done();
      for (int i = 0; i < 5; i++) {
        producer
            .send(
                new ProducerRecord(
                    "old",
                    0,
                    System.currentTimeMillis(),
                    null,
                    ByteBuffer.allocate(70_000),
                    List.of()))
            .join();
      }

      api.once("topics/old", answer -> answer.text().contains("\"onlyRemoteOffsets\":5"));

      assertThat(api.get("topics").toString()).containsPattern("\"remoteBytes\":35\\d{4}");
      assertThat(api.get("topics/old").toString()).contains("\"gets\":0");
      // A page ends after a time, so the number of pages depends on the machine.
      List<Long> offsets = new ArrayList<>();
      JsonNode page = api.get("topics/old/records?order=oldest");
      while (true) {
        assertThat(page.path("records")).as("the records of %s", page).isNotEmpty();
        page.path("records").forEach(each -> offsets.add(each.path("offset").asLong()));
        if (page.path("remainingOffsets").asLong() == 0) {
          break;
        }
        page = api.get("topics/old/records?order=oldest&cursor=" + page.path("cursor").asText());
      }
      assertThat(offsets).containsExactly(0L, 1L, 2L, 3L, 4L);
    }
  }
}
