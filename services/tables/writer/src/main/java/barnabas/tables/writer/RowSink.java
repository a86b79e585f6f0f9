package barnabas.tables.writer;

import barnabas.admin.text.ToolFailure;
import barnabas.record.Record;
import barnabas.tables.columns.KafkaColumns;
import barnabas.tables.columns.Row;
import barnabas.tables.columns.SchemaMerge;
import barnabas.tables.files.PinnedTable;
import barnabas.tables.files.RowFiles;
import barnabas.tables.files.Upserts;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.iceberg.DataFile;
import org.jspecify.annotations.Nullable;

/// Writes each record of one commit to the table, or with a reason to the error table. Owned by one
/// thread.
final class RowSink implements TopicReader.Sink, AutoCloseable {
  /// Each adds a whole schema to the metadata, until the next expiry.
  private static final int SCHEMA_CHANGES_MAX = 3;

  private final PinnedTable table;
  private final ErrorTable errors;
  private final TableConfig config;
  private final RowMapper mapper;
  private final Losses losses;
  private final @Nullable KeySchemaIds keyIds;
  private final RowFiles rows;
  private final @Nullable Upserts upserts;
  private int schemaChanges;
  private @Nullable String warning;

  /// @param upserts null for a table without keys
  /// @param keyIds null unless keys are compared by their bytes
  RowSink(
      PinnedTable table,
      ErrorTable errors,
      @Nullable Upserts upserts,
      TableConfig config,
      RowMapper mapper,
      Losses losses,
      @Nullable KeySchemaIds keyIds) {
    this.losses = losses;
    this.keyIds = keyIds;
    this.table = table;
    this.errors = errors;
    this.config = config;
    this.mapper = mapper;
    rows = new RowFiles(table);
    this.upserts = upserts;
    mapper.useColumns(rows.schema(), table.metadata().lastColumnId());
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // The mapper returns the same schema if it suffices.
  public void add(int partition, Record record) {
    RowMapper.Mapped mapped = mapper.map(partition, record);
    String reason = mapped.rejection(config);
    // Before any change, since the round's earlier records are committed.
    if (reason == null && mapped.row() != null && mapped.schema() != rows.schema()) {
      requireReadableByRelease04(mapped.schema());
    }
    if (reason == null && mapped.warning() != null && !config.namesTimestampUnit()) {
      losses.blockUnlessEverAccepted(
          "unit",
          mapped.warning()
              + ", as does 'tables create --timestamp-unit'; resuming keeps milliseconds");
    }
    if (keyIds != null && mapped.key() instanceof ByteBuffer key) {
      keyIds.requireSame(key);
    }
    // Also a rejected record outdates its key's row, which a table that starts after compaction
    // would lack.
    RowFiles.Placement placement =
        upserts != null && mapped.key() instanceof ByteBuffer key
            ? upserts.replace(partition, KafkaColumns.micros(record), key)
            : RowFiles.Placement.NONE;
    if (reason != null) {
      errors.add(partition, record, reason, mapped.heapBytes());
    } else if (mapped.row() instanceof Row row) {
      if (mapped.schema() != rows.schema()) {
        rows.changeSchema(mapped.schema());
        mapper.useColumns(rows.schema(), table.metadata().lastColumnId());
        schemaChanges++;
      }
      rows.write(row, mapped.heapBytes(), placement);
      warning = mapped.warning() == null ? warning : mapped.warning();
    }
  }

  /// That release writes a field only to its last column, and rejects records of the earlier type.
  private void requireReadableByRelease04(org.apache.iceberg.Schema next) {
    if (!config.isFinalized()
        && SchemaMerge.fieldWithFurtherColumn(rows.schema(), next.asStruct())
            instanceof String field) {
      throw new ToolFailure(
          "the field %s has a new type and needs a further column, which release 0.4 would use wrongly; the table continues when you finalize the upgrade"
              .formatted(field));
    }
  }

  /// Why a value in the rows is probably not the meant one; null if none is.
  @Nullable String warning() {
    return warning;
  }

  @Override
  public boolean isFull() {
    return schemaChanges >= SCHEMA_CHANGES_MAX
        || rows.isFull()
        || errors.isFull()
        || (upserts != null && upserts.isFull());
  }

  void commit(Position position, boolean isAtEnd) {
    List<DataFile> files = rows.flush();
    if (upserts == null) {
      table.append(position.text(), files);
    } else {
      upserts.commit(position.text(), files, isAtEnd);
    }
  }

  @Override
  public void close() {
    rows.close();
  }
}
