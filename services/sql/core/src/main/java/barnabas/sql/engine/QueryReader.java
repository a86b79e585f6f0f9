package barnabas.sql.engine;

import barnabas.client.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Reads a query's input topics in timestamp order. Owned by one thread, which it blocks only while
/// a table view catches up.
public interface QueryReader extends AutoCloseable {

  /// Processes some records.
  ///
  /// @return whether there were any
  /// @throws RuntimeException if the query can't continue, as when its topic is gone
  boolean advance(Packet.Output out);

  /// Completes on any thread when [#advance] is worth calling again, and at least twice a second.
  CompletableFuture<?> available();

  /// Up to which timestamp windows may close. `Long.MIN_VALUE` at first; only [#advance] raises it.
  long watermarkMs();

  /// Whether all that was there a moment ago has been read.
  boolean isIdle();

  /// Whether so much is unread that throughput matters more than latency.
  default boolean isCatchingUp() {
    return false;
  }

  /// The read positions for a checkpoint, one string per partition.
  List<String> positions();

  /// The next offset of each of its partitions.
  Map<TopicPartition, Long> offsets();

  @Override
  void close();
}
