package barnabas.tables.writer;

import static java.util.Objects.requireNonNullElse;

import barnabas.admin.text.ToolFailure;
import barnabas.record.Record;
import barnabas.tables.columns.Datum;
import barnabas.tables.columns.KeySchema;
import barnabas.tables.columns.RecordReader;
import barnabas.tables.columns.SchemaMerge;
import barnabas.tables.files.PinnedTable;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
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

  /// Whether release 0.4 has written rows. These are all in the first space.
  private final boolean isInherited;

  /// Whether the last commit is by that release.
  private final boolean followsRelease04;

  private final boolean mayAddSpaces;
  private final boolean areRounded;

  /// True while the records are those that release 0.4 has read.
  private boolean isReadingInherited;

  /// For each partition, the offset up to which the key schemas of those records are known.
  private List<Long> learned = List.of();

  /// @param source the table in the database; empty if unknown
  /// @param columns of that table, when the key schema was new
  record Known(KeySchema schema, String source, List<String> columns, int space) {}

  record Stored(
      boolean inherited, boolean rounded, List<Known> schemas, @Nullable List<Long> learned) {}

  /// @param mayAddSpaces false while release 0.4, which knows only the first, may continue the
  ///   table
  ChangeKeys(PinnedTable table, Losses losses, boolean mayAddSpaces, boolean keepsInexact) {
    this.table = table;
    this.losses = losses;
    this.mayAddSpaces = mayAddSpaces;
    Stored stored = table.jsonProperty(PROPERTY, Stored.class);
    boolean hasRows = table.total("total-records") > 0;
    followsRelease04 = hasRows && Position.parse(table.position()).compacted().isEmpty();
    isReadingInherited = followsRelease04;
    isInherited = followsRelease04 || (stored == null ? hasRows : stored.inherited);
    areRounded =
        (stored != null && stored.rounded) || (keepsInexact && (followsRelease04 || !mayAddSpaces));
    if (stored != null) {
      stored.schemas.forEach(each -> known.put(each.schema, each));
      learned = requireNonNullElse(stored.learned, learned);
      if (areRounded != stored.rounded) {
        store();
      }
    }
  }

  /// Whether inexact records may have rows under their keys' rounded values, as release 0.4 writes
  /// them. Later changes must find these rows, so this stays true.
  boolean areRounded() {
    return areRounded;
  }

  /// Reads the records that release 0.4 has read, and puts their key schemas into the first space.
  /// A long topic takes several rounds, so the progress is stored.
  ///
  /// @param end the table's position
  /// @param topic gives a reader from a position up to that one
  /// @return whether work is left, before which no row may be written
  boolean learnInherited(
      Position end,
      Function<Position, TopicReader> topic,
      RecordReader reader,
      BooleanSupplier hasTime) {
    if (followsRelease04 && !learned.equals(end.offsets())) {
      var mapper = new RowMapper(Layout.Mode.CHANGES, true, reader, this, Losses.ignored());
      long[] from = new long[end.offsets().size()];
      Arrays.setAll(from, i -> i < learned.size() ? learned.get(i) : 0);
      TopicReader earlier = topic.apply(end.atMost(from));
      earlier.readInto(
          new TopicReader.Sink() {
            @Override
            public void add(int partition, Record record) {
              if (record.offset() < end.offsets().get(partition)) {
                var _ = mapper.map(partition, record);
              }
            }

            @Override
            public boolean isFull() {
              return false;
            }
          },
          hasTime);
      earlier.requireNoFailure();
      learned = earlier.isAtEnd() ? end.offsets() : earlier.position(0, Map.of()).offsets();
      store();
      table.commitProperties();
      if (!earlier.isAtEnd()) {
        return true;
      }
    }
    isReadingInherited = false;
    if (followsRelease04) {
      requireUnmixedSources();
    }
    return false;
  }

  /// Release 0.4 has compared only the values of keys, and its rows don't tell their sources.
  private void requireUnmixedSources() {
    for (Known one : known.values()) {
      for (Known other : known.values()) {
        if (one.space == other.space
            && one.schema.types().equals(other.schema.types())
            && isOtherSource(one, other.schema, other.source)) {
          losses.blockUnlessAccepted(
              "mixed keys",
              "release 0.4 has written one row for equal keys of %s and %s; resuming continues so, which is right only if these sources have no key in common"
                  .formatted(one.schema, other.schema));
        }
      }
    }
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
    if (isReadingInherited) {
      space = 0;
    } else if (same != null) {
      space = same.space;
    } else {
      requireReadableByRelease04(space, schema);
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
      store();
    }
    return space;
  }

  private void requireReadableByRelease04(int space, KeySchema schema) {
    if (space > 0 && !mayAddSpaces) {
      throw new ToolFailure(
          "release 0.4 would mix the keys of the schema %s with others; the table continues when you finalize the upgrade"
              .formatted(schema));
    }
  }

  private void store() {
    table.setWithNextCommit(
        PROPERTY, new Stored(isInherited, areRounded, List.copyOf(known.values()), learned));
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
