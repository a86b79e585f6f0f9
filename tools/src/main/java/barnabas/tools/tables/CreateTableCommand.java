package barnabas.tools.tables;

import barnabas.admin.connection.Lookups;
import barnabas.admin.text.Times;
import barnabas.admin.text.ToolFailure;
import barnabas.metadata.command.TopicSettings;
import barnabas.tables.catalog.JsonColumns;
import barnabas.tables.catalog.TableNames;
import barnabas.tables.catalog.TablesReport;
import barnabas.tables.catalog.TablesReport.TableRow;
import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.output.Terminal;
import barnabas.tools.schemas.RegistryOptions;
import barnabas.tools.sql.StreamColumns;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Sets a topic's `iceberg.` configs, and waits for its table.
@Command(
    name = "create",
    description = {
      "Writes a topic to an Iceberg table, from its first record on.",
      "For an existing table, it changes the given settings and continues the writing."
    },
    footer = {
      "  ./barnabas tables create orders --interval 10s",
      "  ./barnabas tables create clicks --columns 'page STRING, millis INT'"
    })
public final class CreateTableCommand implements Runnable {
  private final Terminal terminal;

  @Mixin ChangeOptions connecting = new ChangeOptions();
  @Mixin RegistryOptions registry = new RegistryOptions();

  @Parameters(paramLabel = "TOPIC")
  String topic = "";

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      description = "How often new records are committed (default: 1m).")
  @Nullable String interval;

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      description =
          "append, upsert, or auto (the default): upsert for a compacted topic and for Debezium's changes.")
  @Nullable String mode;

  @Option(
      names = "--value-format",
      paramLabel = "FORMAT",
      description = "schema, bytes, or auto (the default): schema if the first records have one.")
  @Nullable String format;

  @Option(
      names = "--keep-inexact",
      negatable = true,
      description =
          "Give a row to a record that the columns hold only in part. The row has its bytes too.")
  @Nullable Boolean keepsInexact;

  @Option(
      names = "--columns",
      paramLabel = "COLUMNS",
      description = "The columns of plain JSON values, in SQL's syntax.")
  @Nullable String columns;

  @Option(
      names = "--timestamp-unit",
      paramLabel = "UNIT",
      description =
          "Of a number for a TIMESTAMP among these columns: seconds, millis (the default), micros or nanos.")
  @Nullable String unit;

  @Option(
      names = "--stream",
      paramLabel = "NAME",
      description = "Copy these columns from a SQL stream on the topic.")
  @Nullable String stream;

  public CreateTableCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public void run() {
    SortedMap<String, String> changes = changes();
    try (var admin = connecting.admin()) {
      Lookups.existingTopic(admin, topic);
      var client = new TablesClient(registry.endpoint(connecting));
      TablesReport before = client.report();
      check(before);
      if (stream != null) {
        changes.put(JsonColumns.CONFIG, StreamColumns.of(connecting, terminal, stream, topic));
      }
      boolean runs = client.change(admin, topic, changes, connecting.dryRun);
      if (connecting.dryRun) {
        changes.forEach((key, value) -> terminal.println(key + " is " + value));
      } else if (!runs) {
        terminal.message("the table is still starting; './barnabas tables list' shows its state");
      }
      String name = new TableNames(before.namespace()).rows(topic);
      Map<String, String> readers = before.readers(client.catalogUrl(), topic);
      terminal.result(
          "writing " + topic + " to the table " + name,
          Map.of("topic", topic, "table", name, "configs", changes, "readers", readers));
      if (!connecting.dryRun) {
        TablesCommand.printReaders(terminal, readers);
      }
    }
  }

  private SortedMap<String, String> changes() {
    if ((columns != null && stream != null)
        || ("bytes".equalsIgnoreCase(format) && (columns != null || stream != null))) {
      throw ToolFailure.usage("--columns, --stream, --value-format bytes: give one of them");
    }
    var changes = new TreeMap<String, String>();
    changes.put(TopicSettings.TABLE, "true");
    changes.put(
        "iceberg.commit.interval.ms",
        interval == null ? null : "" + Times.spanMs("--interval: ", interval));
    changes.put("iceberg.mode", mode == null ? null : mode.toLowerCase(Locale.ROOT));
    changes.put("iceberg.value.format", format == null ? null : format.toLowerCase(Locale.ROOT));
    changes.put(
        "iceberg.inexact.records", keepsInexact == null ? null : keepsInexact ? "keep" : "reject");
    changes.put(
        JsonColumns.CONFIG, columns == null && "bytes".equalsIgnoreCase(format) ? "" : columns);
    changes.put("iceberg.json.timestamp.unit", unit == null ? null : unit.toLowerCase(Locale.ROOT));
    changes.values().removeIf(Objects::isNull);
    return changes;
  }

  private void check(TablesReport report) {
    if (!report.problem().isEmpty()) {
      throw new ToolFailure("the broker can't write tables: " + report.problem());
    }
    String has = report.table(topic) instanceof TableRow row ? row.status().contents().mode() : "";
    if (!has.isEmpty() && (has.equals("append") ? "upsert" : "append").equalsIgnoreCase(mode)) {
      throw new ToolFailure(
          "the table keeps its mode, %s; for a new table, first run './barnabas tables delete %s --forget'"
              .formatted(has, topic));
    }
  }
}
