package barnabas.sql.plan;

import barnabas.application.Received;
import barnabas.client.TopicPartition;
import barnabas.sql.format.Envelope;
import barnabas.sql.format.Format;
import barnabas.sql.topic.Ending;
import barnabas.sql.topic.PlainRecord;
import barnabas.sql.topic.TimestampMerge;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds the columns that a CREATE leaves to the [Envelope] of its topic's newest record. The
/// caller checks the permission to read the topic.
public record EnvelopeColumns(Topics topics) implements RegisteredColumns {
  /// The offsets to read at the end of a topic, which may have only tombstones and markers.
  private static final List<Integer> TAIL_COUNTS = List.of(16, 1_000, 100_000);

  @Override
  public List<Field> of(String topic, boolean key, Format format) {
    Received newest = newest(topics.require(topic).partitions(), key);
    ByteBuffer bytes = newest == null ? null : key ? newest.key() : newest.value();
    Envelope envelope = bytes == null ? null : Envelope.of(bytes);
    SqlType type = envelope == null ? null : envelope.columnsType(key);
    if (type != null) {
      return format.columns(type, key);
    } else if (key) {
      return List.of();
    }
    throw SqlRefusal.invalid(
        newest == null
            ? "The topic '%s' has no record to take the columns from. Declare them, or wait for a record."
                .formatted(topic)
            : "The newest record of '%s' has no valid \"schema\" to take the columns from. Declare them."
                .formatted(topic));
  }

  /// The newest record with a value.
  ///
  /// @param key whether to prefer one with a key, which a truncate event lacks
  private @Nullable Received newest(List<TopicPartition> partitions, boolean key) {
    Map<TopicPartition, Long> ends = Topics.await(topics.ends(partitions));
    Received newest = null;
    for (int i = 0; i < TAIL_COUNTS.size(); i++) {
      // A topic may have no keys at all, so the longest tail is not read for one.
      if (newest != null && (!key || newest.key() != null || i == TAIL_COUNTS.size() - 1)) {
        break;
      }
      int count = Math.max(TAIL_COUNTS.getFirst(), TAIL_COUNTS.get(i) / partitions.size());
      Map<TopicPartition, Long> starts = topics.starts(partitions);
      starts.replaceAll((each, start) -> Math.max(start, ends.getOrDefault(each, 0L) - count));
      try (var merge = new TimestampMerge<>(topics, starts, ends, Ending.STOPS, PlainRecord::new)) {
        while (merge.await() instanceof PlainRecord(Received record)) {
          boolean losesKey = key && record.key() == null && newest != null;
          newest = record.value() == null || losesKey ? newest : record;
        }
      }
    }
    return newest;
  }
}
