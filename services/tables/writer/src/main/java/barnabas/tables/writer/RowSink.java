package barnabas.tables.writer;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.Utf8;
import barnabas.record.BoundedRecords;
import barnabas.record.Header;
import barnabas.record.Record;
import barnabas.schemas.client.RegistryException;
import barnabas.schemas.data.ReadReport;
import barnabas.schemas.format.Limits;
import barnabas.schemas.format.WireFormat;
import barnabas.tables.columns.Datum;
import barnabas.tables.columns.KafkaColumns;
import barnabas.tables.columns.RecordReader;
import barnabas.tables.columns.Row;
import barnabas.tables.columns.SchemaMerge;
import barnabas.tables.files.KeyIndex;
import barnabas.tables.files.PinnedTable;
import barnabas.tables.files.RowFiles;
import barnabas.tables.files.Upserts;
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.iceberg.DataFile;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/// Writes each record of one commit to the table, or with a reason to the error table. Owned by one
/// thread.
final class RowSink implements TopicReader.Sink, AutoCloseable {
  private static final int DECODED_BYTES_MAX = 2 << 20;
  private static final int SCHEMAS_MAX = 50;

  /// A huge record comes without a longer key, and so could not delete its key's row.
  private static final int KEY_BYTES_MAX = BoundedRecords.PLACEHOLDER_KEY_BYTES_MAX;

  /// Each adds a whole schema to the metadata, until the next expiry.
  private static final int SCHEMA_CHANGES_MAX = 3;

  private static final int ROW_HEAP_BYTES = 300;

  private final PinnedTable table;
  private final ErrorTable errors;
  private final TableConfig config;
  private final Layout layout;
  private final RecordReader reader;
  private final Consumer<String> blocker;
  private final RowFiles rows;
  private final @Nullable Upserts upserts;
  private final Map<Schema, Function<Object, Row>> converters = new IdentityHashMap<>();
  private int schemaChanges;

  /// A record in the making.
  private static final class Change {
    private @Nullable ByteBuffer key;

    /// Null for a tombstone.
    private @Nullable Row row;

    /// The schema that the row needs, if the table lacks it.
    private org.apache.iceberg.@Nullable Schema wider;

    private boolean truncates;
  }

  /// @param blocker throws unless a difference between table and source is accepted
  RowSink(
      PinnedTable table,
      ErrorTable errors,
      KeyIndex index,
      TableConfig config,
      Layout layout,
      RecordReader reader,
      Consumer<String> blocker) {
    this.table = table;
    this.errors = errors;
    this.config = config;
    this.layout = layout;
    this.reader = reader;
    this.blocker = blocker;
    rows = new RowFiles(table);
    upserts = layout.mode() == Layout.Mode.APPEND ? null : new Upserts(table, index);
  }

  /// Decodes a record. Only the registry's failures are not the record's, and no record may stop
  /// its table.
  ///
  /// @return why it does not fit; else null
  static @Nullable String attempt(Record record, ReadReport report, Runnable decoding) {
    if (BoundedRecords.skipReason(record.headers()) instanceof String reason) {
      return reason + " Its value is only in the topic.";
    } else if (bytes(record) > DECODED_BYTES_MAX) {
      return "the record has more than " + DECODED_BYTES_MAX + " bytes";
    }
    try {
      report.during(decoding);
      return null;
    } catch (RegistryException e) {
      // A wrong URL gives a plain 404.
      if (!e.concernsSchema() || e.errorCode() == e.status()) {
        throw e;
      }
      return e.getMessage();
    } catch (RuntimeException | StackOverflowError e) {
      return Limits.abbreviate(e.getMessage() == null ? e : e.getMessage());
    }
  }

  @Override
  public void add(int partition, Record record) {
    var report = new ReadReport();
    var change = new Change();
    String reason = attemptOrBlock(record, report, () -> decode(record, change));
    if (reason != null && upserts != null && change.key == null && record.key() != null) {
      decodeOnlyKey(record, change);
    }
    boolean deletes = upserts != null && change.row == null;
    if (reason == null && report.loss() != null && !deletes && !config.keepsInexact()) {
      reason = report.loss() + "; iceberg.inexact.records=keep accepts such records";
    }
    if (change.truncates) {
      blocker.accept("the source table was truncated, but this table keeps its rows");
    }
    if (reason != null) {
      errors.add(
          new Row(KafkaColumns.of(partition, record, record.key(), true), reason),
          ROW_HEAP_BYTES + bytes(record));
      if (upserts != null && change.key != null) {
        // The earlier row is outdated, and a table that starts after compaction would lack it.
        var _ = upserts.replace(partition, change.key);
      }
      return;
    }
    if (change.wider != null) {
      rows.changeSchema(change.wider);
      schemaChanges++;
      converters.clear();
    }
    RowFiles.Placement placement =
        upserts == null
            ? RowFiles.Placement.NONE
            : upserts.replace(partition, requireNonNull(change.key));
    if (change.row != null || upserts == null) {
      Row row = change.row == null ? new Row(new Object[1]) : change.row;
      row.set(0, KafkaColumns.of(partition, record, change.key, !report.isComplete()));
      rows.write(
          row,
          ROW_HEAP_BYTES + 4L * row.size() + 2 * bytes(record) + report.heapBytes(),
          placement);
    }
  }

  @Override
  public boolean isFull() {
    return schemaChanges >= SCHEMA_CHANGES_MAX
        || rows.isFull()
        || errors.isFull()
        || (upserts != null && upserts.isFull());
  }

  void commit(Position position) {
    List<DataFile> files = rows.flush();
    if (upserts == null) {
      table.append(position.text(), files);
    } else {
      upserts.commit(position.text(), files);
    }
  }

  @Override
  public void close() {
    rows.close();
  }

  private void decode(Record record, Change change) {
    Datum value = null;
    if (record.value() != null) {
      value = layout.decodes() ? reader.read(record, false) : RecordReader.bytes(record.value());
      if (value == null) {
        throw new DataException("the value names no schema");
      }
    }
    if (layout.mode() == Layout.Mode.CHANGES) {
      change.truncates = value != null && value.isTruncation();
      value = value == null ? null : value.changedRow();

    } else if (upserts != null && value != null && value.missingValue() instanceof String reason) {
      ReadReport.noteLoss(reason);
    }
    change.key = key(record);
    if (upserts != null && change.key == null) {
      throw new DataException("an upsert needs a key");
    } else if (upserts != null && requireNonNull(record.key()).remaining() > KEY_BYTES_MAX) {
      throw new DataException("an upsert's key has more than " + KEY_BYTES_MAX + " bytes");
    } else if (!KafkaColumns.hasValidTime(record)) {
      ReadReport.noteLoss("the timestamp " + record.timestampMs() + " is out of range");
    }
    if (value != null) {
      change.row =
          value.value() == null
              ? new Row(new Object[1])
              : converter(value.schema(), change).apply(value.value());
    }
  }

  /// As [#attempt]. A forbidden schema blocks the table, and is the record's fault once that is
  /// accepted.
  private @Nullable String attemptOrBlock(Record record, ReadReport report, Runnable decoding) {
    try {
      return attempt(record, report, decoding);
    } catch (RegistryException e) {
      if (e.status() != HttpURLConnection.HTTP_FORBIDDEN) {
        throw e;
      }
      String reason = "the user of iceberg.client.config may not read a record's schema";
      blocker.accept(reason);
      return reason;
    }
  }

  /// The key of a rejected record. A key that is rejected too has no row.
  private void decodeOnlyKey(Record record, Change change) {
    var keyOnly =
        new Record(
            record.offset(),
            record.timestampMs(),
            record.key(),
            null,
            record.headers().stream()
                .filter(each -> each.key().equals(WireFormat.KEY_HEADER))
                .toList());
    var _ = attemptOrBlock(keyOnly, new ReadReport(), () -> change.key = key(keyOnly));
  }

  private @Nullable ByteBuffer key(Record record) {
    return layout.mode() == Layout.Mode.CHANGES
            && record.key() != null
            && reader.read(record, true) instanceof Datum key
        ? Utf8.bytes(key.keyJson())
        : record.key();
  }

  private Function<Object, Row> converter(Schema values, Change change) {
    Function<Object, Row> known = converters.get(values);
    if (known != null) {
      return known;
    } else if (converters.size() >= SCHEMAS_MAX) {
      converters.clear();
    }
    SchemaMerge.Result merged;
    try {
      merged = SchemaMerge.of(rows.schema(), table.metadata().lastColumnId(), values);
    } catch (DataException e) {
      converters.put(
          values,
          _ -> {
            throw e;
          });
      throw e;
    }
    if (merged.schema().asStruct().equals(rows.schema().asStruct())) {
      converters.put(values, merged.converter());
    } else {
      change.wider = merged.schema();
    }
    return merged.converter();
  }

  private static long bytes(Record record) {
    long bytes = record.payloadBytes();
    for (Header each : record.headers()) {
      bytes +=
          Record.HEAP_OVERHEAD_BYTES
              + each.key().length()
              + (each.value() == null ? 0 : each.value().remaining());
    }
    return bytes;
  }
}
