package barnabas.tables.writer;

import static java.util.Objects.requireNonNullElse;

import barnabas.admin.text.ToolFailure;
import barnabas.process.Causes;
import barnabas.record.Record;
import barnabas.tables.columns.KafkaColumns;
import barnabas.tables.columns.KafkaColumns.Source;
import barnabas.tables.files.PinnedTable;
import barnabas.tables.files.SortedEntries;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.expressions.Expression;
import org.apache.iceberg.expressions.Expressions;
import org.jspecify.annotations.Nullable;

/// Counts the rows and the rejected records that a [TableRewrite] drops: those whose records are in
/// neither of the new tables, whatever the cause. In a table with keys, a row that a later record
/// has replaced is no loss.
///
/// @param context with the public names
/// @param starts for each partition, the offset at which the new table begins
record DroppedRows(
    WriterContext context, TableConfig config, TopicBounds bounds, List<Long> starts) {
  private static final String GONE = "%s, whose records the topic no longer has";

  /// @param text empty if nothing is dropped
  /// @param isCounted false if the old tables are unreadable
  record Loss(String text, boolean isCounted) {}

  /// Tells the dropped rows of one table.
  ///
  /// @param files rules out the files without such a row
  private record Dropped(Expression files, Predicate<Source> rows) {
    static final Dropped NONE = new Dropped(Expressions.alwaysFalse(), _ -> false);
  }

  /// The loss that is known before the new table is written. [#compare] can find more.
  Loss predict() {
    return count(deleted(), deleted(), "%s, whose records retention or a trim has deleted");
  }

  /// The loss of new tables that have caught up with the topic. It reads all their files, and so
  /// fails if one is missing or damaged.
  Loss compare(PinnedTable staged, @Nullable PinnedTable errors) {
    boolean hasKeys =
        Layout.stored(staged, config) instanceof Layout layout
            && layout.mode() != Layout.Mode.APPEND;
    try (var kept = new SortedEntries(context.indexes().resolve(config.topic() + "~rewrite"))) {
      if (hasKeys && !mayHaveLostRecords()) {
        return compareRejected(staged, errors, kept);
      }
      Stream.of(staged, errors)
          .filter(Objects::nonNull)
          .forEach(table -> table.forEachSource(source -> kept.put(key(source), 0, 0)));
      kept.flush();
      var lacking = new Dropped(Expressions.alwaysTrue(), source -> !kept.contains(key(source)));
      return count(lacking, lacking, (hasKeys ? "up to " : "") + GONE);
    }
  }

  /// For a table with keys whose topic has lost records only to retention and compaction, so that
  /// an offset identifies a record. Compaction takes no row, since it leaves a newer record of the
  /// key. But it takes rejected records, which a newer one does not replace in the error table.
  private Loss compareRejected(
      PinnedTable staged, @Nullable PinnedTable errors, SortedEntries kept) {
    Consumer<Source> keep = source -> kept.put(key(source.partition(), source.offset(), 0), 0, 0);
    var lacking =
        new Dropped(
            Expressions.alwaysTrue(),
            source -> !kept.contains(key(source.partition(), source.offset(), 0)));
    if (errors != null) {
      errors.forEachSource(keep);
    }
    kept.flush();
    if (count(Dropped.NONE, lacking, GONE).text().isEmpty()) {
      staged.forEachSource(_ -> {});
      return predict();
    }
    staged.forEachSource(keep);
    // A record that fits now is in neither new table once a later record has replaced its row.
    TopicReader topic = reader(bounds, Position.parse(""));
    topic.readInto(new AllOffsets(kept), () -> true);
    topic.requireNoFailure();
    kept.flush();
    return count(deleted(), lacking, GONE);
  }

  /// Those whose records retention has deleted.
  private Dropped deleted() {
    return new Dropped(
        Expressions.lessThan(KafkaColumns.NAME + ".offset", Collections.max(starts)),
        source ->
            source.partition() < starts.size() && source.offset() < starts.get(source.partition()));
  }

  private Loss count(Dropped ofRows, Dropped ofErrors, String format) {
    List<String> parts = new ArrayList<>();
    String rows = context.names().rows(config.topic());
    try {
      for (String name : List.of(rows, context.names().errors(config.topic()))) {
        if (context.catalog().load(name, config.topic()) instanceof PinnedTable old) {
          var dropped = new AtomicLong();
          Dropped test = name.equals(rows) ? ofRows : ofErrors;
          old.forEachSource(
              test.files, source -> dropped.addAndGet(test.rows.test(source) ? 1 : 0));
          if (dropped.get() > 0) {
            parts.add(
                "%d of %d %s"
                    .formatted(
                        dropped.get(),
                        old.rowCount(),
                        name.equals(rows) ? "rows" : "rejected records"));
          }
        }
      }
    } catch (NotFoundException | UncheckedIOException | ToolFailure e) {
      return new Loss(
          "the rows whose records the topic no longer has, which can't be counted: " + Causes.of(e),
          false);
    }
    return new Loss(parts.isEmpty() ? "" : format.formatted(String.join(" and ", parts)), true);
  }

  /// Whether the topic may lack records of the old table for another cause than retention and
  /// compaction: a restore, a new topic with the name, or an unclean election.
  private boolean mayHaveLostRecords() {
    Position old;
    try {
      PinnedTable table =
          context.catalog().load(context.names().rows(config.topic()), config.topic());
      old = Position.parse(table == null ? "" : table.position());
    } catch (NotFoundException | UncheckedIOException | ToolFailure _) {
      // The count names the failure if it lasts.
      return true;
    }
    if (old.rewound() || !old.topicId().equals(bounds.id().toString())) {
      return true;
    }
    List<Long> offsets = reader(bounds, old).position(0, Map.of()).offsets();
    // Only a fetch tells whether a new leader has the table's last records.
    TopicReader topic = reader(bounds.upTo(offsets), old);
    var earlier = new EarlierRecord(offsets);
    topic.readInto(earlier, () -> true);
    topic.requireNoFailure();
    List<Long> reached = topic.position(0, Map.of()).offsets();
    return earlier.isFull()
        || IntStream.range(0, offsets.size()).anyMatch(i -> reached.get(i) < offsets.get(i));
  }

  private TopicReader reader(TopicBounds within, Position from) {
    return new TopicReader(context.log().admin(), config, within, from, Losses.ignored());
  }

  private static byte[] key(Source source) {
    return key(source.partition(), source.offset(), requireNonNullElse(source.micros(), -1L));
  }

  private static byte[] key(int partition, long offset, long micros) {
    return ByteBuffer.allocate(Integer.BYTES + 2 * Long.BYTES)
        .putInt(partition)
        .putLong(offset)
        .putLong(micros)
        .array();
  }

  /// Notes the partition and the offset of each record.
  private record AllOffsets(SortedEntries entries) implements TopicReader.Sink {
    @Override
    public void add(int partition, Record record) {
      entries.put(key(partition, record.offset(), 0), 0, 0);
    }

    @Override
    public boolean isFull() {
      return false;
    }
  }

  /// Full once a reader has gone back before these offsets, since its log has diverged.
  private static final class EarlierRecord implements TopicReader.Sink {
    private final List<Long> offsets;
    private boolean isFound;

    EarlierRecord(List<Long> offsets) {
      this.offsets = offsets;
    }

    @Override
    public void add(int partition, Record record) {
      isFound |= record.offset() < offsets.get(partition);
    }

    @Override
    public boolean isFull() {
      return isFound;
    }
  }
}
