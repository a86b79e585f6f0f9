package barnabas.compat.heap;

import static barnabas.compat.heap.LoadedBroker.times;
import static barnabas.compat.heap.LoadedBroker.together;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.Scenarios;
import barnabas.compat.heap.LoadedBroker.Load;
import barnabas.harness.Program;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Kafka's share consumers, with default limits, on backlogs of large records.
record QueueLoads(LoadedBroker broker) {
  private static final int PARTITIONS = 24;

  /// Creates the queues while groups can still be created, and then writes their backlogs.
  List<Load> prepare() throws Exception {
    broker.createTopic("jobs", PARTITIONS, Map.of());
    broker.createTopic("failing", PARTITIONS, Map.of());
    broker.createTopic("dlq.failing", 1, Map.of("errors.deadletterqueue.group.enable", "true"));
    broker.configureGroup("jobs", Map.of("share.auto.offset.reset", "earliest"));
    broker.configureGroup(
        "failing",
        Map.of(
            "share.auto.offset.reset",
            "earliest",
            "errors.deadletterqueue.topic.name",
            "dlq.failing",
            "errors.deadletterqueue.copy.record.enable",
            "true"));
    together(List.of(() -> open("jobs"), () -> open("failing")));

    int jobs = 1_440;
    write("jobs", "none", jobs, 100_000, 0);
    write("failing", "zstd", PARTITIONS, 2_000_000, 0);
    write("failing", "zstd", 1, 1, 1_200_000);
    return List.of(
        () -> work("jobs", 12, jobs, AcknowledgeType.ACCEPT),
        () -> {
          work("failing", 4, PARTITIONS + 1, AcknowledgeType.REJECT);
          awaitDeadLetters(PARTITIONS + 1);
        });
  }

  private void open(String queue) throws Exception {
    write(queue, "none", PARTITIONS, 1, 0);
    work(queue, 1, PARTITIONS, AcknowledgeType.ACCEPT);
  }

  private void write(String topic, String compression, int count, int valueBytes, int headerCount)
      throws Exception {
    List<Header> headers = Collections.nCopies(headerCount, new RecordHeader("", new byte[0]));
    byte[] value = new byte[valueBytes];
    try (var producer = broker.producer(compression)) {
      var sent =
          IntStream.range(0, count)
              .mapToObj(
                  i ->
                      producer.send(
                          new ProducerRecord<>(
                              topic, i % PARTITIONS, (byte[]) null, value, headers)))
              .toList();
      for (var each : sent) {
        each.get();
      }
    }
  }

  private void work(String queue, int workers, int records, AcknowledgeType outcome)
      throws Exception {
    Set<String> done = ConcurrentHashMap.newKeySet();
    var left = new CountDownLatch(records);
    var settings =
        broker.settings(Map.of("group.id", queue, "share.acknowledgement.mode", "explicit"));
    Load worker =
        () -> {
          try (var consumer =
              new KafkaShareConsumer<>(
                  settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(queue));

            while (!left.await(20, TimeUnit.MILLISECONDS)) {
              for (var record : consumer.poll(Duration.ZERO)) {
                consumer.acknowledge(record, outcome);
                if (done.add(record.partition() + "-" + record.offset())) {
                  left.countDown();
                }
              }
            }
            consumer.commitSync();
          }
        };
    lowerPriority();
    times(workers, worker).run();
  }

  /// Of this thread and those that it starts, on Linux. Share consumers spin while they wait, and
  /// would starve the broker's collector.
  private static void lowerPriority() throws IOException {
    Path self = Path.of("/proc/thread-self");
    if (Files.exists(self)) {
      String id = Files.readSymbolicLink(self).getFileName().toString();
      assertThat(Program.run(Path.of("."), "", List.of("renice", "-n", "10", "-p", id)).code())
          .isZero();
    }
  }

  private void awaitDeadLetters(int count) throws Exception {
    Scenarios.await("the dead letters", 120, () -> broker.endOffset("dlq.failing") >= count);
    HttpResponse<String> response;
    do {
      response = broker.http("/console/api/v1/queues/failing/dead-letters", "");
      assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    } while (Cli.JSON.readTree(response.body()).path("letters").size() < count);
    assertThat(response.body()).contains("too many headers");
  }
}
