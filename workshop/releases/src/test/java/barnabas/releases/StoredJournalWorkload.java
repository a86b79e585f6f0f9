package barnabas.releases;

import barnabas.harness.CloudVolume;
import barnabas.harness.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Saturates a node's volume, so that acknowledged records are only in the journal.
final class StoredJournalWorkload {
  static final String TOPIC = "journaled";
  static final int PARTITIONS = 3;

  /// So slow that one producer keeps the journal busy, and sorting waits.
  static final CloudVolume.Type VOLUME = new CloudVolume.Type(4, 3_000, 700, "xfs");

  /// Finds each [#label].
  static final Pattern LABEL = Pattern.compile("<record \\d+>");

  /// The file beside the log directory with the number of acknowledged records.
  static final String ACKNOWLEDGED = "acknowledged.txt";

  /// About 24 MB: several files of the journal, and several segments of each partition.
  private static final int RECORDS = 3_200;

  private static final int SEGMENT_BYTES = 3 << 20;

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

  /// Plays the workload, and ends the node while its journal is still busy.
  static void play(Node node, Path directory, boolean killed)
      throws IOException, InterruptedException, ExecutionException {
    Map<String, Object> connection = Map.of("bootstrap.servers", Release.address(node));
    try (Admin admin = Admin.create(connection)) {
      var configs = Map.of("retention.ms", "-1", "segment.bytes", String.valueOf(SEGMENT_BYTES));
      var topic = new NewTopic(TOPIC, PARTITIONS, (short) 1).configs(configs);
      admin.createTopics(List.of(topic)).all().get();
    }
    Map<String, Object> settings = new HashMap<>(connection);
    settings.put("batch.size", 64 << 10);
    try (var producer = StoredClusterWorkload.producer(settings)) {
      List<Future<?>> sent = new ArrayList<>();
      for (int number = 0; number < RECORDS; number++) {
        sent.add(
            producer.send(new ProducerRecord<>(TOPIC, number % PARTITIONS, null, value(number))));
      }
      for (Future<?> record : sent) {
        record.get();
      }
      if (killed) {
        node.kill();
      } else {
        Release.stopCleanly(node);
      }
    }
    Files.writeString(directory.resolveSibling(ACKNOWLEDGED), RECORDS + "\n");
  }
}
