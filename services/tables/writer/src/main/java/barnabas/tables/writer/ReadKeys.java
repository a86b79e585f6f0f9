package barnabas.tables.writer;

import barnabas.record.Record;
import barnabas.tables.columns.KafkaColumns;
import barnabas.tables.files.Upserts;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/// Reads the keys of records that a table already has, for an index that has lost its deletions.
///
/// @param end the table's position
record ReadKeys(Position end, RowMapper mapper, Upserts.Deletion target)
    implements TopicReader.Sink {

  /// @param offsets lack the partitions that were added later
  /// @param readers give a reader from a position up to the table's
  void readSince(List<Long> offsets, Function<Position, TopicReader> readers) {
    long[] starts = offsets.stream().mapToLong(Long::longValue).toArray();
    TopicReader topic = readers.apply(end.atMost(Arrays.copyOf(starts, end.offsets().size())));
    topic.readInto(this, () -> true);
    topic.requireNoFailure();
  }

  @Override
  public void add(int partition, Record record) {
    if (record.offset() < end.offsets().get(partition)
        && mapper.map(partition, record).key() instanceof ByteBuffer key) {
      target.add(partition, KafkaColumns.micros(record), key);
    }
  }

  @Override
  public boolean isFull() {
    return false;
  }
}
