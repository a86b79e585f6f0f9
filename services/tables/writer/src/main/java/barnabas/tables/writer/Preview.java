package barnabas.tables.writer;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.record.Record;
import barnabas.tables.catalog.Inspection.Inference;
import barnabas.tables.catalog.Inspection.TableChange;
import barnabas.tables.catalog.Inspection.TablePreview;
import barnabas.tables.catalog.Inspection.TableSample;
import barnabas.tables.catalog.JsonColumns;
import barnabas.tables.catalog.TableStatus;
import barnabas.tables.columns.ColumnLists;
import barnabas.tables.columns.KafkaColumns;
import barnabas.tables.columns.RecordReader;
import barnabas.tables.columns.Row;
import barnabas.tables.columns.SchemaMerge;
import barnabas.tables.columns.ShownRows;
import barnabas.tables.files.PinnedTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.TypeUtil;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/// Checks a change of a table's configs, and tries it on a sample of the topic with the writer's
/// own mapping. The commands and the console set the configs that it returns. Owned by one thread.
final class Preview {
  private static final int REASONS_MAX = 3;

  private final WriterContext context;
  private final TableConfig before;
  private final TableChange change;
  private final Map<String, String> configs;
  private final List<String> warnings = new ArrayList<>();
  private final ColumnLists lists = new ColumnLists();
  private final TopicBounds bounds;
  private final List<TopicSample.Entry> sample;

  /// Null if the table has no records, or is written again.
  private final @Nullable PinnedTable table;

  private int valueCount;

  Preview(WriterContext context, TableConfig before, TableChange change, BooleanSupplier hasTime) {
    this.context = context;
    this.before = before;
    this.change = change;
    configs = new TreeMap<>(change.configs());
    bounds = TopicBounds.read(context.log().admin(), before.topic());
    sample = TopicSample.read(context.log().admin(), before, bounds, hasTime);
    PinnedTable stored =
        change.rewrites()
            ? null
            : context.catalog().load(context.names().rows(before.topic()), before.topic());
    table = stored != null && Layout.stored(stored, before) != null ? stored : null;
  }

  /// @throws ToolFailure if the writer would refuse the change
  TablePreview result(int rowsMax) {
    sampleValues();
    chooseColumns();
    if (change.rewrites()) {
      keepMode();
    }
    TableConfig after = before.with(configs);
    var reader =
        new RecordReader(
            after.topic(), context.registry(), after.jsonColumns(), after.timestampUnit());
    Layout layout =
        table == null
            ? Layout.preview(after, sample, reader)
            : requireNonNull(Layout.stored(table, after));
    if (change.inference() != Inference.NEVER && !layout.decodes()) {
      explainBinaryColumn(after);
    }
    TableSample rows = map(after, layout, reader, rowsMax);
    String loss = "";
    String lossToken = "";
    if (change.rewrites()) {
      String token = TableRewrite.newToken(context, after.topic());
      configs.put(TableStatus.REWRITE_CONFIG, token);
      loss = new DroppedRows(context, after, bounds, bounds.startOffsets()).predict().text();
      lossToken = TableRewrite.lossToken(token);
    }
    return new TablePreview(
        configs,
        after.jsonColumns(),
        valueCount,
        rows,
        warnings,
        !layout.decodes() && after.format().equals("auto") && lists.isJson(),
        table != null
            && !Reading.of(after, layout)
                .equals(Reading.of(before, requireNonNull(Layout.stored(table, before)))),
        loss,
        lossToken);
  }

  /// A value that names its schema is no plain JSON, even in Connect's envelope.
  private void sampleValues() {
    for (TopicSample.Entry entry : sample) {
      Record record = entry.record();
      if (record.value() instanceof ByteBuffer value) {
        valueCount++;
        lists.add(RecordReader.namesSchema(record) ? ByteBuffer.allocate(0) : value);
      }
    }
  }

  private void chooseColumns() {
    if (configs.get(JsonColumns.CONFIG) instanceof String given && !given.isBlank()) {
      Set<String> existing =
          table == null
              ? Set.of()
              : Set.copyOf(
                  TypeUtil.indexById(table.table().schema().asStruct()).values().stream()
                      .map(SchemaMerge::fieldOf)
                      .toList());
      String named = lists.keepNames(given.strip(), existing::contains);
      configs.put(
          JsonColumns.CONFIG,
          change.inference() == Inference.ALWAYS
              ? ColumnLists.override(before.jsonColumns(), named)
              : named);
    }
    TableConfig given = before.with(configs);
    boolean isOpen = table == null && given.format().equals("auto");
    if (lists.isJson()
        && (change.inference() == Inference.ALWAYS
            || (change.inference() == Inference.IF_NEW && isOpen))) {
      configs.put(JsonColumns.CONFIG, lists.extend(given.jsonColumns(), warnings));
    }
  }

  /// The topic's configs may ask for another mode by now, as `auto` does after a change of
  /// `cleanup.policy`. A rewrite changes the mode only if the user names one.
  private void keepMode() {
    String mode = TableRewrite.currentMode(context, before.topic());
    if (!mode.isEmpty()) {
      configs.putIfAbsent("iceberg.mode", mode);
    }
  }

  private void explainBinaryColumn(TableConfig after) {
    String reason =
        "no columns can be inferred, since "
            + (valueCount == 0
                ? "the topic has no values yet"
                : "most of the %d sampled values are not JSON objects".formatted(valueCount));
    if (change.inference() == Inference.ALWAYS) {
      throw new ToolFailure(reason);
    } else if (table == null && after.format().equals("auto")) {
      warnings.add(
          reason
              + (valueCount == 0
                  ? ". Values with a schema will get its columns. For plain JSON, give the columns now, or infer them later and write the table again"
                  : ". The table has their bytes in the column value"));
    }
  }

  private TableSample map(TableConfig config, Layout layout, RecordReader reader, int rowsMax) {
    Schema columns = table == null ? KafkaColumns.ROWS : table.table().schema();
    int lastId = table == null ? columns.highestFieldId() : table.metadata().lastColumnId();
    if (!config.jsonColumns().isEmpty()) {
      var declared = ColumnLists.parse(config.jsonColumns());
      warnings.addAll(lists.unmatched(declared));
      try {
        columns = SchemaMerge.of(columns, lastId, declared).schema();
      } catch (DataException e) {
        throw JsonColumns.refusal(String.valueOf(e.getMessage()));
      }
    }
    var mapper = new RowMapper(layout.mode(), layout.decodes(), reader, null, Losses.ignored());
    mapper.useColumns(columns, Math.max(lastId, columns.highestFieldId()));
    var rejections = new Rejections();
    List<TopicSample.Entry> fitting = new ArrayList<>();
    String warning = null;
    for (TopicSample.Entry entry : sample) {
      RowMapper.Mapped mapped = mapper.map(entry.partition(), entry.record());
      if (mapped.rejection(config) instanceof String reason) {
        rejections.add(reason);
      } else if (mapped.row() != null) {
        if (!mapped.schema().sameSchema(columns)) {
          columns = mapped.schema();
          mapper.useColumns(columns, Math.max(lastId, columns.highestFieldId()));
        }
        warning = warning == null ? mapped.warning() : warning;
        if (fitting.size() < rowsMax) {
          fitting.add(entry);
        }
      }
    }
    if (warning != null && !config.namesTimestampUnit()) {
      throw new ToolFailure(
          warning + "; choose it with --timestamp-unit seconds, millis, micros or nanos");
    } else if (warning != null) {
      warnings.add(warning);
    }
    for (TableStatus.Reason reason : rejections.reasons().stream().limit(REASONS_MAX).toList()) {
      warnings.add(
          "%d of %d sampled records would be rejected: %s"
              .formatted(reason.count(), sample.size(), reason.text()));
    }
    var shown = new ShownRows(columns, "partition", "offset");
    // A later record may have widened a column, so the rows are made again with the last columns.
    for (TopicSample.Entry entry : fitting) {
      if (mapper.map(entry.partition(), entry.record()).row() instanceof Row row) {
        shown.add(row);
      }
    }
    return shown.sample();
  }
}
