package barnabas.tables.writer;

import static java.util.Objects.requireNonNullElse;

import barnabas.admin.text.ToolFailure;
import barnabas.record.Record;
import barnabas.tables.catalog.TableStatus;
import barnabas.tables.columns.KafkaColumns;
import barnabas.tables.columns.Row;
import barnabas.tables.columns.RowDigest;
import barnabas.tables.files.PinnedTable;
import barnabas.tables.files.SortedEntries;
import barnabas.tables.files.StoredFile;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.jspecify.annotations.Nullable;

/// Compares one snapshot of a table with the topic's records before a position, in turns. The rows
/// and the records are sorted on disk, by key or by offset, and [Verdicts] judges each group. Owned
/// by one thread at a time.
final class Comparison implements AutoCloseable {
  private final WriterContext context;
  private final TableConfig config;
  private final boolean hasKeys;
  private final String topicId;
  private final List<Long> ends;
  private final long uncompared;
  private final List<RowMapper> mappers;
  private final RowDigest.Cache digests = new RowDigest.Cache();
  private final Deque<Runnable> files = new ArrayDeque<>();
  private final SortedEntries entries;
  private final Verdicts verdicts;
  private Position next = Position.parse("");
  private boolean hasErrors;
  private long sequence;

  /// @param position the table should have the records before it
  /// @param name of its folder, among the comparisons of this table
  /// @throws ToolFailure if the table has files that only other engines read
  Comparison(
      WriterContext context,
      TableConfig config,
      PinnedTable table,
      @Nullable PinnedTable errors,
      Position position,
      String name) {
    this.context = context;
    this.config = config;
    Layout layout =
        requireNonNullElse(Layout.stored(table, config), new Layout(Layout.Mode.APPEND, false));
    hasKeys = layout.mode() != Layout.Mode.APPEND;
    TopicBounds bounds = TopicBounds.read(context.log().admin(), config.topic());
    topicId = bounds.id().toString();
    ends = reader(bounds, position).position(0, Map.of()).offsets();
    uncompared = bounds.countFrom(ends);
    var keys = new ChangeKeys(table, Losses.ignored(), true, config.keepsInexact());
    mappers = Reading.mappers(context, config, table, layout, keys);
    verdicts = new Verdicts(config.topic(), hasKeys, ends);
    listRows(table);
    if (errors != null) {
      listErrors(errors);
    }
    entries = new SortedEntries(context.indexes().resolve(config.topic() + "~" + name));
  }

  /// See [Verdicts#takePositionAsLowerBound].
  void takePositionAsLowerBound() {
    verdicts.takePositionAsLowerBound();
  }

  /// Whether it still reads the snapshot, which must not expire meanwhile.
  boolean readsFiles() {
    return !files.isEmpty();
  }

  /// Works for a while, and at least one step.
  ///
  /// @return null if work is left
  TableStatus.@Nullable Verification advance(String token, BooleanSupplier hasTime) {
    while (!files.isEmpty()) {
      files.removeFirst().run();
      if (!hasTime.getAsBoolean()) {
        return null;
      }
    }
    entries.flush();
    TopicBounds bounds = TopicBounds.read(context.log().admin(), config.topic());
    if (!bounds.id().toString().equals(topicId)) {
      throw new ToolFailure("the topic was created again during the comparison");
    }
    TopicReader topic = reader(bounds, next);
    topic.readInto(new Records(), hasTime);
    topic.requireNoFailure();
    next = topic.position(0, Map.of());
    if (!topic.isAtEnd()) {
      return null;
    }
    return verdicts.judge(
        entries, TopicBounds.read(context.log().admin(), config.topic()), uncompared, token);
  }

  @Override
  public void close() {
    entries.close();
  }

  private TopicReader reader(TopicBounds bounds, Position from) {
    return new TopicReader(context.log().admin(), config, bounds, from, Losses.ignored());
  }

  private void listRows(PinnedTable table) {
    Schema schema = table.table().schema();
    var digest = new RowDigest(schema, table.metadata().schemas());
    for (StoredFile file : readable(table)) {
      files.add(() -> file.forEachRow(schema, (row, _) -> addRow(row, digest)));
    }
  }

  private void listErrors(PinnedTable errors) {
    Schema schema = KafkaColumns.upToKey(errors.table().schema());
    for (StoredFile file : readable(errors)) {
      hasErrors = true;
      files.add(() -> file.forEachRow(schema, (row, _) -> addError(row)));
    }
  }

  private static List<StoredFile> readable(PinnedTable table) {
    List<StoredFile> all = table.files(_ -> true);
    all.forEach(StoredFile::requireReadable);
    return all;
  }

  private void addRow(StructLike row, RowDigest digest) {
    ByteBuffer key = hasKeys ? KafkaColumns.key(row) : null;
    if (KafkaColumns.source(row) instanceof KafkaColumns.Source source) {
      add(source, key, Verdicts.Kind.ROW, digest.of(row));
    } else {
      verdicts.differ("a row names no record");
    }
  }

  private void addError(StructLike row) {
    if (KafkaColumns.source(row) instanceof KafkaColumns.Source source) {
      entries.put(
          errorKey(source.partition(), source.offset()), Verdicts.Kind.ERROR_ROW.ordinal(), 0);
    }
  }

  /// @param key null if the offset identifies the row
  private void add(
      KafkaColumns.Source source, @Nullable ByteBuffer key, Verdicts.Kind kind, long hash) {
    entries.put(
        Verdicts.entryKey(source.partition(), key, source.offset(), sequence++),
        kind.ordinal(),
        hash,
        requireNonNullElse(source.micros(), -1L));
  }

  private static byte[] errorKey(int partition, long offset) {
    return Verdicts.entryKey(partition, null, offset, -1);
  }

  /// Adds what each reading makes of a record. The configs may have changed, so any of these is
  /// right.
  private final class Records implements TopicReader.Sink {
    @Override
    public void add(int partition, Record record) {
      long offset = record.offset();
      boolean isLater = partition >= ends.size() || offset >= ends.get(partition);
      if (isLater && !hasKeys) {
        return;
      }
      boolean isError = !isLater && hasErrors && entries.contains(errorKey(partition, offset));
      var source = new KafkaColumns.Source(partition, offset, KafkaColumns.micros(record));
      for (RowMapper mapper : mappers) {
        RowMapper.Mapped mapped = mapper.map(partition, record);
        ByteBuffer key = mapped.key();
        if (isLater) {
          Comparison.this.add(source, key, Verdicts.Kind.LATER, 0);
          return;
        }
        if (mapped.row() instanceof Row row) {
          Comparison.this.add(source, key, Verdicts.Kind.RECORD, digests.of(mapped.schema(), row));
        }
        boolean mayBeRejected = mapped.failure() != null || mapped.inexactness() != null;
        if (mayBeRejected || mapped.row() == null) {
          Verdicts.Kind kind =
              !mayBeRejected
                  ? Verdicts.Kind.TOMBSTONE
                  : isError ? Verdicts.Kind.REJECTED : Verdicts.Kind.LOST;
          Comparison.this.add(source, key, kind, 0);
        }
      }
    }

    @Override
    public boolean isFull() {
      return false;
    }
  }
}
