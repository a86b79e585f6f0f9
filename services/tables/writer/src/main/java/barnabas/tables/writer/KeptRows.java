package barnabas.tables.writer;

import barnabas.client.FormerIds;
import barnabas.record.Record;
import barnabas.tables.columns.KafkaColumns;
import barnabas.tables.columns.Row;
import barnabas.tables.columns.RowDigest;
import barnabas.tables.files.PinnedTable;
import barnabas.tables.files.StoredFile;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.iceberg.Schema;
import org.apache.iceberg.expressions.Expression;
import org.apache.iceberg.expressions.Expressions;

/// Leaves out the restored records whose rows a table that appends already has. Such a table keeps
/// its rows when the topic goes back, and another restore may bring their records back. An offset
/// may have had several records by then, so whole rows are compared. Owned by one thread.
final class KeptRows implements TopicReader.Sink {
  /// Of all partitions together.
  private static final int OFFSETS_MAX = 1 << 20;

  private final PinnedTable table;
  private final List<RowMapper> mappers;
  private final TopicReader.Sink sink;
  private final RowDigest.Cache digests = new RowDigest.Cache();

  /// For each partition: the next offset, the end of the restored records, and the end of those
  /// whose rows are in [#hashes].
  private final long[] offsets;

  private final long[] copiedEnds;
  private final long[] loadedEnds;

  /// Sorted.
  private long[] hashes = {};

  /// Reads the first rows, so that this takes nothing of the round's turn.
  KeptRows(PinnedTable table, Position from, List<RowMapper> mappers, TopicReader.Sink sink) {
    this.table = table;
    this.mappers = mappers;
    this.sink = sink;
    offsets = from.offsets().stream().mapToLong(each -> each).toArray();
    copiedEnds = new long[offsets.length];
    Arrays.setAll(copiedEnds, FormerIds.parse(from.formerIds())::copiedEnd);
    loadedEnds = new long[offsets.length];
    load();
  }

  @Override
  public void add(int partition, Record record) {
    offsets[partition] = record.offset();
    if (record.offset() >= copiedEnds[partition] || !hasRow(partition, record)) {
      sink.add(partition, record);
    }
  }

  @Override
  public boolean isFull() {
    return sink.isFull();
  }

  private boolean hasRow(int partition, Record record) {
    if (record.offset() >= loadedEnds[partition]) {
      load();
    }
    return hashes.length > 0
        && mappers.stream()
            .map(each -> each.map(partition, record))
            .anyMatch(
                mapped ->
                    mapped.row() instanceof Row row
                        && Arrays.binarySearch(hashes, digests.of(mapped.schema(), row)) >= 0);
  }

  private void load() {
    int share = Math.max(1, OFFSETS_MAX / offsets.length);
    Arrays.setAll(loadedEnds, i -> Math.min(copiedEnds[i], offsets[i] + share));
    Schema schema = table.table().schema();
    var digest = new RowDigest(schema, table.metadata().schemas());
    LongStream.Builder found = LongStream.builder();
    for (StoredFile file : files()) {
      file.requireReadable();
      file.forEachRow(
          schema,
          (row, _) -> {
            if (KafkaColumns.source(row) instanceof KafkaColumns.Source source
                && isLoaded(source)) {
              found.add(digest.of(row));
            }
          });
    }
    hashes = found.build().sorted().toArray();
  }

  private List<StoredFile> files() {
    long from = Long.MAX_VALUE;
    long to = 0;
    for (int i = 0; i < offsets.length; i++) {
      if (offsets[i] < loadedEnds[i]) {
        from = Math.min(from, offsets[i]);
        to = Math.max(to, loadedEnds[i]);
      }
    }
    List<StoredFile> files = new ArrayList<>();
    if (from < to) {
      String offset = KafkaColumns.NAME + ".offset";
      Expression rows =
          Expressions.and(
              Expressions.greaterThanOrEqual(offset, from), Expressions.lessThan(offset, to));
      table.forEachFile(rows, files::add);
    }
    return files;
  }

  private boolean isLoaded(KafkaColumns.Source source) {
    int partition = source.partition();
    return partition >= 0
        && partition < offsets.length
        && source.offset() >= offsets[partition]
        && source.offset() < loadedEnds[partition];
  }
}
