package barnabas.tables.writer;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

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
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/// Turns a record into its row, or into the reason why it has none. Owned by one thread.
final class RowMapper {
  private static final int DECODED_BYTES_MAX = 2 << 20;
  private static final int SCHEMAS_MAX = 50;

  /// A huge record comes without a longer key, and so could not delete its key's row.
  private static final int KEY_BYTES_MAX = BoundedRecords.PLACEHOLDER_KEY_BYTES_MAX;

  private static final int ROW_HEAP_BYTES = 300;

  private final Layout.Mode mode;
  private final boolean decodes;
  private final RecordReader reader;

  /// Null in a preview, whose rows need no keys.
  private final @Nullable ChangeKeys keys;

  private final Losses losses;
  private final Map<Schema, SchemaMerge.Result> merges = new IdentityHashMap<>();
  private final Map<Schema, Refusal> refusals = new IdentityHashMap<>();
  private org.apache.iceberg.Schema columns = KafkaColumns.ROWS;
  private int lastColumnId = columns.highestFieldId();

  /// A record's effect on its table.
  ///
  /// @param key of the row that it replaces or deletes; null if it concerns no earlier row
  /// @param row null if it has none
  /// @param schema of the row; the table's columns, or wider ones
  /// @param failure why it does not fit; else null
  /// @param inexactness what its row rounds or lacks; else null
  record Mapped(
      @Nullable ByteBuffer key,
      @Nullable Row row,
      org.apache.iceberg.Schema schema,
      @Nullable String failure,
      @Nullable String inexactness,
      @Nullable String warning,
      long heapBytes) {
    /// Why the record goes to the error table; else null.
    @Nullable String rejection(TableConfig config) {
      return inexactness == null || config.keepsInexact()
          ? failure
          : inexactness + "; iceberg.inexact.records=keep accepts such records";
    }
  }

  /// @param shape tells the schema from others, also in later rounds
  private record Refusal(DataException cause, int shape) {}

  /// A record in the making.
  private static final class Change {
    private Datum.@Nullable Key key;
    private Datum.@Nullable Origin origin;
    private boolean isKeyRead;
    private boolean isKeyExact;
    private boolean truncates;

    /// Whether the part that is being decoded is the key.
    private boolean isAtKey;

    /// Null unless the schema exceeds the table.
    private @Nullable Refusal refusal;

    /// Null for a tombstone.
    private @Nullable Row row;

    private org.apache.iceberg.@Nullable Schema schema;
  }

  RowMapper(
      Layout.Mode mode,
      boolean decodes,
      RecordReader reader,
      @Nullable ChangeKeys keys,
      Losses losses) {
    this.mode = mode;
    this.decodes = decodes;
    this.reader = reader;
    this.keys = keys;
    this.losses = losses;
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

  /// A mapper that gives the same keys, decodes no more than these need, and blocks nothing.
  RowMapper forKeys() {
    return new RowMapper(mode, mode == Layout.Mode.CHANGES, reader, keys, Losses.ignored());
  }

  /// The following rows get these columns, as far as they fit.
  void useColumns(org.apache.iceberg.Schema schema, int lastId) {
    columns = schema;
    lastColumnId = lastId;
    merges.clear();
  }

  /// @throws Blocked if the record makes the table differ from its source
  Mapped map(int partition, Record record) {
    var report = new ReadReport();
    var change = new Change();
    boolean hasKeys = mode != Layout.Mode.APPEND;
    if (BoundedRecords.skipReason(record.headers()) != null) {
      losses.blockUnlessAccepted(
          "size " + partition + " " + record.offset(),
          "the record at offset %d of partition %d is too large even for the error table; copy it from the topic, since resuming keeps only its key"
              .formatted(record.offset(), partition));
    }
    String failure = attemptOrBlock(record, change, report, () -> decode(record, change));
    if (failure != null && hasKeys && !change.isKeyRead && record.key() != null) {
      decodeOnlyKey(record, change);
    }
    if (change.truncates) {
      losses.blockUnlessAccepted(
          "truncation " + partition + " " + record.offset(),
          "the source table was truncated at offset %d of partition %d, and resuming keeps the earlier rows; to remove them, delete the topic's records up to that one, and run 'tables rewrite --drop-rows'"
              .formatted(record.offset(), partition));
    } else if (hasKeys) {
      requireFittingSchema(change, failure);
    }
    ByteBuffer key = rowKey(record, change);
    Row row =
        failure != null
            ? null
            : change.row != null || hasKeys ? change.row : new Row(new Object[1]);
    if (row != null) {
      row.set(0, KafkaColumns.of(partition, record, key, !report.isComplete()));
    }
    return new Mapped(
        hasKeys ? key : null,
        row,
        requireNonNullElse(change.schema, columns),
        failure,
        row == null ? null : report.loss(),
        report.warning(),
        ROW_HEAP_BYTES
            + (row == null ? 0 : 4L * row.size())
            + 2 * bytes(record)
            + report.heapBytes());
  }

  /// A key that was not read exactly is compared by its bytes, since its rounded values may be
  /// those of another key.
  private @Nullable ByteBuffer rowKey(Record record, Change change) {
    if (change.key == null || keys == null) {
      return change.isKeyRead ? record.key() : null;
    }
    // Also for an inexact key, whose schema may be new.
    String values = keys.identify(change.key, change.origin);
    return change.isKeyExact || keys.areRounded() ? Utf8.bytes(values) : record.key();
  }

  /// No change of a schema may delete rows unnoticed.
  private void requireFittingSchema(Change change, @Nullable String failure) {
    if (change.refusal != null) {
      losses.blockUnlessEverAccepted(
          "schema " + change.refusal.shape,
          "a record's schema does not fit the table (%s); resuming sends all records with this schema to the error table, and deletes their keys' rows"
              .formatted(failure));
    }
  }

  private void decode(Record record, Change change) {
    boolean hasKeys = mode != Layout.Mode.APPEND;
    Datum value = null;
    if (record.value() != null) {
      value = decodes ? reader.read(record, false) : RecordReader.bytes(record.value());
      if (value == null) {
        throw new DataException("the value names no schema");
      }
    }
    if (mode == Layout.Mode.CHANGES && value != null) {
      change.origin = value.origin();
      change.truncates = value.isTruncation();
      value = value.changedRow();
    } else if (hasKeys && value != null && value.missingValue() instanceof String reason) {
      ReadReport.noteLoss(reason);
    }
    readKey(record, change);
    if (hasKeys && record.key() == null) {
      throw new DataException("an upsert needs a key");
    } else if (hasKeys && requireNonNull(record.key()).remaining() > KEY_BYTES_MAX) {
      throw new DataException("an upsert's key has more than " + KEY_BYTES_MAX + " bytes");
    } else if (!KafkaColumns.hasValidTime(record)) {
      ReadReport.noteLoss("the timestamp " + record.timestampMs() + " is out of range");
    }
    if (value != null && value.value() == null) {
      change.row = new Row(new Object[1]);
    } else if (value != null) {
      SchemaMerge.Result merged = merge(value.schema(), change);
      change.row = merged.converter().apply(requireNonNull(value.value()));
      change.schema = merged.schema();
    }
  }

  /// As [#attempt]. A forbidden schema blocks the table, and is the record's fault once that is
  /// accepted.
  private @Nullable String attemptOrBlock(
      Record record, Change change, ReadReport report, Runnable decoding) {
    try {
      return attempt(record, report, decoding);
    } catch (RegistryException e) {
      if (e.status() != HttpURLConnection.HTTP_FORBIDDEN) {
        throw e;
      }
      String id = RecordReader.schemaId(record, change.isAtKey);
      String reason = "the user of iceberg.client.config may not read the schema with " + id;
      losses.blockUnlessEverAccepted(
          "forbidden " + id,
          reason
              + "; resuming sends all records with this schema to the error table while that is so"
              + (mode == Layout.Mode.APPEND
                  ? ""
                  : ", so their keys lose their rows or keep outdated ones"));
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
    var _ = attemptOrBlock(keyOnly, change, new ReadReport(), () -> readKey(keyOnly, change));
  }

  private void readKey(Record record, Change change) {
    change.isAtKey = true;
    if (mode == Layout.Mode.CHANGES && record.key() != null) {
      change.isKeyExact =
          ReadReport.duringKey(
              () ->
                  change.key = reader.read(record, true) instanceof Datum key ? key.asKey() : null);
    }
    change.isKeyRead = true;
  }

  /// The result has the very object [#columns] if these suffice.
  private SchemaMerge.Result merge(Schema values, Change change) {
    if (merges.get(values) instanceof SchemaMerge.Result known) {
      return known;
    } else if (merges.size() + refusals.size() >= SCHEMAS_MAX) {
      merges.clear();
      refusals.clear();
    }
    if (refusals.get(values) instanceof Refusal refusal) {
      change.refusal = refusal;
      throw refusal.cause;
    }
    try {
      SchemaMerge.Result merged = SchemaMerge.of(columns, lastColumnId, values);
      if (merged.schema().asStruct().equals(columns.asStruct())) {
        merged = new SchemaMerge.Result(columns, merged.converter());
      }
      merges.put(values, merged);
      return merged;
    } catch (DataException e) {
      change.refusal = new Refusal(e, shape(values));
      refusals.put(values, change.refusal);
      throw e;
    }
  }

  /// A hash of all names and types. Each part is visited once, since parts may be shared.
  private static int shape(Schema root) {
    Set<Schema> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<Schema> open = new ArrayDeque<>(List.of(root));
    int hash = 0;
    while (open.poll() instanceof Schema next) {
      hash = Objects.hash(hash, next.type().getName(), next.name());
      if (!seen.add(next)) {
        continue;
      } else if (next.type() == Schema.Type.STRUCT) {
        hash = Objects.hash(hash, next.fields().stream().map(Field::name).toList());
        next.fields().forEach(field -> open.add(field.schema()));
      } else if (!next.type().isPrimitive()) {
        open.add(next.valueSchema());
      }
    }
    return hash;
  }

  static long bytes(Record record) {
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
