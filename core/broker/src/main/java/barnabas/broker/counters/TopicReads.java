package barnabas.broker.counters;

import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Counts the data that one loop's connections have fetched, by topic. Owned by that loop.
public final class TopicReads {
  private final Map<Uuid, Counts> topics = new HashMap<>();

  /// Records of a topic go to a consumer.
  public void gave(Uuid topicId, long bytes, long records) {
    Counts counts = topics.computeIfAbsent(topicId, _ -> new Counts());
    counts.bytes += bytes;
    counts.records += records;
  }

  /// A topic was deleted.
  public void forget(Uuid topicId) {
    topics.remove(topicId);
  }

  /// The topics that have been fetched.
  public List<Uuid> topics() {
    return new ArrayList<>(topics.keySet());
  }

  /// The bytes that were fetched from a topic.
  public long bytes(Uuid topicId) {
    Counts counts = topics.get(topicId);
    return counts == null ? 0 : counts.bytes;
  }

  /// A topic's counters as they are now.
  public Read read(Uuid topicId) {
    Counts counts = topics.get(topicId);
    return counts == null ? new Read(0, 0) : new Read(counts.bytes, counts.records);
  }

  /// The data that was fetched from one topic.
  ///
  /// @param records the number of offsets in the fetched data; an upper bound for a compacted topic
  public record Read(long bytes, long records) {}

  private static final class Counts {
    private long bytes;
    private long records;
  }
}
