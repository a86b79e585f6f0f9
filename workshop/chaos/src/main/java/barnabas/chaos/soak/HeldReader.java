package barnabas.chaos.soak;

import java.util.Collections;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/// Reads [Source#HELD] far less often than its retention would allow, and must still get each
/// record. Owned by its workload's thread.
final class HeldReader {
  static final String GROUP = "holder";
  static final long RETENTION_MS = 10_000;

  private final Sequence sequence = new Sequence();
  private final KafkaConsumer<String, String> consumer;
  private final Source source;
  private final Turnovers turnovers;
  private long startOffset;

  HeldReader(SoakCluster cluster, Source source, Turnovers turnovers) {
    this.consumer = cluster.consumer("group.id=" + GROUP);
    this.source = source;
    this.turnovers = turnovers;
  }

  void catchUp() throws Exception {
    if (consumer.assignment().isEmpty()) {
      Replays.assign(consumer, Source.HELD);
    }
    // A hold that never released its records would pass the other check.
    long start = Collections.min(consumer.beginningOffsets(consumer.assignment()).values());
    if (start > startOffset) {
      startOffset = start;
      turnovers.add(Turnovers.Kind.RELEASES_OF_A_HOLD);
    }
    int end = source.sent();
    Replays.read(
        consumer,
        record -> sequence.add(Numbered.parse(record.value())),
        () -> sequence.hasReached(end));
    consumer.commitSync();
  }
}
