package barnabas.tools.tables;

import barnabas.admin.facts.Activity;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Topology;
import barnabas.connect.PrintableText;
import barnabas.process.text.LauncherName;
import barnabas.tables.catalog.Inspection;
import barnabas.tables.catalog.Inspection.TableErrors;
import barnabas.tables.catalog.Inspection.TableSample;
import barnabas.tables.catalog.TableNames;
import barnabas.tables.catalog.TableStatus;
import barnabas.tables.catalog.TablesReport;
import barnabas.tables.catalog.TablesReport.TableRow;
import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.RestEndpoint;
import barnabas.tools.output.Json;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.tools.schemas.RegistryOptions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows and resumes the Iceberg tables of topics.
@Command(
    name = "tables",
    addMethodSubcommands = false,
    description = "Writes topics to Iceberg tables, and shows their status.",
    footer = {
      "  ./barnabas tables create orders",
      "  ./barnabas tables list",
      "  ./barnabas tables head orders"
    })
public record TablesCommand(Terminal terminal) {
  @Command(description = "Lists the tables.", footer = "  ./barnabas tables list --json")
  void list(
      @Mixin ConnectionOptions here,
      @Mixin RegistryOptions registry,
      @Option(names = "--json", description = "As a JSON list.") boolean json) {
    TablesReport report = new TablesClient(registry.endpoint(here)).report();
    table(report.tables(), json)
        .print(
            terminal.out(),
            json,
            "there are no tables; './barnabas tables create TOPIC' makes one");
    warn(warnings(here, report.problem(), report.tables()));
  }

  @Command(
      description = "Shows a table's status, and how to read it.",
      footer = "  ./barnabas tables describe orders")
  void describe(
      @Mixin ConnectionOptions here,
      @Mixin RegistryOptions registry,
      @Parameters(paramLabel = "TOPIC") String topic,
      @Option(names = "--json", description = "As a JSON object.") boolean json) {
    var client = new TablesClient(registry.endpoint(here));
    TablesReport report = client.report();
    if (!(report.table(topic) instanceof TableRow row)) {
      throw missing(topic);
    }
    Table table = table(List.of(row), json);
    TableStatus status = row.status();
    String errors = report.names().errors(topic);
    Map<String, String> readers = report.readers(client.catalogUrl(), topic);
    List<String> warnings = warnings(here, report.problem(), List.of(row));
    if (json) {
      Map<String, @Nullable Object> object = table.objects().getFirst();
      object.put("reason", Table.orNull(status.reason()));
      object.put("location", Table.orNull(status.contents().location()));
      object.put("errorTable", errors);
      object.put("rewrittenRows", status.rewrite() == null ? null : status.rewrite().rows());
      object.put("abandonedFolders", row.abandonedFolders());
      object.put("readers", readers);
      object.put("warnings", warnings);
      terminal.println(Json.of(object));
      return;
    }
    table.print(terminal.out());
    if (!status.contents().location().isEmpty()) {
      terminal.out().println();
      terminal.println("its files are in " + status.contents().location());
    }
    if (status.contents().errors() > 0) {
      terminal.println(
          LauncherName.in(
              "the records that do not fit are in %s; './barnabas tables errors %s' shows why"
                  .formatted(errors, topic)));
    }
    if (status.rewrite() instanceof TableStatus.Contents next) {
      terminal.println("it is being written again; the new table has " + next.rows() + " rows");
    }
    row.abandonedFolders()
        .forEach(
            each -> terminal.println("no table uses " + each + " any more; you can delete it"));
    printReaders(terminal, readers);
    warn(warnings);
  }

  @Command(
      description = "Shows a table's columns, and rows from its newest files.",
      footer = "  ./barnabas tables head orders --limit 3")
  void head(@Mixin ConnectionOptions here, @Mixin RegistryOptions registry, @Mixin Shown shown) {
    TableSample sample = shown.read(registry.endpoint(here), "rows", TableSample.class);
    if (shown.json) {
      terminal.println(
          Json.of(
              new TreeMap<>(
                  Map.of(
                      "columns",
                      ShownSamples.columns(sample),
                      "rows",
                      ShownSamples.rows(sample)))));
    } else {
      ShownSamples.print(terminal, sample);
      if (sample.rows().isEmpty() && shown.limit > 0) {
        terminal.message(
            "the table has no rows; './barnabas tables list' shows its lag and errors");
      }
    }
  }

  @Command(
      description = "Shows why records did not fit a table, and some of these records.",
      footer = "  ./barnabas tables errors orders")
  void errors(@Mixin ConnectionOptions here, @Mixin RegistryOptions registry, @Mixin Shown shown) {
    TableErrors errors = shown.read(registry.endpoint(here), "errors", TableErrors.class);
    var reasons = new Table("COUNT", "REASON");
    errors.reasons().forEach(each -> reasons.add(each.count(), each.text()));
    TableSample records = ShownSamples.withoutPrefixes(errors.records());
    if (shown.json) {
      Map<String, Object> object = new LinkedHashMap<>();
      object.put("total", errors.total());
      object.put("counted", errors.counted());
      object.put("reasons", reasons.objects());
      object.put("records", ShownSamples.rows(records));
      terminal.println(Json.of(object));
      return;
    }
    terminal.println(
        "rejected records: "
            + errors.total()
            + (errors.counted() < errors.total()
                ? "; the reasons of the newest " + errors.counted() + ":"
                : ""));
    reasons.printSection(terminal.out());
    ShownSamples.records(records).printSection(terminal.out());
  }

  @Command(
      description = "Continues a blocked table, and accepts that it differs from its topic.",
      footer = "  ./barnabas tables resume orders --dry-run")
  void resume(
      @Mixin ChangeOptions here,
      @Mixin RegistryOptions registry,
      @Parameters(paramLabel = "TOPIC") String topic) {
    var client = new TablesClient(registry.endpoint(here));
    try (var admin = here.admin()) {
      TableRow row =
          client.awaitReport(
              admin, topic, () -> terminal.message("waiting for the table's writer"));
      TableStatus status = row.status();
      if (status.resumeToken().isEmpty()) {
        throw new ToolFailure(
            TablesClient.summary(row)
                + switch (status.state()) {
                  case BLOCKED -> "; resuming it needs READ on the topic";
                  case STOPPED -> "; './barnabas tables create " + topic + "' continues it";
                  case STARTING, RUNNING, FAILED -> "; only a blocked table needs to be resumed";
                });
      }
      terminal.println(TablesClient.summary(row));
      var _ =
          client.change(admin, topic, Map.of("iceberg.resume", status.resumeToken()), here.dryRun);
      terminal.result(
          "resumed " + row.name(),
          Map.of("topic", topic, "table", row.name(), "reason", status.reason()));
    }
  }

  static ToolFailure missing(String topic) {
    return new ToolFailure(topic + " has no table; './barnabas tables list' shows the tables");
  }

  static void printReaders(Terminal terminal, Map<String, String> readers) {
    terminal.out().println();
    readers.forEach((name, line) -> terminal.println("%-10s %s".formatted(name, line)));
  }

  private void warn(List<String> warnings) {
    terminal.out().flush();
    warnings.forEach(line -> terminal.message("warning: " + line));
  }

  private static Table table(List<TableRow> rows, boolean json) {
    var table =
        new Table(
            "TOPIC",
            "TABLE",
            "STATE",
            "MODE",
            "ROWS",
            "LAG",
            "ERRORS",
            "FILES",
            "SIZE",
            "NODE",
            "COMMITTED");
    for (TableRow row : rows) {
      TableStatus status = row.status();
      TableStatus.Contents has = status.contents();
      table.add(
          status.topic(),
          row.name(),
          TablesClient.state(row),
          Table.orNull(has.mode()),
          has.rows(),
          row.lag() < 0 ? null : row.lag(),
          has.errors(),
          has.files(),
          Table.size(has.bytes(), json),
          status.node() < 0 ? null : status.node(),
          Table.time(has.committedMs(), json));
    }
    return table;
  }

  private static List<String> warnings(
      ConnectionOptions here, String problem, List<TableRow> rows) {
    List<String> lines = new ArrayList<>();
    if (!problem.isEmpty()) {
      lines.add("the broker can't write tables: " + problem);
    }
    List<Activity.GroupSummary> groups = List.of();
    try (var admin = here.admin()) {
      Topology cluster = admin.ask((one, reply) -> one.brokers().list(reply));
      groups = new Activity(admin, cluster.brokers().keySet()).groups().groups();
    } catch (ToolFailure failure) {
      lines.add("retention can't be checked: " + failure.getMessage());
    }
    for (TableRow row : rows) {
      String topic = row.status().topic();
      if (TablesClient.isStuck(row)
          && (problem.isEmpty() || !problem.equals(row.status().reason()))) {
        lines.add(TablesClient.advice(row));
      }
      if (row.status().warning() instanceof String warning) {
        lines.add("in the table of " + topic + ", " + PrintableText.line(warning));
      }
      String id = TableNames.group(topic);
      for (Activity.GroupSummary group : groups) {
        if (group.id().equals(id) && (group.endangered() || group.lostRecords() > 0)) {
          lines.add(
              "retention %s records of %s that its table lacks; raise the topic's retention"
                  .formatted(group.lostRecords() > 0 ? "has deleted" : "will soon delete", topic));
        }
      }
    }
    return lines;
  }

  /// The parameters of `head` and `errors`.
  static final class Shown {
    @Parameters(paramLabel = "TOPIC")
    String topic = "";

    @Option(
        names = {"-n", "--limit"},
        paramLabel = "N",
        description = "At most so many rows, up to 1000 (default: 10).")
    int limit = Inspection.ROWS_DEFAULT;

    @Option(names = "--json", description = "As a JSON object.")
    boolean json;

    <T> T read(RestEndpoint rest, String part, Class<T> type) {
      if (limit < 0 || limit > Inspection.ROWS_MAX) {
        throw ToolFailure.usage("--limit must be from 0 to " + Inspection.ROWS_MAX);
      }
      var client = new TablesClient(rest);
      if (client.report().table(topic) == null) {
        throw missing(topic);
      }
      return client.read(topic, part, limit, type);
    }
  }
}
