package barnabas.tables.writer;

import barnabas.client.FormerIds;
import barnabas.tables.catalog.WriterOptions;
import java.util.Locale;
import java.util.Map;

/// The configs of a topic with a table. The broker has validated them.
record TableConfig(String topic, Map<String, String> values) {
  long intervalMs() {
    return Long.parseLong(text("iceberg.commit.interval.ms", "60000"));
  }

  boolean keepsInexact() {
    return word("iceberg.inexact.records").equals("keep");
  }

  String jsonColumns() {
    return text("iceberg.json.columns", "");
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

  int snapshots() {
    return Integer.parseInt(text("iceberg.snapshots", "100"));
  }

  boolean isCompacted() {
    return word("cleanup.policy").contains("compact");
  }

  long tombstoneMs() {
    return Long.parseLong(text("delete.retention.ms", "86400000"));
  }

  String recoveries() {
    return text(WriterOptions.RECOVERIES, "0");
  }

  FormerIds formerIds() {
    return FormerIds.parse(text("import.former.ids", ""));
  }

  private String word(String key) {
    return text(key, "auto").toLowerCase(Locale.ROOT);
  }

  private String text(String key, String usual) {
    String text = values.getOrDefault(key, "").strip();
    return text.isEmpty() ? usual : text;
  }
}
