package barnabas.tables.writer;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import barnabas.admin.text.ToolFailure;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigKey;
import barnabas.tables.catalog.JsonColumns;
import barnabas.tables.catalog.TableStatus;
import barnabas.tables.catalog.WriterOptions;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// The configs of a topic with a table. The broker has validated them.
record TableConfig(String topic, Map<String, String> values, long erasureMsMin) {
  /// A topic may be compacted every minute. Its table still keeps a snapshot for an hour, so that
  /// queries can finish, and rewrites a file no more often.
  static final long ERASURE_MS_MIN = 4 * 3_600_000L;

  private static final long ERASURE_MS_MAX = 7 * 86_400_000L;
  private static final ConfigCatalogue KEYS = ConfigCatalogue.load();

  TableConfig(String topic, Map<String, String> values) {
    this(topic, values, ERASURE_MS_MIN);
  }

  /// Checks configs that the broker has not seen yet.
  static void requireValid(Map<String, String> configs) {
    configs.forEach(
        (name, value) -> {
          if (!(KEYS.topic(name) instanceof ConfigKey key) || !ConfigKey.isOfTable(name)) {
            throw new ToolFailure(name + " is not a config of tables");
          } else if (key.fault(value) instanceof String fault) {
            throw new ToolFailure(fault);
          }
        });
  }

  TableConfig with(Map<String, String> changes) {
    Map<String, String> all = new TreeMap<>(values);
    all.putAll(changes);
    return new TableConfig(topic, all, erasureMsMin);
  }

  long intervalMs() {
    return Long.parseLong(text("iceberg.commit.interval.ms"));
  }

  boolean keepsInexact() {
    return word("iceberg.inexact.records").equals("keep");
  }

  String jsonColumns() {
    return text(JsonColumns.CONFIG);
  }

  /// Whether the user has chosen the unit of timestamps, even if that is the default.
  boolean namesTimestampUnit() {
    return values.containsKey("iceberg.json.timestamp.unit");
  }

  boolean isMaintained() {
    return !word("iceberg.maintenance.enable").equals("false");
  }

  String mode() {
    return word("iceberg.mode");
  }

  String format() {
    return jsonColumns().isEmpty() ? word("iceberg.value.format") : "schema";
  }

  String resumeToken() {
    return word("iceberg.resume");
  }

  String rewriteToken() {
    return word(TableStatus.REWRITE_CONFIG);
  }

  int snapshots() {
    return Integer.parseInt(text("iceberg.snapshots"));
  }

  boolean isCompacted() {
    return word("cleanup.policy").contains("compact");
  }

  long deleteRetentionMs() {
    return Long.parseLong(text("delete.retention.ms"));
  }

  /// The time after which the value of a deleted or replaced row is in no file of the table.
  long erasureMs() {
    return Math.clamp(Long.parseLong(text("max.compaction.lag.ms")), erasureMsMin, ERASURE_MS_MAX);
  }

  ChronoUnit timestampUnit() {
    return ChronoUnit.valueOf(text("iceberg.json.timestamp.unit").toUpperCase(Locale.ROOT));
  }

  /// Empty unless a comparison with the topic is asked for.
  String verifyToken() {
    return text(TableStatus.Verification.CONFIG);
  }

  /// Whether no broker can go back to release 0.4.
  boolean isFinalized() {
    return Boolean.parseBoolean(values.get(WriterOptions.FINALIZED));
  }

  String recoveries() {
    return values.getOrDefault(WriterOptions.RECOVERIES, "0");
  }

  String formerIds() {
    return text("import.former.ids");
  }

  private String word(String key) {
    return text(key).toLowerCase(Locale.ROOT);
  }

  private String text(String key) {
    String text = values.getOrDefault(key, "").strip();
    return text.isEmpty()
        ? requireNonNullElse(requireNonNull(KEYS.topic(key), key).defaultValue(), "")
        : text;
  }
}
