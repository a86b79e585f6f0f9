package barnabas.connect.worker;

import barnabas.connect.worker.PostgresCatalogue.Publication;
import barnabas.connect.worker.PostgresCatalogue.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Collects the reasons why a database would not send what a source's settings ask for, each with
/// its fix. Owned by the thread of one check.
final class SourceFindings {
  private final DebeziumSettings settings;
  private final String publication;
  private final List<String> found = new ArrayList<>();

  SourceFindings(DebeziumSettings settings, String publication) {
    this.settings = settings;
    this.publication =
        publication.matches("[a-z_][a-z_0-9]*") ? publication : '"' + publication + '"';
  }

  List<String> all() {
    return found;
  }

  /// @param subject what the user names to accept the finding; `text` has it as `%1$s`
  void add(String kind, String subject, String text, Object... more) {
    String finding = kind + ":" + subject;
    if (!settings.accepts(finding)) {
      found.add(
          text.formatted(Stream.concat(Stream.of(subject), Stream.of(more)).toArray())
              + " (to accept this, add %s to %s)".formatted(finding, DebeziumSettings.ACCEPT));
    }
  }

  void check(PostgresCatalogue catalogue) {
    for (String pattern : settings.list("table.include.list")) {
      if (catalogue.tables().stream()
          .noneMatch(each -> DebeziumSettings.matches(pattern, each.name()))) {
        add(
            "no-table",
            pattern,
            "%s in table.include.list matches no table; give SCHEMA.TABLE, or create the table first");
      }
    }
    List<Table> captured = catalogue.tables().stream().filter(settings::captures).toList();
    Publication existing = catalogue.publication();
    List<Table> read =
        captured.stream()
            .filter(
                table ->
                    settings.takesSnapshotOf(table)
                        || !settings.is("plugin.name", "pgoutput")
                        || isSent(table, captured, existing))
            .toList();
    read.forEach(this::checkRows);
    if (settings.is("snapshot.mode", "initial_only")) {
      return;
    }
    read.forEach(this::checkKey);
    if (!settings.is("plugin.name", "pgoutput")) {
      return;
    }
    if (existing != null
        && existing.omitted().chars().mapToObj(Character::toString).anyMatch(settings::sends)) {
      add(
          "operations",
          publication,
          "the publication %s omits operations that skipped.operations does not list; run ALTER PUBLICATION %1$s SET (publish = 'insert, update, delete, truncate')");
    }
    for (Table table : captured) {
      if (isSent(table, captured, existing)) {
        checkPublished(table);
      } else if (isExpected(table, captured, existing)) {
        explainUnsent(table, existing);
      }
    }
  }

  /// Debezium reads a UUID of MariaDB wrongly from the binlog if it ends with a zero byte.
  ///
  /// @param table `DATABASE.TABLE`
  void checkUuid(String database, String table, String column) {
    String name = table + "." + column;
    if (settings.includes("database", database)
        && settings.includes("table", table)
        && settings.includes("column", name)) {
      add(
          "type",
          name,
          "%s has the type UUID, of which Debezium changes one value in 256; alter it to CHAR(36), or add %1$s to column.exclude.list");
    }
  }

  private void checkRows(Table table) {
    boolean copied = settings.takesSnapshotOf(table);
    if (copied && table.hidesRows()) {
      add(
          "row-security",
          table.name(),
          "row-level security hides rows of %s from the snapshot; run ALTER ROLE %s BYPASSRLS",
          settings.text("database.user", ""));
    }
    String overrides = "snapshot.select.statement.overrides";
    if (copied && table.isInherited() && !settings.lists(overrides, table.name())) {
      add(
          "inherited",
          table.name(),
          "the snapshot of %s has the rows of its child tables, but its changes don't; set %s=%1$s and %2$s.%1$s=SELECT * FROM ONLY %3$s",
          overrides,
          table.quoted());
    }
    addColumns(
        "array",
        table,
        table.nested(),
        "is an array of several dimensions, which Debezium sends as NULLs;");
    addColumns("type", table, table.unsent(), "has a type that Debezium leaves out;");
    if (!settings.is("include.unknown.datatypes", "true")) {
      addColumns(
          "type",
          table,
          table.unknown(),
          "has a type that Debezium leaves out; set include.unknown.datatypes=true to get its text as bytes, or");
    }
  }

  private void checkKey(Table table) {
    if (Stream.of(settings.text("message.key.columns", "").split(";", -1))
        .anyMatch(each -> DebeziumSettings.matches(each.split(":", -1)[0].strip(), table.name()))) {
      return;
    }
    if (table.hasDeferrableKey() && settings.sends("u")) {
      add(
          "key",
          table.name(),
          "the primary key of %s is DEFERRABLE, so an update of several keys would delete rows in a copy; create that key again as NOT DEFERRABLE, or name other unique columns in message.key.columns");
    } else if (table.isKeyless() && settings.sends("d")) {
      add(
          "key",
          table.name(),
          "the replica identity of %s is not its primary key, so a delete would lack its key; run ALTER TABLE %s REPLICA IDENTITY FULL",
          table.quoted());
    }
  }

  /// Debezium may create the publication, or set its tables, when the task starts.
  private boolean isSent(Table table, List<Table> captured, @Nullable Publication existing) {
    String mode = "publication.autocreate.mode";
    if (existing == null ? settings.is(mode, "disabled") : !settings.is(mode, "filtered")) {
      return table.isPublished();
    }
    boolean goesToRoot =
        table.isPartition()
            && (!settings.is(mode, "filtered")
                || captured.stream()
                    .anyMatch(each -> each.root() == table.root() && !each.isPartition()));
    return !table.isUnlogged() && !(usesRoot(existing) ? goesToRoot : table.isPartitioned());
  }

  private boolean usesRoot(@Nullable Publication existing) {
    return existing == null
        ? settings.is("publish.via.partition.root", "true")
        : existing.usesRoot();
  }

  /// Without a snapshot, no stale rows arise, and the publication alone may choose the tables.
  private boolean isExpected(Table table, List<Table> captured, @Nullable Publication existing) {
    return settings.takesSnapshotOf(table)
        || (!settings.list("table.include.list").isEmpty()
            && captured.stream()
                .noneMatch(
                    each -> each.root() == table.root() && isSent(each, captured, existing)));
  }

  private void explainUnsent(Table table, @Nullable Publication existing) {
    boolean usesRoot = usesRoot(existing);
    String fix;
    if (table.isUnlogged()) {
      fix = "run ALTER TABLE %s SET LOGGED".formatted(table.quoted());
    } else if (table.isPartition() && usesRoot) {
      fix = "include the partitioned table, which has this partition's changes";
    } else if (table.isPartitioned() && !usesRoot) {
      fix =
          existing == null
              ? "set publish.via.partition.root=true"
              : "run ALTER PUBLICATION %s SET (publish_via_partition_root = true)"
                  .formatted(publication);
    } else {
      fix =
          (existing == null
                  ? "run CREATE PUBLICATION %s FOR TABLE %s"
                  : "run ALTER PUBLICATION %s ADD TABLE %s")
              .formatted(publication, table.quoted());
    }
    add(
        "unpublished",
        table.name(),
        "the changes of %s are not published; %s, or leave %1$s out with table.include.list",
        fix);
  }

  private void checkPublished(Table table) {
    if (table.hasRowFilter()) {
      add(
          "row-filter",
          table.name(),
          "the publication filters the changes of %s, but not its snapshot; run ALTER PUBLICATION %s SET TABLE with all its tables and no WHERE",
          publication);
    }
    addColumns(
        "column",
        table,
        table.unlisted(),
        "is not in the publication's column list; add it there, or");
    addColumns(
        "column",
        table,
        table.generated(),
        "is generated, so the changes lack it; publish it (PostgreSQL 18 has publish_generated_columns = stored), or");
  }

  private void addColumns(String kind, Table table, List<String> columns, String reason) {
    for (String column : columns) {
      String name = table.name() + "." + column;
      if (settings.includes("column", name) && isRouted(column)) {
        add(kind, name, "%s %s add %1$s to column.exclude.list", reason);
      }
    }
  }

  /// An outbox's router reads only its usual columns, and those that its settings name.
  private boolean isRouted(String column) {
    return !settings.hasTransform(".*EventRouter")
        || column.matches("id|aggregatetype|aggregateid|payload")
        || settings.under("transforms.").values().stream()
            .anyMatch(each -> List.of(each.split("[,: ]+", -1)).contains(column));
  }
}
