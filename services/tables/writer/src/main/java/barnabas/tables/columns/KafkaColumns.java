package barnabas.tables.columns;

import barnabas.auth.Bytes;
import barnabas.record.Header;
import barnabas.record.Record;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/// The struct that says which record a row is from.
public final class KafkaColumns {
  public static final String NAME = "_kafka";
  public static final String TIMESTAMP = NAME + ".timestamp";

  /// The partition field.
  public static final String DAY = "_kafka_day";

  /// The start of the year 10000, which readers can't show.
  private static final long TIMESTAMP_MS_MAX = 253_402_300_800_000L;

  private static final int KEY_POSITION = 3;
  private static final NestedField COLUMN =
      NestedField.optional(
          1,
          NAME,
          Types.StructType.of(
              NestedField.optional(2, "partition", Types.IntegerType.get()),
              NestedField.optional(3, "offset", Types.LongType.get()),
              NestedField.optional(4, "timestamp", Types.TimestampType.withZone()),
              NestedField.optional(5, "key", Types.BinaryType.get()),
              NestedField.optional(
                  6,
                  "headers",
                  Types.ListType.ofOptional(
                      8,
                      Types.StructType.of(
                          NestedField.optional(9, "key", Types.StringType.get()),
                          NestedField.optional(10, "value", Types.BinaryType.get())))),
              NestedField.optional(
                  7,
                  "value",
                  Types.BinaryType.get(),
                  "the record's bytes, unless the columns have all of it")));

  /// Of a new table.
  public static final Schema ROWS = new Schema(COLUMN);

  /// Of the table of records that do not fit.
  public static final Schema ERRORS =
      new Schema(COLUMN, NestedField.optional(11, "reason", Types.StringType.get()));

  /// The record of a row.
  ///
  /// @param micros its timestamp, which tells it from another record that had its offset before a
  ///   restore
  public record Source(int partition, long offset, @Nullable Long micros) {}

  private KafkaColumns() {}

  /// Copies the bytes, since the next fetch overwrites the record's.
  public static Row of(int partition, Record record, @Nullable ByteBuffer key, boolean withValue) {
    List<Row> headers = new ArrayList<>(record.headers().size());
    for (Header each : record.headers()) {
      headers.add(new Row(each.key(), copy(each.value())));
    }
    return new Row(
        partition,
        record.offset(),
        micros(record) < 0 ? null : micros(record),
        copy(key),
        headers,
        withValue ? copy(record.value()) : null);
  }

  /// The record's timestamp as its row has it; -1 without a valid one.
  public static long micros(Record record) {
    return record.timestampMs() == -1 || !hasValidTime(record) ? -1 : record.timestampMs() * 1_000;
  }

  public static boolean hasValidTime(Record record) {
    return record.timestampMs() >= -1 && record.timestampMs() < TIMESTAMP_MS_MAX;
  }

  /// Whether a table still begins with this struct.
  public static boolean areIn(Schema table) {
    return table.columns().getFirst().name().equals(NAME)
        && Collections.indexOfSubList(names(table.columns().getFirst()), names(COLUMN)) == 0;
  }

  /// The projection that [#source] and [#key] need.
  public static Schema upToKey(Schema table) {
    return table.select(
        names(COLUMN).stream().limit(KEY_POSITION + 1).map(each -> NAME + "." + each).toList());
  }

  /// All columns, but of this struct only the partition and the offset.
  public static Schema withoutBytes(Schema table) {
    List<NestedField> columns = new ArrayList<>(table.columns());
    columns.set(0, table.select(NAME + ".partition", NAME + ".offset").columns().getFirst());
    return new Schema(columns);
  }

  /// Null for a row that another engine has added without a record. [#upToKey] suffices.
  public static @Nullable Source source(StructLike row) {
    return row.get(0, StructLike.class) instanceof StructLike struct
            && struct.get(0, Integer.class) instanceof Integer partition
            && struct.get(1, Long.class) instanceof Long offset
        ? new Source(partition, offset, struct.get(2, Long.class))
        : null;
  }

  public static @Nullable ByteBuffer key(StructLike row) {
    StructLike struct = row.get(0, StructLike.class);
    return struct == null ? null : struct.get(KEY_POSITION, ByteBuffer.class);
  }

  private static List<String> names(NestedField struct) {
    return struct.type().asStructType().fields().stream().map(NestedField::name).toList();
  }

  /// Copies a key, a value or a header's value, which is valid only until the next fetch.
  public static @Nullable ByteBuffer copy(@Nullable ByteBuffer bytes) {
    return bytes == null ? null : ByteBuffer.wrap(Bytes.copy(bytes));
  }
}
