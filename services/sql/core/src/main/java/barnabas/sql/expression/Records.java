package barnabas.sql.expression;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import barnabas.application.Cluster;
import barnabas.application.Received;
import barnabas.client.ProducerRecord;
import barnabas.record.Header;
import barnabas.schemas.format.WireFormat;
import barnabas.sql.engine.PackedHeaders;
import barnabas.sql.engine.Result;
import barnabas.sql.expression.Source.Place;
import barnabas.sql.format.ChangeCodec;
import barnabas.sql.format.Codec;
import barnabas.sql.format.Codecs;
import barnabas.sql.format.Conversion;
import barnabas.sql.format.Format;
import barnabas.sql.format.Json;
import barnabas.sql.format.Registry;
import barnabas.sql.format.SchemaCodec;
import barnabas.sql.format.TimePatterns;
import barnabas.sql.topic.SkippedRecords;
import barnabas.sql.topic.TableStore;
import barnabas.sql.topic.TableView;
import barnabas.sql.topic.Timed;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.Packed;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType.Simple;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Converts between the records of a stream or table and rows. Thread-safe.
///
/// A row has the declared columns, then [#PSEUDO_COLUMNS] and, if windowed, [#WINDOW_COLUMNS]. As
/// in Kafka Streams, the window follows the key's bytes: its start or, for a session, its end and
/// start.
public final class Records {
  public static final List<Field> PSEUDO_COLUMNS =
      List.of(
          new Field("ROWTIME", Simple.BIGINT),
          new Field("ROWPARTITION", Simple.INTEGER),
          new Field("ROWOFFSET", Simple.BIGINT));
  public static final List<Field> WINDOW_COLUMNS =
      List.of(new Field("WINDOWSTART", Simple.BIGINT), new Field("WINDOWEND", Simple.BIGINT));

  /// Times stay below this, so that sums with windows can't overflow.
  private static final long TIME_MS_MAX = Long.MAX_VALUE / 4;

  private final Source source;
  private final Codec keys;
  private final Codec values;
  private final int[] keyIndexes;
  private final int[] valueIndexes;
  private final int[] headerIndexes;
  private final int timeIndex;
  private final boolean hasSchema;

  /// A decoded record.
  ///
  /// @param row null for a record without a value, one that deletes its row, or one with a problem
  @SuppressWarnings("ArrayRecordComponent")
  public record Read(
      Received record,
      List<@Nullable Object> key,
      @Nullable Object @Nullable [] row,
      long timeMs,
      Result.@Nullable Problem problem)
      implements Timed {}

  /// Without a schema registry.
  ///
  /// @throws SqlRefusal if a format can't hold its columns
  public Records(Source source) {
    this(source, () -> Registry.NONE);
  }

  /// @param registry is asked only when a record is read or written
  public Records(Source source, Supplier<Registry> registry) {
    this(source, registry, source.language().isAtLeast(Language.V6));
  }

  /// @param exactKeys whether a key in the format KAFKA is unreadable if its text is not UTF-8.
  ///   Otherwise different keys can give the same text
  public Records(Source source, Supplier<Registry> registry, boolean exactKeys) {
    this.source = source;
    hasSchema = source.hasSchema();
    List<Field> keyColumns = source.fields(Place.KEY);
    keys =
        exactKeys && source.keyFormat().name().equals("KAFKA") && !keyColumns.isEmpty()
            ? Codecs.of(source.keyFormat(), keyColumns)
            : codec(source, Place.KEY, registry);
    values =
        hasGuessedColumns()
            ? Codecs.ofGuessedJson(source.fields(Place.VALUE))
            : codec(source, Place.VALUE, registry);
    keyIndexes = indexes(column -> column.place() == Place.KEY);
    valueIndexes = indexes(column -> column.place() == Place.VALUE);
    headerIndexes = indexes(column -> column.place() == Place.HEADER);
    Source.TimestampColumn timestamp = source.timestamp();
    timeIndex =
        timestamp == null ? -1 : indexes(column -> column.name().equals(timestamp.name()))[0];
  }

  /// Follows the table in the heap. Keys and values are [Packed].
  public TableView view(Cluster cluster) {
    return TableView.open(cluster, source.topic(), this::change, source.window() != null);
  }

  /// The same in another store.
  public TableView view(Cluster cluster, TableStore store, Executor loading) {
    return TableView.open(
        cluster, source.topic(), this::change, source.window() != null, store, loading);
  }

  /// A key without its window gives the prefix of the keys of all its windows.
  public static byte[] viewKey(List<@Nullable Object> key) {
    var bytes = new ByteArrayOutputStream();
    key.forEach(each -> bytes.writeBytes(Packed.of(new Object[] {each})));
    return bytes.toByteArray();
  }

  /// Whether it is a key with the name of a pseudo column, as PARTITION BY ROWPARTITION gives.
  public static boolean hidesPseudoColumn(Source.Column column) {
    return column.place() == Place.KEY
        && PSEUDO_COLUMNS.stream().anyMatch(each -> each.name().equals(column.name()));
  }

  /// The value of the header with the schema id of a record's key or value, if it has one.
  public static @Nullable ByteBuffer schemaHeader(Received record, boolean key) {
    return record.headers().isEmpty()
        ? null
        : (ByteBuffer)
            header(record.headers(), key ? WireFormat.KEY_HEADER : WireFormat.VALUE_HEADER);
  }

  public static List<Header> withoutSchemaIds(List<Header> headers) {
    return headers.stream()
        .filter(each -> !each.key().equals(WireFormat.KEY_HEADER))
        .filter(each -> !each.key().equals(WireFormat.VALUE_HEADER))
        .toList();
  }

  public Source source() {
    return source;
  }

  /// @throws SqlRefusal UNAVAILABLE if the schema registry is; the record must be read again.
  ///   INVALID for a table's TRUNCATE, after which its rows would be wrong
  public Read read(Received record) {
    List<@Nullable Object> key = List.of();
    Result.Problem tooLarge = SkippedRecords.problem(record);
    if (tooLarge != null) {
      return new Read(record, key, null, record.timestampMs(), tooLarge);
    }
    if (source.isTableOfChanges() && record.key() == null && isTruncation(record)) {
      throw SqlRefusal.invalid(
          ("The database's table was truncated at offset %d of %s, and %s can't remove its rows."
                  + " DROP it and its queries, delete the topic's records up to and including that"
                  + " one with 'barnabas topics trim', and create them again.")
              .formatted(record.offset(), record.partition(), source.name()));
    }
    try {
      key = key(record);
      if (source.table() && (record.key() == null || isMissing(key))) {
        return skipped(record, Result.Problem.Kind.DROPPED, "A table's record needs a key.");
      } else if (record.value() == null
          && (source.table() || !RawTextCodec.isOf(source.keyFormat()))) {
        return new Read(record, key, null, record.timestampMs(), null);
      }
      @Nullable Object @Nullable [] row = row(record, key);
      long timeMs =
          row == null ? record.timestampMs() : Packed.at(row, source.columns().size(), Long.class);
      return new Read(record, key, row, timeMs, null);
    } catch (SqlRefusal e) {
      if (e.kind() == SqlRefusal.Kind.UNAVAILABLE) {
        throw e;
      }
      return skipped(record, Result.Problem.Kind.UNREADABLE, e.getMessage());
    }
  }

  /// For a query that has inferred its columns from only the first and the last records.
  ///
  /// @throws SqlRefusal if the record is a JSON object, and unreadable only in these columns
  public void requireFitsGuess(Read read) {
    if (read.problem != null
        && hasGuessedColumns()
        && read.record.value() instanceof ByteBuffer value
        && Json.isObject(value)) {
      throw SqlRefusal.invalid(
          "A record does not fit the types that were inferred from others. Declare the columns with CREATE STREAM. It is "
              + read.problem);
    }
  }

  /// @param key as an `Event` has it
  /// @param row one value for each column; null for a tombstone
  /// @throws SqlRefusal if a value can't be written
  public ProducerRecord write(
      List<@Nullable Object> key,
      @Nullable Object @Nullable [] row,
      long timeMs,
      List<Header> headers) {
    ByteBuffer value = row == null ? null : values.write(valueColumns(row));
    return new ProducerRecord(
        source.topic(),
        ProducerRecord.ANY,
        row == null ? timeMs : time(row, timeMs),
        keyBytes(key),
        value,
        headers);
  }

  public @Nullable ByteBuffer keyBytes(List<@Nullable Object> key) {
    ByteBuffer bytes = isMissing(key) ? null : keyColumnBytes(key);
    Source.KeyWindow window = source.window();
    if (bytes == null || window == null) {
      return bytes;
    }
    ByteBuffer whole = ByteBuffer.allocate(bytes.remaining() + 2 * Long.BYTES).put(bytes);
    if (window.isSession()) {
      whole.putLong((Long) requireNonNull(key.getLast()));
    }
    return whole.putLong((Long) requireNonNull(key.get(keyIndexes.length))).flip();
  }

  /// Whether the key format gives these values again, also their NULLs.
  public boolean holdsKey(List<@Nullable Object> key) {
    try {
      return keyColumnBytes(key) instanceof ByteBuffer bytes
          && Arrays.asList(keys.read(bytes)).equals(key);
    } catch (SqlRefusal e) {
      if (e.kind() == SqlRefusal.Kind.UNAVAILABLE) {
        throw e;
      }
      return false;
    }
  }

  private @Nullable ByteBuffer keyColumnBytes(List<@Nullable Object> key) {
    ByteBuffer bytes = keys.write(Arrays.copyOf(key.toArray(), keyIndexes.length));
    return bytes == null && hasNullKeys() && source.keyFormat().name().equals("JSON")
        ? UTF_8.encode("null")
        : bytes;
  }

  private boolean hasGuessedColumns() {
    return RawTextCodec.isOf(source.keyFormat()) && source.valueFormat().name().equals("JSON");
  }

  /// Whether a key of one column that is NULL is a row of the table.
  private boolean hasNullKeys() {
    return source.table() && source.language().isAtLeast(Language.V6);
  }

  private boolean isTruncation(Received record) {
    try {
      return record.value() != null
          && ChangeCodec.isTruncation(read(record, false, record.value()));
    } catch (SqlRefusal e) {
      if (e.kind() == SqlRefusal.Kind.UNAVAILABLE) {
        throw e;
      }
      // The caller reports the record, which has no key.
      return false;
    }
  }

  private @Nullable Object[] valueColumns(@Nullable Object[] row) {
    @Nullable Object[] columns = new Object[valueIndexes.length];
    for (int i = 0; i < columns.length; i++) {
      columns[i] = row[valueIndexes[i]];
    }
    return columns;
  }

  private TableView.Change change(Received record) {
    Read read = read(record);
    return read.problem != null
        ? new TableView.Skip(record, read.problem)
        : new TableView.Put(
            record, viewKey(read.key), read.row == null ? null : Packed.of(read.row));
  }

  /// Whether a key is written as a null key. A key of several columns that are all NULL is not.
  private boolean isMissing(List<@Nullable Object> key) {
    if (key.isEmpty()) {
      return true;
    }
    boolean missing = (keyIndexes.length < 2 && !hasNullKeys()) || source.language() == Language.V1;
    for (int i = 0; missing && i < keyIndexes.length; i++) {
      missing = key.get(i) == null;
    }
    return missing;
  }

  private List<@Nullable Object> key(Received record) {
    ByteBuffer bytes = record.key();
    Source.KeyWindow window = source.window();
    if (bytes == null || keyIndexes.length == 0) {
      return Arrays.asList(new Object[keyIndexes.length + (window == null ? 0 : 2)]);
    } else if (window == null) {
      return Arrays.asList(read(record, true, bytes));
    }
    int length = bytes.remaining() - (window.isSession() ? 2 : 1) * Long.BYTES;
    if (length < 0) {
      throw SqlRefusal.invalid("The key is too short to have a window.");
    }
    List<@Nullable Object> key =
        new ArrayList<>(Arrays.asList(read(record, true, bytes.slice(bytes.position(), length))));
    long startMs = bytes.getLong(bytes.limit() - Long.BYTES);
    key.add(startMs);
    key.add(
        window.isSession() ? bytes.getLong(bytes.position() + length) : startMs + window.sizeMs());
    return key;
  }

  /// Null for a change that deletes the row.
  private @Nullable Object @Nullable [] row(Received record, List<@Nullable Object> key) {
    int count = source.columns().size();
    @Nullable Object[] row =
        new Object[count + PSEUDO_COLUMNS.size() + key.size() - keyIndexes.length];
    for (int i = 0; i < key.size(); i++) {
      row[i < keyIndexes.length ? keyIndexes[i] : row.length - key.size() + i] = key.get(i);
    }
    if (record.value() != null) {
      @Nullable Object[] read = read(record, false, record.value());
      if (ChangeCodec.isDelete(read)) {
        return null;
      } else if (ChangeCodec.isTruncation(read)) {
        throw SqlRefusal.invalid("Debezium's TRUNCATE has no key, but this one has.");
      }
      for (int i = 0; i < read.length; i++) {
        row[valueIndexes[i]] = read[i];
      }
    }
    for (int index : headerIndexes) {
      row[index] = header(record.headers(), source.columns().get(index).header());
    }
    row[count] = time(row, record.timestampMs());
    row[count + 1] = record.partition().partition();
    row[count + 2] = record.offset();
    return row;
  }

  private long time(@Nullable Object[] row, long otherwiseMs) {
    Source.TimestampColumn column = source.timestamp();
    long timeMs =
        column == null
            ? otherwiseMs
            : switch (row[timeIndex]) {
              case Long ms -> ms;
              case Instant instant -> instant.toEpochMilli();
              case String text -> parseTime(text, requireNonNull(column.format()));
              case null, default ->
                  throw SqlRefusal.invalid("The timestamp column " + column.name() + " is NULL.");
            };
    return inRange(timeMs);
  }

  public static long inRange(long timeMs) {
    if (timeMs < 0 || timeMs > TIME_MS_MAX) {
      throw SqlRefusal.invalid("The timestamp " + timeMs + " is out of range.");
    }
    return timeMs;
  }

  private static long parseTime(String text, String format) {
    try {
      return TimePatterns.parse(text, format, ZoneOffset.UTC).toEpochMilli();
    } catch (DateTimeException | ArithmeticException e) {
      throw SqlRefusal.invalid(
          "The timestamp does not have the format " + format + ": " + e.getMessage());
    }
  }

  /// If several headers have the key, the last one is used.
  private static @Nullable Object header(List<Header> headers, @Nullable String key) {
    if (key == null) {
      return PackedHeaders.of(headers);
    }
    return headers.reversed().stream()
        .filter(each -> each.key().equals(key))
        .findFirst()
        .map(Header::value)
        .orElse(null);
  }

  private @Nullable Object[] read(Received record, boolean key, ByteBuffer bytes) {
    try {
      Codec codec = key ? keys : values;
      return hasSchema ? codec.read(bytes, schemaHeader(record, key)) : codec.read(bytes);
    } catch (SqlRefusal e) {
      throw e.kind() == SqlRefusal.Kind.UNAVAILABLE
          ? e
          : SqlRefusal.invalid((key ? "key: " : "value: ") + e.getMessage());
    }
  }

  private static Read skipped(Received record, Result.Problem.Kind kind, String reason) {
    return new Read(
        record,
        List.of(),
        null,
        record.timestampMs(),
        new Result.Problem(kind, record.partition(), record.offset(), reason));
  }

  private int[] indexes(Predicate<Source.Column> test) {
    return IntStream.range(0, source.columns().size())
        .filter(i -> test.test(source.columns().get(i)))
        .toArray();
  }

  private static Codec codec(Source source, Place place, Supplier<Registry> registry) {
    return place == Place.VALUE && source.isTableOfChanges()
        ? new ChangeCodec(
            source.fields(place),
            source.language(),
            fields -> codec(source, place, fields, registry))
        : codec(source, place, source.fields(place), registry);
  }

  private static Codec codec(
      Source source, Place place, List<Field> columns, Supplier<Registry> registry) {
    Format format = place == Place.KEY ? source.keyFormat() : source.valueFormat();
    if (format.hasSchema()) {
      String subject = Registry.subject(source.topic(), place == Place.KEY);
      return new SchemaCodec(
          format, columns, subject, registry, conversion(source, format, place), source.language());
    }
    return RawTextCodec.isOf(format)
            && columns.size() == 1
            && columns.getFirst().type() == Simple.STRING
        ? new RawTextCodec(source.valueFormat().hasEnvelope())
        : Codecs.of(format, columns, source.language(), place == Place.KEY);
  }

  private static Conversion conversion(Source source, Format format, Place place) {
    if (place != Place.KEY) {
      return Conversion.ofValues(format.isDebezium(), source.language());
    }
    return format.isDebezium() || (source.table() && source.language().isAtLeast(Language.V3))
        ? Conversion.EXACT
        : Conversion.ROUNDED;
  }
}
