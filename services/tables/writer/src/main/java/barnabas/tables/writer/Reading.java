package barnabas.tables.writer;

import static java.util.Objects.requireNonNullElse;

import barnabas.tables.columns.RecordReader;
import barnabas.tables.files.PinnedTable;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The configs by which values are decoded. A table keeps its earlier ones, since a change applies
/// only to later records, and a [Comparison] must read each record as the writer did.
///
/// @param decodes whether values have schemas or columns; else they are bytes
/// @param columns of plain JSON; else empty
/// @param unit of a number for a TIMESTAMP among these
record Reading(boolean decodes, String columns, ChronoUnit unit) {
  private static final String PROPERTY = "barnabas.readings";
  private static final int KEPT_MAX = 20;

  static Reading of(TableConfig config, Layout layout) {
    return new Reading(layout.decodes(), config.jsonColumns(), config.timestampUnit());
  }

  /// A mapper for each reading by which a row may have been written. None blocks the table.
  static List<RowMapper> mappers(
      WriterContext context,
      TableConfig config,
      PinnedTable table,
      Layout layout,
      ChangeKeys keys) {
    List<RowMapper> mappers = new ArrayList<>();
    for (Reading each : of(config, layout).withEarlier(table)) {
      var reader = new RecordReader(config.topic(), context.registry(), each.columns, each.unit);
      mappers.add(new RowMapper(layout.mode(), each.decodes, reader, keys, Losses.ignored()));
    }
    return mappers;
  }

  /// This one, and the others by which the table's rows were written, the newest first.
  List<Reading> withEarlier(PinnedTable table) {
    Reading[] stored =
        requireNonNullElse(table.jsonProperty(PROPERTY, Reading[].class), new Reading[0]);
    return Stream.concat(Stream.of(this), Stream.of(stored)).distinct().limit(KEPT_MAX).toList();
  }

  void storeIn(PinnedTable table) {
    table.setWithNextCommit(PROPERTY, withEarlier(table));
  }
}
