package barnabas.tables.writer;

import barnabas.admin.text.ToolFailure;
import barnabas.record.Record;
import barnabas.tables.columns.Datum;
import barnabas.tables.columns.KeySchema;
import barnabas.tables.columns.RecordReader;
import barnabas.tables.columns.SchemaMerge;
import barnabas.tables.files.PinnedTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Decides which of Debezium's changes concern the same row. Two keys are equal if their values are
/// equal and their schemas are in the same *key space*. Each source table has its own space, and
/// keeps it when a column of its key is renamed or widened. A key schema whose space is not certain
/// blocks the table. Owned by one thread.
final class ChangeKeys {
  private static final String PROPERTY = "barnabas.keys";
  private static final int SCHEMAS_MAX = 1_000;

  private final Map<KeySchema, Known> known = new LinkedHashMap<>();
  private final PinnedTable table;
  private final Losses losses;

  /// Whether the table has rows whose key schemas were not stored. These are all in the first
  /// space.
  private final boolean isInherited;

  /// @param source the table in the database; empty if unknown
  /// @param columns of that table, when the key schema was new
  record Known(KeySchema schema, String source, List<String> columns, int space) {}

  record Stored(boolean inherited, List<Known> schemas) {}

  ChangeKeys(PinnedTable table, Losses losses) {
    this.table = table;
    this.losses = losses;
    Stored stored = table.jsonProperty(PROPERTY, Stored.class);
    isInherited = stored == null ? table.total("total-records") > 0 : stored.inherited;
    if (stored != null) {
      stored.schemas.forEach(each -> known.put(each.schema, each));
    }
  }

  /// Takes the key schema of the topic's first change for that of the rows, if none was stored.
  ///
  /// @param topic a reader from the topic's start
  void learnFirstSchema(Supplier<TopicReader> topic, RecordReader reader, BooleanSupplier hasTime) {
    if (!isInherited || !known.isEmpty()) {
      return;
    }
    var mapper = new RowMapper(Layout.Mode.CHANGES, true, reader, this, Losses.ignored());
    TopicReader first = topic.get();
    first.readInto(
        new TopicReader.Sink() {
          @Override
          public void add(int partition, Record record) {
            var _ = mapper.map(partition, record);
          }

          @Override
          public boolean isFull() {
            return !known.isEmpty();
          }
        },
        hasTime);
    first.requireNoFailure();
  }

  /// The key of a row: its values as JSON, from the second space on with the number of the space.
  ///
  /// @param origin null for a tombstone, or a record that is no change
  String identify(Datum.Key key, Datum.@Nullable Origin origin) {
    int space =
        known.get(key.schema()) instanceof Known before
            ? before.space
            : assignSpace(key.schema(), origin);
    return withSpace(key.values(), space);
  }

  private static String withSpace(String values, int space) {
    return space == 0 ? values : "{\"space\":%d,\"values\":%s}".formatted(space, values);
  }

  private int assignSpace(KeySchema schema, Datum.@Nullable Origin origin) {
    String source = origin == null ? "" : origin.source();
    int space = known.values().stream().mapToInt(each -> each.space + 1).max().orElse(0);
    Known same =
        known.values().stream()
            .filter(each -> origin != null && isRenamed(each, schema, origin))
            .findFirst()
            .orElse(null);
    if (same != null) {
      space = same.space;
    } else {
      known.values().stream()
          .filter(each -> isInherited || !isOtherSource(each, schema, source))
          .findFirst()
          .ifPresent(
              each ->
                  losses.blockUnlessAccepted(
                      "keys " + schema,
                      "the key schema %s follows %s; resuming treats their keys as different, so an earlier row stays if both mean the same rows"
                          .formatted(schema, each.schema)));
    }
    if (origin != null) {
      if (known.size() >= SCHEMAS_MAX) {
        throw new ToolFailure("the topic has more than " + SCHEMAS_MAX + " key schemas");
      }
      known.put(schema, new Known(schema, source, origin.columns(), space));
      table.setWithNextCommit(PROPERTY, new Stored(isInherited, List.copyOf(known.values())));
    }
    return space;
  }

  /// Whether the source table has the same key as before, under other names. If the earlier column
  /// is still there, or the later one was there before, the key has moved to another column.
  private boolean isRenamed(Known before, KeySchema schema, Datum.Origin origin) {
    List<String> earlier = before.schema.fields();
    return !before.source.isEmpty()
        && before.source.equals(origin.source())
        && before.schema.types().equals(schema.types())
        && IntStream.range(0, earlier.size())
            .filter(i -> !earlier.get(i).equals(schema.fields().get(i)))
            .allMatch(
                i ->
                    !origin.columns().contains(earlier.get(i))
                        && !wasColumn(schema.fields().get(i), before));
  }

  /// The table's own columns tell only if they are from one source, and if no earlier release has
  /// already met the new key schema.
  private boolean wasColumn(String field, Known before) {
    return before.columns.contains(field)
        || (!isInherited
            && known.values().stream().allMatch(each -> each.source.equals(before.source))
            && table.table().schema().columns().stream()
                .anyMatch(column -> SchemaMerge.fieldOf(column).equals(field)));
  }

  /// Debezium names a key schema after its table. Its router gives one name to several tables, and
  /// so declares that their keys may mean the same rows.
  private static boolean isOtherSource(Known before, KeySchema schema, String source) {
    if (!source.isEmpty() && source.equals(before.source)) {
      return false;
    }
    return schema.name().isEmpty() || before.schema.name().isEmpty()
        ? !source.isEmpty() && !before.source.isEmpty()
        : !schema.name().equals(before.schema.name());
  }
}
