package barnabas.sql.topic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.application.Cluster;
import barnabas.application.Producer;
import barnabas.client.ProducerRecord;
import barnabas.sql.engine.Dataflow;
import barnabas.sql.engine.Job;
import barnabas.sql.engine.Packet;
import barnabas.sql.engine.QueryReader;
import barnabas.sql.format.Registry;
import barnabas.sql.plan.Jobs;
import barnabas.sql.type.Language;
import barnabas.sql.type.Packed;
import barnabas.testkit.Barnabas;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The order in which a join reads a stream and a table that a query writes, on a real broker.
@Timeout(60)
class DisorderScanTest {
  private static final int ROWS = 3_000;
  private static final List<String> STATEMENTS =
      Stream.of(
              "CREATE STREAM s (k STRING KEY, id INT) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON')",
              "CREATE TABLE t (k STRING PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='t', VALUE_FORMAT='JSON')",
              "SELECT id, n FROM s JOIN t ON s.k = t.k EMIT CHANGES")
          .map(Language.V4::stored)
          .toList();

  /// Each subtask writes its share of the keys in timestamp order, one after the other.
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 7})
  void eachRowFollowsItsVersionAndTheTablesTimeDoesNotPassIt(int subtasks) {
    try (Barnabas broker = Barnabas.start();
        Cluster cluster = Cluster.at(broker.bootstrapServers())) {
      broker.createTopic("s", 2);
      broker.createTopic("t", 2);
      write(cluster, "s", IntStream.rangeClosed(1, ROWS));
      write(
          cluster,
          "t",
          IntStream.rangeClosed(1, subtasks)
              .flatMap(first -> IntStream.iterate(first, id -> id <= ROWS, id -> id + subtasks)));

      var stored = new boolean[ROWS + 1];
      long tableMs = 0;
      for (Read read : readAll(cluster)) {
        if (read.table) {
          stored[(int) read.timeMs] = true;
          tableMs = Math.max(tableMs, read.streamTimeMs);
        } else {
          assertThat(stored[(int) read.timeMs]).as("the version for %s", read).isTrue();
          assertThat(tableMs).as("the time that expires versions").isLessThanOrEqualTo(read.timeMs);
        }
      }
      assertThat(tableMs).isGreaterThan(ROWS / 2);
    }
  }

  /// An id is both the key and the timestamp.
  private static void write(Cluster cluster, String topic, IntStream ids) {
    try (Producer producer = cluster.producer()) {
      ids.mapToObj(
              id ->
                  new ProducerRecord(
                      topic,
                      ProducerRecord.ANY,
                      id,
                      UTF_8.encode("k" + id),
                      UTF_8.encode("{}"),
                      List.of()))
          .map(producer::send)
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  private static List<Read> readAll(Cluster cluster) {
    var job = new Job("J", STATEMENTS, false, List.of(), List.of("Q t"));
    List<Read> reads = new ArrayList<>();
    try (Dataflow flow = Jobs.plan(job, cluster, Registry.NONE);
        QueryReader reader = flow.intake(0, 1, List.of())) {
      while (reads.size() < 2 * ROWS) {
        Topics.await(reader.available());
        reader.advance(packet -> reads.add(Read.of(packet)));
      }
    }
    return reads;
  }

  private record Read(boolean table, long timeMs, long streamTimeMs) {
    static Read of(Packet packet) {
      var event = Packed.values(packet.payload());
      return new Read(
          "t".equals(event[3]), (long) requireNonNull(event[2]), (long) requireNonNull(event[6]));
    }
  }
}
