package barnabas.tables.writer;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import barnabas.admin.text.ToolFailure;
import barnabas.record.Record;
import barnabas.tables.columns.KafkaColumns;
import barnabas.tables.columns.Row;
import barnabas.tables.files.PinnedTable;
import barnabas.tables.files.RowFiles;
import barnabas.tables.files.TableCatalog;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.MetricsConfig;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.parquet.ParquetUtil;
import org.jspecify.annotations.Nullable;

/// The table of a topic's records that do not fit, which is created with the first. The main
/// table's commit names its new files, and they are added afterwards. So one commit decides where
/// each record is, even if a second reading would decide differently. Owned by one thread.
final class ErrorTable implements AutoCloseable {
  /// For each partition, the highest offset that the table's commits have reached.
  private static final String ENDS = "barnabas.ends";

  private final TableCatalog catalog;
  private final String name;
  private final TableConfig config;
  private @Nullable PinnedTable table;
  private @Nullable RowFiles rows;

  /// Its records after the main table's position, which are read again after a rollback.
  private @Nullable Set<KafkaColumns.Source> repeated;

  private List<Long> offsets = List.of();

  /// Load it before the main table, so that it is never the newer of the two.
  ErrorTable(TableCatalog catalog, String name, TableConfig config) {
    this.catalog = catalog;
    this.name = name;
    this.config = config;
    table = catalog.load(name, config.topic());
  }

  @Nullable PinnedTable table() {
    return table;
  }

  /// Leaves out the records from a position on that the table already has.
  void skipKnown(Position from) {
    offsets = from.offsets();
  }

  void add(int partition, Record record, String reason, long heapBytes) {
    var row = new Row(KafkaColumns.of(partition, record, record.key(), true), reason);
    if (repeated == null) {
      repeated = table == null ? Set.of() : recordsAhead(table);
    }
    if (repeated.contains(KafkaColumns.source(row))) {
      return;
    }
    if (rows == null) {
      table =
          table == null
              ? catalog.create(name, config.topic(), KafkaColumns.ERRORS, config.isFinalized())
              : table;
      rows = new RowFiles(table);
    }
    rows.write(row, heapBytes, RowFiles.Placement.NONE);
  }

  boolean isFull() {
    return rows != null && rows.isFull();
  }

  /// Stores the new rows, for [Position#errorFiles].
  Map<String, Long> flush() {
    Map<String, Long> sizes = new TreeMap<>();
    if (rows != null) {
      rows.flush().forEach(file -> sizes.put(file.location(), file.fileSizeInBytes()));
      requireNonNull(table).keepFiles();
    }
    return sizes;
  }

  /// Adds the files of the main table's last commit, unless it has them.
  void follow(PinnedTable main) {
    Map<String, Long> files = Position.parse(main.lastPosition()).errorFiles();
    if (!files.isEmpty() && table == null && catalog.load(name, config.topic()) != null) {
      throw new ToolFailure("another writer has created " + name);
    }
    // Files elsewhere belong to a table that was dropped.
    if (table instanceof PinnedTable target
        && !target.lastPosition().equals(main.lastPosition())
        && files.keySet().stream().anyMatch(each -> each.startsWith(target.table().location()))) {
      target.append(
          main.lastPosition(),
          files.entrySet().stream()
              .map(
                  each ->
                      describe(target.table().io().newInputFile(each.getKey(), each.getValue())))
              .toList());
    }
  }

  @Override
  public void close() {
    try (var _ = table) {
      if (rows != null) {
        rows.close();
      }
    }
  }

  private Set<KafkaColumns.Source> recordsAhead(PinnedTable known) {
    long[] stored = requireNonNullElse(known.jsonProperty(ENDS, long[].class), new long[0]);
    List<Long> last = Position.parse(known.lastPosition()).offsets();
    long[] ends = Arrays.copyOf(stored, offsets.size());
    for (int i = 0; i < Math.min(last.size(), ends.length); i++) {
      ends[i] = Math.max(ends[i], last.get(i));
    }
    Set<KafkaColumns.Source> ahead = new HashSet<>();
    if (IntStream.range(0, ends.length).anyMatch(i -> ends[i] > offsets.get(i))) {
      known.setWithNextCommit(ENDS, ends);
      known.forEachSource(
          source -> {
            if (source.partition() < ends.length
                && source.offset() >= offsets.get(source.partition())) {
              ahead.add(source);
            }
          });
    }
    return ahead;
  }

  private static DataFile describe(InputFile file) {
    return DataFiles.builder(PartitionSpec.unpartitioned())
        .withInputFile(file)
        .withFormat(FileFormat.PARQUET)
        .withMetrics(ParquetUtil.fileMetrics(file, MetricsConfig.getDefault()))
        .build();
  }
}
