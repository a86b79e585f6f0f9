package barnabas.sql.plan;

import barnabas.client.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A query's read position in one partition. Checkpoints and the catalogue store its string form.
///
/// @param offset the next one to read
/// @param streamTimeMs the highest ROWTIME so far; `Long.MIN_VALUE` at first
/// @param tableOffset the table's next offset, if a join reads the topic as a stream and as a table
public record Position(
    TopicPartition partition,
    String topicId,
    long offset,
    long streamTimeMs,
    @Nullable Long tableOffset) {

  public Position(TopicPartition partition, String topicId, long offset, long streamTimeMs) {
    this(partition, topicId, offset, streamTimeMs, null);
  }

  public static Position parse(String text) {
    String[] words = text.split(" ", -1);
    return new Position(
        new TopicPartition(words[0], Integer.parseInt(words[1])),
        words[2],
        Long.parseLong(words[3]),
        Long.parseLong(words[4]),
        words.length > 5 ? Long.valueOf(words[5]) : null);
  }

  @Override
  public String toString() {
    return partition.topic()
        + " "
        + partition.partition()
        + " "
        + topicId
        + " "
        + offset
        + " "
        + streamTimeMs
        + (tableOffset == null ? "" : " " + tableOffset);
  }
}
