package barnabas.tables.writer;

import barnabas.admin.text.ToolFailure;
import barnabas.record.BoundedRecords;
import barnabas.record.Record;
import barnabas.schemas.data.ReadReport;
import barnabas.tables.columns.Datum;
import barnabas.tables.columns.KafkaColumns;
import barnabas.tables.columns.RecordReader;
import barnabas.tables.files.PinnedTable;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.expressions.Expressions;
import org.jspecify.annotations.Nullable;

/// The mapping of a topic's records to rows. It is chosen at the first records, and stored in the
/// table's properties.
///
/// @param decodes whether values have schemas; else they are bytes
record Layout(Mode mode, boolean decodes) {
  static final String MODE = "barnabas.mode";
  private static final String DECODES = "barnabas.decodes";
  private static final int SAMPLE_RECORDS = 100;

  /// The meaning of a row.
  enum Mode {
    /// A record.
    APPEND,
    /// The newest record of a partition's key.
    UPSERT,
    /// A row of a database, by Debezium's changes.
    CHANGES
  }

  /// Null before the first record.
  static @Nullable Layout stored(PinnedTable table, TableConfig config) {
    String mode = table.metadata().property(MODE, "");
    return mode.isEmpty()
        ? null
        : new Layout(
            Mode.valueOf(mode.toUpperCase(Locale.ROOT)),
            config.format().equals("auto")
                ? table.metadata().propertyAsBoolean(DECODES, true)
                : config.format().equals("schema"));
  }

  /// Chooses it from a sample, and stores it. Null if there is no value yet.
  static @Nullable Layout choose(
      PinnedTable table,
      TableConfig config,
      TopicReader topic,
      RecordReader reader,
      BooleanSupplier hasTime) {
    var sample = new Sample(config.format().equals("bytes") ? null : reader);
    topic.readInto(sample, hasTime);
    topic.requireNoFailure();
    if (sample.values + sample.tombstones == 0 && !topic.isAtEnd()) {
      throw new ToolFailure("the first committed record did not arrive in time");
    }
    if (sample.values == 0 && sample.tombstones < SAMPLE_RECORDS) {
      return null;
    }
    Layout layout = of(config, sample, reader);
    Mode mode = layout.mode;
    Transaction transaction = table.table().newTransaction();
    transaction
        .updateProperties()
        .set(MODE, mode.name().toLowerCase(Locale.ROOT))
        .set(DECODES, "" + layout.decodes)
        .commit();
    if (mode == Mode.APPEND && table.mayBePartitioned() && table.table().spec().isUnpartitioned()) {
      transaction
          .updateSpec()
          .addField(KafkaColumns.DAY, Expressions.day(KafkaColumns.TIMESTAMP))
          .commit();
    }
    transaction.commitTransaction();
    return layout;
  }

  /// The one that a new table would get from these records.
  static Layout preview(TableConfig config, List<TopicSample.Entry> records, RecordReader reader) {
    var sample = new Sample(config.format().equals("bytes") ? null : reader);
    for (int i = 0; i < records.size() && !sample.isFull(); i++) {
      sample.add(records.get(i).partition(), records.get(i).record());
    }
    return of(config, sample, reader);
  }

  private static Layout of(TableConfig config, Sample sample, RecordReader reader) {
    Mode mode =
        config.mode().equals("append")
            ? Mode.APPEND
            : sample.hasKeyedChange
                ? Mode.CHANGES
                : config.mode().equals("upsert") || config.isCompacted()
                    ? Mode.UPSERT
                    : Mode.APPEND;
    boolean decodes =
        config.format().equals("auto")
            ? sample.hasSchema || reader.hasSubject(false)
            : config.format().equals("schema");
    return new Layout(mode, decodes);
  }

  private static final class Sample implements TopicReader.Sink {
    private final @Nullable RecordReader reader;
    private int values;
    private long tombstones;
    private boolean hasSchema;
    private boolean hasKeyedChange;

    Sample(@Nullable RecordReader reader) {
      this.reader = reader;
    }

    @Override
    public void add(int partition, Record record) {
      if (record.value() == null && BoundedRecords.skipReason(record.headers()) == null) {
        tombstones++;
        return;
      }
      values++;
      if (reader instanceof RecordReader decoding) {
        var _ =
            RowMapper.attempt(
                record,
                new ReadReport(),
                () -> {
                  if (decoding.read(record, false) instanceof Datum value) {
                    hasSchema = true;
                    hasKeyedChange =
                        value.isChange() && (record.key() != null || value.isTruncation());
                  }
                });
      }
    }

    @Override
    public boolean isFull() {
      return hasSchema || values >= SAMPLE_RECORDS;
    }
  }
}
