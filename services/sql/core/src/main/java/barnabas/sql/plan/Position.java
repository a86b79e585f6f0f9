package barnabas.sql.plan;

import barnabas.client.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A query's read position in one partition. Checkpoints and the catalogue store its string form.
///
/// @param offset the next one to read
/// @param streamTimeMs the highest ROWTIME so far; `Long.MIN_VALUE` at first
/// @param tableOffset the table's next offset, if a join reads the topic as a stream and as a table
/// @param epoch at least the leader epoch of the record before `offset`; -1 if unknown
/// @param tableEpoch the same for `tableOffset`
public record Position(
    TopicPartition partition,
    String topicId,
    long offset,
    long streamTimeMs,
    @Nullable Long tableOffset,
    int epoch,
    int tableEpoch) {
  private static final String NONE = "-";

  public Position(TopicPartition partition, String topicId, long offset, long streamTimeMs) {
    this(partition, topicId, offset, streamTimeMs, null, -1, -1);
  }

  public static Position parse(String text) {
    String[] words = text.split(" ", -1);
    return new Position(
        new TopicPartition(words[0], Integer.parseInt(words[1])),
        words[2],
        Long.parseLong(words[3]),
        Long.parseLong(words[4]),
        words.length > 5 && !words[5].equals(NONE) ? Long.valueOf(words[5]) : null,
        words.length > 6 ? Integer.parseInt(words[6]) : -1,
        words.length > 7 ? Integer.parseInt(words[7]) : -1);
  }

  Position withoutEpochs() {
    return new Position(partition, topicId, offset, streamTimeMs, tableOffset, -1, -1);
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
        + optionalFields();
  }

  private String optionalFields() {
    if (tableOffset != null) {
      return " " + tableOffset + " " + epoch + " " + tableEpoch;
    }
    return epoch < 0 ? "" : " " + NONE + " " + epoch;
  }
}
