package barnabas.tools.backup;

import barnabas.admin.deletion.ServiceReaders;
import barnabas.admin.text.Counts;
import barnabas.admin.text.Sizes;
import barnabas.admin.text.Times;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Topology;
import barnabas.client.UserAdmin;
import barnabas.copy.backup.BackupRun;
import barnabas.copy.backup.Maintenance;
import barnabas.copy.backup.Manifest;
import barnabas.copy.backup.Repository;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Names;
import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.tools.transfer.CopyOptions;
import barnabas.tools.transfer.Endpoints;
import barnabas.tools.transfer.TerminalReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Makes, lists, verifies and prunes backups.
@Command(
    name = "backup",
    addMethodSubcommands = false,
    description = {
      "Copies a running cluster to a folder or a bucket: records, offsets, users and settings.",
      "Each backup is complete, but reads only the records that the last one lacks."
    },
    footer = {
      "  ./barnabas backup /backups/main",
      "  ./barnabas backup s3://backups/main --password-file secret.txt",
      "  ./barnabas backup verify /backups/main",
      "  ./barnabas backup prune /backups/main --keep 7 --execute"
    })
public final class BackupCommand implements Callable<Integer> {
  private final Terminal terminal;

  @Mixin RepositoryOptions place = new RepositoryOptions();
  @Mixin ChangeOptions connecting = new ChangeOptions();
  @Mixin CopyOptions.Topics selection = new CopyOptions.Topics();

  @Option(
      names = "--full",
      description = "Read all records again, even if another cluster made the last backup.")
  boolean full;

  @Option(
      names = "--unencrypted",
      description = "Store password hashes and connectors' passwords without encryption.")
  boolean allowsSecrets;

  public BackupCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    String location = place.requireLocation();
    if (location.matches("check|create|delete|help|info|ls|restore|run|show|start|status")
        && !Files.exists(Path.of(location))) {
      throw ToolFailure.usage(
          "there is no subcommand %s; for a new folder, write ./%s".formatted(location, location));
    }
    if (place.passwordFile == null && !allowsSecrets) {
      requireNoSecrets();
    }
    if (connecting.dryRun) {
      showTopics();
      return 0;
    }
    var report = new TerminalReport(terminal, "backup");
    try (Endpoint cluster = Endpoints.patient(connecting, report::note);
        Repository repository = place.open(true)) {
      var run = new BackupRun(cluster, repository, selection.value(), report);
      Manifest manifest = run.run(full);
      terminal.result(
          "backup %s: %s with %s, of which %s are new"
              .formatted(
                  manifest.id(),
                  Counts.of(manifest.ordinaryTopics().size(), "topic"),
                  Sizes.format(manifest.bytes()),
                  Sizes.format(run.readBytes())),
          Map.of(
              "id",
              manifest.id(),
              "topics",
              manifest.ordinaryTopics().size(),
              "size",
              manifest.bytes(),
              "newSize",
              run.readBytes()));
      if (!run.leftOut().isEmpty()) {
        throw new ToolFailure(
            "the backup is stored, but these topics are left out until their import or restore is finished: %s; --exclude accepts that"
                .formatted(Names.list(run.leftOut())));
      }
      return 0;
    }
  }

  /// Comes before the destination is opened, since its first backup decides on encryption.
  private void requireNoSecrets() {
    List<String> secrets = new ArrayList<>();
    try (Endpoint cluster =
        Endpoints.patient(connecting, new TerminalReport(terminal, "backup")::note)) {
      List<UserAdmin.Credential> users = cluster.users();
      if (!users.isEmpty()) {
        secrets.add("the hashes of users' passwords");
      }
      String connectors = ServiceReaders.CONNECT_CONFIGS;
      if (selection.value().has(connectors) && cluster.describe().topic(connectors) != null) {
        secrets.add("the passwords of connectors");
      }
    }
    if (!secrets.isEmpty()) {
      throw new ToolFailure(
          "the backup would have %s without encryption; give --password-file FILE with a new or encrypted destination, or --unencrypted"
              .formatted(String.join(" and ", secrets)));
    }
  }

  private void showTopics() {
    try (var admin = connecting.admin()) {
      Topology all = admin.ask((one, reply) -> one.describe(null, reply));
      selection.value().requireFound(all.topics().keySet(), "the cluster");
      all.topics().values().stream()
          .filter(topic -> !topic.internal() && BackupRun.selects(selection.value(), topic.name()))
          .forEach(
              topic -> terminal.result("copied " + topic.name(), Map.of("topic", topic.name())));
    }
  }

  @Command(description = "Lists the backups.", footer = "  ./barnabas backup list /backups/main")
  int list(
      @Mixin RepositoryOptions from,
      @Option(names = "--json", description = "As a JSON list.") boolean json)
      throws IOException {
    try (Repository repository = from.open(false)) {
      var table = new Table("ID", "TIME", "CLUSTER", "TOPICS", "SIZE", "HISTORY");
      int exitCode = 0;
      for (String id : repository.ids()) {
        try {
          Manifest manifest = repository.manifest(id);
          table.add(
              id,
              Table.time(manifest.timeMs(), json),
              manifest.clusterId(),
              manifest.ordinaryTopics().size(),
              Table.size(manifest.bytes(), json),
              Objects.requireNonNullElse(manifest.history(), "first"));
        } catch (ToolFailure damaged) {
          terminal.message("backup: " + damaged.getMessage());
          exitCode = ToolFailure.REFUSED;
        }
      }
      table.print(terminal.out(), json, Repository.NO_BACKUP);
      return exitCode;
    }
  }

  @Command(
      description = "Reads all stored records, and compares their checksums.",
      footer = "  ./barnabas backup verify /backups/main")
  int verify(
      @Mixin RepositoryOptions from,
      @Option(names = "--backup", paramLabel = "ID", description = "Only this backup.")
          @Nullable String id)
      throws IOException {
    try (Repository repository = from.open(false)) {
      List<String> ids = id == null ? repository.requireIds() : List.of(id);
      return new Maintenance(repository, new TerminalReport(terminal, "backup")).verify(ids)
          ? 0
          : ToolFailure.REFUSED;
    }
  }

  @Command(
      description = {
        "Deletes old backups, and the records that no other needs. The newest always stays.",
        "Only lists them, unless --execute is given."
      },
      footer = "  ./barnabas backup prune /backups/main --older-than 30d --execute")
  void prune(
      @Mixin RepositoryOptions from,
      @Option(names = "--keep", paramLabel = "N", description = "Keep the newest N.")
          @Nullable Integer keep,
      @Option(
              names = "--older-than",
              paramLabel = "DURATION",
              description = "Keep those that are younger, such as 30d.")
          @Nullable String age,
      @Option(
              names = "--as-one-history",
              description = "Count the backups of all clusters and copies as one.")
          boolean asOneHistory,
      @Option(names = "--force", description = "Also delete damaged backups and unknown files.")
          boolean force,
      @Option(
              names = "--allow-unfinished",
              description = "Also if a backup of the last day is not finished.")
          boolean allowsUnfinished,
      @Option(names = "--execute", description = "Delete them.") boolean execute)
      throws IOException {
    if ((keep == null && age == null) || (keep != null && keep < 1)) {
      throw ToolFailure.usage("give --keep with 1 or more, --older-than, or both");
    }
    long beforeMs =
        age == null
            ? Long.MAX_VALUE
            : System.currentTimeMillis() - Times.spanMs("--older-than: ", age);
    try (Repository repository = from.open(false)) {
      var maintenance = new Maintenance(repository, new TerminalReport(terminal, "backup"));
      if (execute && !allowsUnfinished) {
        maintenance.requireNoRunningBackup(System.currentTimeMillis());
      }
      String deleted =
          maintenance.prune(keep == null ? 1 : keep, beforeMs, asOneHistory, force, execute);
      terminal.println((execute ? "deleted " : "--execute would delete ") + deleted);
    }
  }
}
