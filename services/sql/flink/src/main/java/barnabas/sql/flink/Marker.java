package barnabas.sql.flink;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.application.Received;
import barnabas.client.CommittedOffset;
import barnabas.client.ProducerRecord;
import barnabas.client.TopicPartition;
import barnabas.record.Header;
import barnabas.sql.engine.QueryCounters;
import barnabas.sql.engine.Result;
import barnabas.sql.type.Values;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/// The progress record of a query's sink. It is committed atomically with the records that it
/// counts, both in the offset metadata of the writer's group and in [QueryCounters#TOPIC], where it
/// outlives that offset.
///
/// @param count the number of results that the writer has processed, including errors
record Marker(long count, QueryCounters counters) {
  static final Marker NONE = new Marker(0, QueryCounters.NONE);

  /// An offset needs a partition that exists. This one is empty, and the offset always 0.
  static final TopicPartition PARTITION = new TopicPartition(QueryCounters.TOPIC, 1);

  private static final String HEADER = "marker";

  /// The latest problems are omitted, because offset metadata is limited in size.
  CommittedOffset offset() {
    String counts =
        count
            + " "
            + counters.rows()
            + " "
            + counters.unreadable()
            + " "
            + counters.failed()
            + " "
            + counters.dropped();
    return new CommittedOffset(0, -1, counts);
  }

  static Marker of(CommittedOffset offset) {
    long[] counts =
        Stream.of(offset.metadata().split(" ", -1)).mapToLong(Long::parseLong).toArray();
    return new Marker(
        counts[0], new QueryCounters(counts[1], counts[2], counts[3], counts[4], List.of()));
  }

  ProducerRecord record(String key) {
    return new ProducerRecord(
        QueryCounters.TOPIC,
        0,
        ProducerRecord.NOW,
        UTF_8.encode(key),
        ByteBuffer.wrap(counters.bytes()),
        List.of(new Header(HEADER, UTF_8.encode(Long.toString(count)))));
  }

  /// @return [#NONE] for a tombstone
  static Marker of(Received record) {
    for (Header header : record.headers()) {
      if (header.key().equals(HEADER) && header.value() != null && record.value() != null) {
        long count = Long.parseLong(UTF_8.decode(header.value().duplicate()).toString());
        return new Marker(count, QueryCounters.of(Values.bytes(record.value())));
      }
    }
    return NONE;
  }

  Marker withRow() {
    return new Marker(count + 1, counters.withRow());
  }

  Marker with(Result result) {
    return new Marker(count + 1, counters.with(result));
  }
}
