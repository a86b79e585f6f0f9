package barnabas.tools.backup;

import barnabas.admin.text.Times;
import barnabas.copy.backup.Repository;
import barnabas.copy.backup.Restore;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.state.TargetTopics;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.Units;
import barnabas.tools.output.Terminal;
import barnabas.tools.schemas.RegistryMerge;
import barnabas.tools.schemas.RegistryOptions;
import barnabas.tools.transfer.CopyOptions;
import barnabas.tools.transfer.Endpoints;
import barnabas.tools.transfer.TerminalReport;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Fills a cluster, or single topics, from a backup.
@Command(
    name = "restore",
    description = {
      "Restores a backup into an empty cluster, or some of its topics into any cluster.",
      "No existing topic is changed. After an interruption, run it again."
    },
    footer = {
      "  ./barnabas restore /backups/main",
      "  ./barnabas restore s3://backups/main --topics orders --prefix old- --until 2h"
    })
public final class RestoreCommand implements Callable<Integer> {
  private final Terminal terminal;

  @Mixin RepositoryOptions place = new RepositoryOptions();
  @Mixin ConnectionOptions connecting = new ConnectionOptions();
  @Mixin CopyOptions.Topics selection = new CopyOptions.Topics();
  @Mixin CopyOptions.Expired expired = new CopyOptions.Expired();

  @Mixin CopyOptions.Acls acls = new CopyOptions.Acls();
  @Mixin CopyOptions.Groups kept = new CopyOptions.Groups();
  @Mixin RegistryOptions registry = new RegistryOptions();

  @Option(
      names = "--settings",
      description =
          "Restore users, ACLs, quotas and configs although the cluster has other topics.")
  boolean settings;

  @Option(
      names = "--backup",
      paramLabel = "ID",
      description = "From 'backup list' (default: the newest, or the first one after --until).")
  @Nullable String id;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description = "Only up to this time, such as 2030-01-01T08:00:00Z, or 2h for two hours ago.")
  @Nullable String until;

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "Put this before the topics' names. Only their records are restored then.")
  String prefix = "";

  @Option(
      names = "--config",
      paramLabel = "KEY=VALUE",
      description = "A config for the restored topics, such as retention.ms=-1. May be repeated.")
  Map<String, String> configs = new LinkedHashMap<>();

  @Option(
      names = "--replication-factor",
      paramLabel = "N",
      description = "For the topics (default: the backup's, as far as there are brokers).")
  int replicationFactor;

  @Option(
      names = "--allow-incomplete",
      description = "Also if records or offsets up to the time of --until may be missing.")
  boolean allowsIncomplete;

  @Option(names = "--dry-run", description = "Only say what would be restored.")
  boolean dryRun;

  public RestoreCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    long untilMs =
        until == null
            ? Long.MAX_VALUE
            : Times.toSearchFor("--until: ", until, System.currentTimeMillis());
    configs = Units.plain(configs);
    TargetTopics.requireValid(configs);
    var report = new TerminalReport(terminal, "restore");
    try (Repository repository = place.open(false);
        Endpoint target = Endpoints.patient(connecting, report::note)) {
      var wanted =
          new Restore(
              selection.value(),
              id,
              untilMs,
              prefix,
              configs,
              replicationFactor,
              settings,
              allowsIncomplete,
              expired.value(),
              acls.value(),
              kept.value());
      Runnable restore =
          wanted.plan(
              repository,
              target,
              new RegistryMerge(connecting, registry, terminal),
              dryRun,
              report);
      if (dryRun) {
        terminal.println("nothing was changed");
        return 0;
      }
      try (var _ = report.onInterruption()) {
        restore.run();
      }
      return 0;
    }
  }
}
