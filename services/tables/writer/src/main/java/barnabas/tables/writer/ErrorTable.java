package barnabas.tables.writer;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.tables.columns.KafkaColumns;
import barnabas.tables.columns.Row;
import barnabas.tables.files.PinnedTable;
import barnabas.tables.files.RowFiles;
import barnabas.tables.files.TableCatalog;
import java.util.Map;
import java.util.TreeMap;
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
  private final TableCatalog catalog;
  private final String name;
  private final String topic;
  private @Nullable PinnedTable table;
  private @Nullable RowFiles rows;

  /// Load it before the main table, so that it is never the newer of the two.
  ErrorTable(TableCatalog catalog, String name, String topic) {
    this.catalog = catalog;
    this.name = name;
    this.topic = topic;
    table = catalog.load(name, topic);
  }

  @Nullable PinnedTable table() {
    return table;
  }

  void add(Row row, long heapBytes) {
    if (rows == null) {
      table = table == null ? catalog.create(name, topic, KafkaColumns.ERRORS) : table;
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
    if (!files.isEmpty() && table == null && catalog.load(name, topic) != null) {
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

  private static DataFile describe(InputFile file) {
    return DataFiles.builder(PartitionSpec.unpartitioned())
        .withInputFile(file)
        .withFormat(FileFormat.PARQUET)
        .withMetrics(ParquetUtil.fileMetrics(file, MetricsConfig.getDefault()))
        .build();
  }
}
