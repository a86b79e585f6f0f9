package barnabas.tools.tables;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Configs;
import barnabas.admin.connection.Lookups;
import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Admin;
import barnabas.client.ConfigAdmin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.metadata.command.TopicSettings;
import barnabas.metadata.config.ConfigKey;
import barnabas.tables.catalog.CatalogLog;
import barnabas.tables.catalog.TableNames;
import barnabas.tables.catalog.TableStatus;
import barnabas.tables.catalog.TablesReport.TableRow;
import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.output.Terminal;
import barnabas.tools.schemas.RegistryOptions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Stops the writing of a table, and can remove it from the catalog.
@Command(
    name = "delete",
    description =
        "Stops writing a topic to its table, once the table has all records. The table stays readable.",
    footer = {"  ./barnabas tables delete orders", "  ./barnabas tables delete orders --forget"})
public final class DeleteTableCommand implements Runnable {
  private static final long POLL_MS = 200;
  private static final long ROUND_MS_MAX = 30_000;
  private static final long QUIET_MS = 1_500;

  /// Two of the default commit intervals.
  private static final long COMMIT_MS_MAX = 120_000;

  private static final int ATTEMPTS_MAX = 5;

  private final Terminal terminal;

  @Mixin ChangeOptions connecting = new ChangeOptions();

  @Mixin RegistryOptions registry = new RegistryOptions();

  @Parameters(paramLabel = "TOPIC")
  String topic = "";

  @Option(
      names = "--forget",
      description =
          "Also remove the table from the built-in catalog, and its configs from the topic. Its files stay.")
  boolean forgets;

  @Option(names = "--force", description = "Stop at once, also if the table lacks records.")
  boolean forces;

  public DeleteTableCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public void run() {
    try (var admin = connecting.admin()) {
      if (!forces) {
        awaitLastCommit(admin);
      }
      if (forgets) {
        try (var log = new CatalogLog(connecting.given())) {
          forget(admin, log.catchUp());
        }
      } else if (deleteConfigs(admin)) {
        terminal.result(
            "stopped writing " + topic + " to its table, which stays readable",
            Map.of("topic", topic));
      } else {
        throw new ToolFailure(
            topic + " is not being written to a table; --forget removes a stopped one");
      }
    }
  }

  /// Waits until the table has the records that its topic has now, since a stopped table no longer
  /// holds them.
  private void awaitLastCommit(BlockingAdmin admin) {
    if (!(Lookups.topic(admin, topic) instanceof Topology.Topic found)
        || admin.configs(ConfigAdmin.Resource.topic(topic)).stream()
            .noneMatch(
                each ->
                    each.name().equals(TopicSettings.TABLE)
                        && "true".equalsIgnoreCase(each.value()))) {
      return;
    }
    var starts = Lookups.offsets(admin, found, Admin.EARLIEST);
    var latest = new TreeMap<>(starts);
    latest.replaceAll((_, _) -> Admin.LATEST);
    SortedMap<TopicPartition, Long> ends =
        admin.ask((one, reply) -> one.listStableOffsets(latest, reply));
    long before = -1;
    for (long idleMs = 0; ; idleMs += POLL_MS) {
      var committed = Lookups.committedOffsets(admin, TableNames.group(topic));
      long lag = 0;
      for (var end : ends.entrySet()) {
        long start = starts.getOrDefault(end.getKey(), 0L);
        lag +=
            Math.max(
                0, end.getValue() - Math.max(start, committed.getOrDefault(end.getKey(), start)));
      }
      if (lag == 0) {
        return;
      }
      idleMs = lag == before ? idleMs : 0;
      requireProgress(lag, idleMs);
      if (before < 0) {
        terminal.message(
            "waiting for the table to commit "
                + Counts.of(lag, "offset")
                + "; --force does not wait");
      }
      if (connecting.dryRun) {
        return;
      }
      before = lag;
      admin.pause(POLL_MS);
    }
  }

  private void requireProgress(long lag, long idleMs) {
    String why = idleMs > COMMIT_MS_MAX ? "it has made no commit in two minutes" : "";
    try {
      if (new TablesClient(registry.endpoint(connecting)).report().table(topic)
              instanceof TableRow row
          && TablesClient.isStuck(row)) {
        why = TablesClient.summary(row);
      }
    } catch (ToolFailure failure) {
      why = String.valueOf(failure.getMessage());
    }
    if (!why.isEmpty()) {
      throw new ToolFailure(
          "the table lacks %s of %s, which retention may delete once it is stopped (%s); --force stops it anyway"
              .formatted(Counts.of(lag, "offset"), topic, why));
    }
  }

  /// @return whether the topic had any
  private boolean deleteConfigs(BlockingAdmin admin) {
    var resource = ConfigAdmin.Resource.topic(topic);
    var changes = new TreeMap<String, @Nullable String>();
    if (Lookups.topic(admin, topic) != null) {
      admin.configs(resource).stream()
          .filter(Configs::changed)
          .map(each -> each.name())
          .filter(key -> forgets ? ConfigKey.isOfTable(key) : key.equals(TopicSettings.TABLE))
          .forEach(key -> changes.put(key, null));
    }
    if (!changes.isEmpty()) {
      admin.alterConfigs(resource, changes);
    }
    return !changes.isEmpty();
  }

  private void forget(BlockingAdmin admin, CatalogLog log) {
    Set<String> folders = new TreeSet<>();
    boolean isKnown = findFolders(log, folders);
    if (!deleteConfigs(admin) && !isKnown) {
      throw TablesCommand.missing(topic);
    }
    if (!connecting.dryRun) {
      awaitLastRound(admin);
      // A table can lack its group, and a late round then lists it again.
      for (int attempt = 0; findFolders(log.catchUp(), folders); attempt++) {
        if (attempt == ATTEMPTS_MAX) {
          throw new ToolFailure("the table of " + topic + " is still being written; try again");
        }
        log.forget(topic);
        admin.pause(QUIET_MS);
      }
    }
    terminal.result(
        "removed the table of " + topic + " from the built-in catalog",
        Map.of("topic", topic, "folders", folders));
    folders.forEach(folder -> terminal.println("files remain in " + folder));
  }

  /// A writer deletes the table's group after its last round, unless it is down.
  private void awaitLastRound(BlockingAdmin admin) {
    String group = TableNames.group(topic);
    admin.pause(QUIET_MS);
    for (long waitedMs = 0; waitedMs < ROUND_MS_MAX; waitedMs += POLL_MS) {
      if (admin.groups().stream().noneMatch(each -> each.groupId().equals(group))) {
        return;
      } else if (waitedMs == 0) {
        terminal.message("waiting for the writer to stop");
      }
      admin.pause(POLL_MS);
    }
    admin.deleteGroup(group);
  }

  /// @return whether the catalog has a table or a status of the topic
  private boolean findFolders(CatalogLog log, Set<String> folders) {
    List<CatalogLog.Entry> entries =
        log.tables().stream().filter(each -> each.topic().equals(topic)).toList();
    entries.forEach(each -> folders.add(each.folder()));
    folders.addAll(log.abandonedFolders().getOrDefault(topic, List.of()));
    TableStatus status = log.statuses().get(topic);
    if (status != null && !status.contents().location().isEmpty()) {
      folders.add(status.contents().location());
    }
    return status != null || !entries.isEmpty();
  }
}
