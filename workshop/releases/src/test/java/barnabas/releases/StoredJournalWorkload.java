package barnabas.releases;

import barnabas.harness.Node;
import barnabas.harness.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Fills the journal of a node with acknowledged records that are in no segment, and kills the
/// node. A reclaim begins when half of the ring is in use, so `strace` stalls the writes to the
/// segments, as a slow disk would.
final class StoredJournalWorkload {
  static final String TOPIC = "journaled";
  static final int PARTITIONS = 3;
  static final String SMALLEST_RING = "log.journal.bytes=4194304";

  /// Finds each [#label].
  static final Pattern LABEL = Pattern.compile("<record \\d+>");

  /// The file beside the log directory with the number of acknowledged records.
  static final String ACKNOWLEDGED = "acknowledged.txt";

  /// Enough for more than two and a half laps, so that the journal starts in the middle of the
  /// ring.
  private static final int RECORDS_BEFORE_STALL = 1_200;

  /// A record that waits this long has found no space in the ring.
  private static final int FULL_AFTER_S = 10;

  private StoredJournalWorkload() {}

  /// How the value of a record begins. Records are numbered from 0, and go to the partitions in
  /// turn.
  static String label(int number) {
    return "<record " + number + ">";
  }

  /// The sizes vary, so that groups have from one to four sectors.
  static String value(int number) {
    return label(number) + "x".repeat(number * 7_919 % 15_000);
  }

  /// Plays the workload, and kills the node.
  static void play(Node node, Path directory)
      throws IOException, InterruptedException, ExecutionException {
    Map<String, Object> connection = Map.of("bootstrap.servers", Release.address(node));
    try (Admin admin = Admin.create(connection)) {
      var topic = new NewTopic(TOPIC, PARTITIONS, (short) 1).configs(Map.of("retention.ms", "-1"));
      admin.createTopics(List.of(topic)).all().get();
    }
    var producer = StoredClusterWorkload.producer(connection);
    try {
      int acknowledged = send(producer, 0, RECORDS_BEFORE_STALL);
      Process strace = stallSegments(node, directory);
      try {
        acknowledged = send(producer, acknowledged, 2 * RECORDS_BEFORE_STALL);
        node.beginKill();
      } finally {
        strace.destroyForcibly();
      }
      node.kill();
      Files.writeString(directory.resolveSibling(ACKNOWLEDGED), acknowledged + "\n");
    } finally {
      producer.close(Duration.ZERO);
    }
  }

  /// Returns the number of the first record that is not acknowledged.
  private static int send(KafkaProducer<String, String> producer, int from, int to)
      throws InterruptedException, ExecutionException {
    for (int number = from; number < to; number++) {
      try {
        producer
            .send(new ProducerRecord<>(TOPIC, number % PARTITIONS, null, value(number)))
            .get(FULL_AFTER_S, TimeUnit.SECONDS);
      } catch (TimeoutException _) {
        return number;
      }
    }
    return to;
  }

  private static Process stallSegments(Node node, Path directory) throws IOException {
    String calls = "write,writev,pwrite64,pwritev";
    List<String> command = new ArrayList<>(List.of("strace", "-f", "-p", "" + node.pid()));
    command.addAll(List.of("--trace=" + calls, "--inject=" + calls + ":delay_enter=600s"));
    try (Stream<Path> files = Files.walk(directory)) {
      files
          .filter(
              file -> file.toString().endsWith(".log") && !file.getParent().endsWith("metadata"))
          .forEach(segment -> command.add("--trace-path=" + segment));
    }
    Path log = node.log().resolveSibling("strace.log");
    Process strace =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    Wait.until(
        "strace to attach; see " + log,
        Duration.ofMinutes(1),
        () -> Files.readString(log).contains(" attached"));
    return strace;
  }
}
