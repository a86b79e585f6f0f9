package barnabas.tables.writer;

import static barnabas.tables.columns.KafkaColumns.copy;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.client.TopicPartition;
import barnabas.record.Header;
import barnabas.record.Record;
import barnabas.sql.format.SchemaInference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// Reads the oldest and the newest committed records of a topic's partitions. Owned by one thread.
final class TopicSample implements TopicReader.Sink {
  private final List<Entry> entries = new ArrayList<>();
  private int recordsLeft;
  private long bytesLeft;

  /// A record, with its own copy of the bytes.
  record Entry(int partition, Record record) {}

  private TopicSample() {}

  static List<Entry> read(
      BlockingAdmin admin, TableConfig config, TopicBounds bounds, BooleanSupplier hasTime) {
    List<TopicPartition> filled =
        bounds.starts().keySet().stream()
            .filter(
                each ->
                    bounds.starts().getOrDefault(each, 0L) < bounds.ends().getOrDefault(each, 0L))
            .sorted()
            .limit(SchemaInference.SAMPLE_PARTITIONS_MAX)
            .toList();
    var sample = new TopicSample();
    for (TopicPartition partition : filled) {
      long next = bounds.starts().getOrDefault(partition, 0L);
      long tail =
          bounds.ends().getOrDefault(partition, 0L)
              - SchemaInference.SAMPLE_RECORDS_MAX / filled.size();
      for (long from : new long[] {next, tail}) {
        // The other partitions begin at their ends.
        Map<TopicPartition, Long> starts = new TreeMap<>(bounds.ends());
        starts.put(partition, Math.max(next, from));
        var part = new TopicBounds(bounds.id(), bounds.epochs(), starts, bounds.ends());
        var reader = new TopicReader(admin, config, part, Position.parse(""), Losses.ignored());
        sample.recordsLeft = SchemaInference.SAMPLE_RECORDS_MAX / filled.size();
        sample.bytesLeft = SchemaInference.SAMPLE_BYTES_MAX / filled.size();
        reader.readInto(sample, hasTime);
        reader.requireNoFailure();
        next = reader.position(0, Map.of()).offsets().get(partition.partition());
        if (reader.isAtEnd()) {
          break;
        }
      }
    }
    return sample.entries;
  }

  @Override
  public void add(int partition, Record record) {
    List<Header> headers =
        record.headers().stream().map(each -> new Header(each.key(), copy(each.value()))).toList();
    entries.add(
        new Entry(
            partition,
            new Record(
                record.offset(),
                record.timestampMs(),
                copy(record.key()),
                copy(record.value()),
                headers)));
    recordsLeft--;
    bytesLeft -= RowMapper.bytes(record);
  }

  @Override
  public boolean isFull() {
    return recordsLeft <= 0 || bytesLeft <= 0;
  }
}
