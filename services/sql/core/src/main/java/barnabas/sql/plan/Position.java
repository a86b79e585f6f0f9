package barnabas.sql.plan;

import barnabas.client.TopicPartition;

/// A query's read position in one partition. Checkpoints and the catalogue store its string form.
///
/// @param offset the next one to read
/// @param streamTimeMs the highest ROWTIME so far; `Long.MIN_VALUE` at first
public record Position(TopicPartition partition, String topicId, long offset, long streamTimeMs) {

  public static Position parse(String text) {
    String[] words = text.split(" ", -1);
    return new Position(
        new TopicPartition(words[0], Integer.parseInt(words[1])),
        words[2],
        Long.parseLong(words[3]),
        Long.parseLong(words[4]));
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
        + streamTimeMs;
  }
}
