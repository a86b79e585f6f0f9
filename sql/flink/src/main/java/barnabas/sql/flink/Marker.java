package barnabas.sql.flink;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.application.Received;
import barnabas.client.CommittedOffset;
import barnabas.client.ProducerRecord;
import barnabas.client.TopicPartition;
import barnabas.record.Header;
import barnabas.sql.engine.Result;
import barnabas.sql.engine.Tally;
import barnabas.sql.type.Values;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/// How far a writer has come. It is committed with the records that it counts: as an offset of the
/// writer's group, and beside its tally in [Tally#TOPIC], where it outlives that offset.
///
/// @param count of all results that the writer has dealt with, problems among them
record Marker(long count, Tally tally) {
  static final Marker NONE = new Marker(0, Tally.NONE);

  /// An offset needs a partition that exists. It says nothing about this one.
  static final TopicPartition PARTITION = new TopicPartition(Tally.TOPIC, 0);

  private static final String HEADER = "marker";

  /// The tally's problems are left out, because the metadata of an offset has little room.
  CommittedOffset offset() {
    String counts =
        tally.rows() + " " + tally.unreadable() + " " + tally.failed() + " " + tally.dropped();
    return new CommittedOffset(count, -1, counts);
  }

  static Marker of(CommittedOffset offset) {
    long[] counts =
        Stream.of(offset.metadata().split(" ", -1)).mapToLong(Long::parseLong).toArray();
    return new Marker(
        offset.offset(), new Tally(counts[0], counts[1], counts[2], counts[3], List.of()));
  }

  ProducerRecord record(String key) {
    return new ProducerRecord(
        Tally.TOPIC,
        ProducerRecord.ANY,
        ProducerRecord.NOW,
        UTF_8.encode(key),
        ByteBuffer.wrap(tally.bytes()),
        List.of(new Header(HEADER, UTF_8.encode(Long.toString(count)))));
  }

  /// @return [#NONE] for a tombstone
  static Marker of(Received record) {
    for (Header header : record.headers()) {
      if (header.key().equals(HEADER) && header.value() != null && record.value() != null) {
        long count = Long.parseLong(UTF_8.decode(header.value().duplicate()).toString());
        return new Marker(count, Tally.of(Values.bytes(record.value())));
      }
    }
    return NONE;
  }

  Marker with(Result result) {
    return new Marker(count + 1, tally.with(result));
  }
}
