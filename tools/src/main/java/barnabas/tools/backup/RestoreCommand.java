package barnabas.tools.backup;

import static java.util.Objects.requireNonNull;

import barnabas.admin.records.Retention;
import barnabas.admin.text.Counts;
import barnabas.admin.text.Times;
import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.metadata.config.InternalTopic;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.schemas.store.SchemaRecords;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.Units;
import barnabas.tools.output.Progress;
import barnabas.tools.output.Terminal;
import barnabas.tools.schemas.RegistryMerge;
import barnabas.tools.schemas.RegistryOptions;
import barnabas.tools.transfer.AclCheck;
import barnabas.tools.transfer.Endpoint;
import barnabas.tools.transfer.ExpiredRecords;
import barnabas.tools.transfer.KeptGroups;
import barnabas.tools.transfer.Notes;
import barnabas.tools.transfer.SchemaCopy;
import barnabas.tools.transfer.TargetTopics;
import barnabas.tools.transfer.TopicDefinition;
import barnabas.tools.transfer.TopicSelection;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
  @Mixin TopicSelection selection = new TopicSelection();
  @Mixin ExpiredRecords expired = new ExpiredRecords();

  @Mixin AclCheck acls = new AclCheck();
  @Mixin KeptGroups kept = new KeptGroups();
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
    var notes = new Notes(terminal, "restore");
    try (Repository repository = place.open(false);
        Endpoint target = Endpoint.patient(connecting, notes::add)) {
      Manifest manifest = repository.manifest(id == null ? choose(repository, untilMs) : id);
      var point =
          new RestorePoint(Math.min(untilMs, manifest.timeMs()), untilMs < manifest.timeMs());
      SortedMap<String, Manifest.StoredTopic> wanted = select(repository, manifest);
      SqlTopics.select(wanted, manifest, point, target);
      var topics = new TargetTopics(target, notes, replicationFactor);
      if (topics.hasOwnSchemas()) {
        wanted.remove(TargetTopics.SCHEMAS);
      }
      keepExpired(wanted, repository, notes);
      var run = new RestoreRun(target, repository, manifest, point, wanted, topics, notes);
      SortedMap<String, TopicDefinition> existing = run.check();
      // In a cluster that is in use, they would bring back deleted users and revoked permissions.
      boolean hasSettings = settings || (isWhole() && !hasOtherTopics(target, wanted.keySet()));
      requireAcls(manifest, target, hasSettings ? Set.of() : wanted.keySet());
      requireComplete(gaps(repository, manifest, point, wanted, untilMs), notes);
      announce(manifest, point, wanted.size(), hasSettings);
      if (isWhole() && !hasSettings) {
        notes.add(
            "the cluster has other topics, so only --settings would restore users, ACLs, quotas and configs");
      }
      var schemas =
          new SchemaCopy(target, new RegistryMerge(connecting, registry, terminal), notes);
      if (!wanted.containsKey(TargetTopics.SCHEMAS)) {
        beginSchemas(schemas, manifest, repository, notes);
      }
      if (dryRun) {
        terminal.println("nothing was changed");
        return 0;
      }
      try (var _ = notes.onInterruption()) {
        terminal.println(restore(run, existing, schemas, hasSettings));
      }
      return 0;
    }
  }

  /// @param bare the topics that are restored without the backup's ACLs
  private void requireAcls(Manifest manifest, Endpoint target, Set<String> bare) {
    Map<String, String> originals = new TreeMap<>();
    bare.forEach(name -> originals.put(name, name.substring(prefix.length())));
    acls.require(manifest.settings(), target, originals);
  }

  private void requireComplete(List<String> gaps, Notes notes) {
    if (!gaps.isEmpty() && !allowsIncomplete) {
      throw new ToolFailure(
          "nothing was restored: %s; --allow-incomplete restores what there is"
              .formatted(String.join("; ", gaps)));
    }
    gaps.forEach(notes::add);
  }

  /// The gaps of a restore up to `--until`.
  private List<String> gaps(
      Repository repository,
      Manifest manifest,
      RestorePoint point,
      Map<String, Manifest.StoredTopic> wanted,
      long untilMs) {
    List<String> gaps = new ArrayList<>();
    if (point.isChosen()) {
      checkEarlierRecords(repository, manifest, gaps);
      checkCuts(wanted, point, repository, gaps);
      if (prefix.isEmpty()) {
        checkOffsets(new OffsetReplay(manifest, repository, point), wanted.values(), gaps);
      }
    } else if (until != null && untilMs > manifest.timeMs()) {
      gaps.add(
          "--until is later than this backup, so records written since the backup are missing");
    }
    return gaps;
  }

  private void checkOffsets(
      OffsetReplay replay, Collection<Manifest.StoredTopic> topics, List<String> gaps) {
    Set<TopicPartition> partitions = new HashSet<>();
    topics.forEach(topic -> partitions.addAll(topic.definition().partitions()));
    List<String> groups =
        replay.groupsWithoutOffsets(partitions).stream()
            .filter(each -> !kept.has(each) && !InternalTopic.isOfService(each))
            .toList();
    if (!groups.isEmpty()) {
      gaps.add(
          "the groups %s have no offsets of that time, and may skip the restored records"
              .formatted(Notes.list(groups)));
    }
  }

  /// Says what is restored, before the work that may take hours.
  private void announce(Manifest manifest, RestorePoint point, int topics, boolean hasSettings) {
    terminal.println(
        "backup %s, up to %s: %s%s"
            .formatted(
                manifest.id(),
                Instant.ofEpochMilli(point.timeMs()),
                Counts.of(topics, "topic"),
                hasSettings ? ", " + users(manifest) + ", " + manifest.settings().summary() : ""));
    terminal.out().flush();
  }

  private void beginSchemas(
      SchemaCopy schemas, Manifest manifest, Repository repository, Notes notes) {
    Manifest.StoredTopic stored = manifest.topic(TargetTopics.SCHEMAS);
    if (stored == null || !selection.needs(TargetTopics.SCHEMAS)) {
      if (selection.needs(TargetTopics.SCHEMAS) && manifest.selection() != null) {
        schemas.requireNoOthers("the backup has no schemas");
      } else if (stored != null || manifest.selection() != null) {
        schemas.noteUncompared();
      }
      return;
    }
    Set<String> names =
        manifest.ordinaryTopics().stream()
            .map(each -> each.definition().name())
            .filter(
                name ->
                    selection.has(name) && (prefix.isEmpty() || !name.equals(TargetTopics.SCHEMAS)))
            .collect(Collectors.toSet());
    SchemaRecords records = registryOf(stored, repository, notes);
    schemas.begin(() -> records, names, dryRun);
  }

  private static SchemaRecords registryOf(
      Manifest.StoredTopic schemas, Repository repository, Notes notes) {
    var records = new SchemaRecords();
    for (Manifest.Piece piece : schemas.partitions().getFirst().pieces()) {
      for (RecordBatch batch : RecordBatches.in(repository.batches(piece))) {
        SchemaCopy.apply(records, batch, notes);
      }
    }
    return records;
  }

  private boolean isWhole() {
    return !selection.namesTopics() && prefix.isEmpty();
  }

  private static boolean hasOtherTopics(Endpoint target, Set<String> restored) {
    return target.describe().topics().values().stream()
        .anyMatch(topic -> !topic.internal() && !restored.contains(topic.name()));
  }

  /// Records that existed at the chosen time may have been deleted or compacted before this backup.
  private void checkEarlierRecords(Repository repository, Manifest manifest, List<String> gaps) {
    List<String> earlier =
        repository.ids().stream().filter(each -> each.compareTo(manifest.id()) < 0).toList();
    if (earlier.isEmpty()) {
      return;
    }
    Map<String, Manifest.StoredTopic> now = new HashMap<>();
    manifest.topics().forEach(topic -> now.put(topic.definition().id(), topic));
    List<String> lacking =
        repository.manifest(earlier.getLast()).topics().stream()
            .filter(
                before ->
                    !(now.get(before.definition().id()) instanceof Manifest.StoredTopic later
                        && continues(later, before)))
            .map(before -> before.definition().name())
            .filter(name -> !SqlTopics.hasCheckpoints(name))
            .filter(
                name -> InternalTopic.named(name) == null ? selection.has(name) : prefix.isEmpty())
            .toList();
    if (!lacking.isEmpty()) {
      gaps.add(
          "records of %s were deleted or compacted before this backup; --backup %s may have them"
              .formatted(Notes.list(lacking), earlier.getLast()));
    }
  }

  private static void checkCuts(
      Map<String, Manifest.StoredTopic> wanted,
      RestorePoint point,
      Repository repository,
      List<String> gaps) {
    List<String> disordered = new ArrayList<>();
    boolean hasRecords = false;
    for (Manifest.StoredTopic topic : wanted.values()) {
      for (TopicPartition partition : topic.definition().partitions()) {
        Manifest.StoredPartition stored = topic.partitions().get(partition.partition());
        long end = point.endOffset(stored, repository);
        hasRecords |= end > stored.startOffset();
        if (point.cutsEarlierRecords(stored, end, repository)) {
          disordered.add(partition + " at offset " + end);
        }
      }
    }
    if (!disordered.isEmpty()) {
      gaps.add(
          "timestamps are out of order, so records from before that time are left out of %s; an earlier --backup without --until has all its records"
              .formatted(Notes.list(disordered)));
    }
    if (!hasRecords) {
      gaps.addFirst("--until: the backup has no records up to that time");
      throw new ToolFailure(String.join("; ", gaps));
    }
  }

  private static boolean continues(Manifest.StoredTopic later, Manifest.StoredTopic earlier) {
    return later.partitions().size() >= earlier.partitions().size()
        && IntStream.range(0, earlier.partitions().size())
            .allMatch(
                index -> {
                  Manifest.StoredPartition before = earlier.partitions().get(index);
                  Manifest.StoredPartition after = later.partitions().get(index);
                  return after.startOffset() == before.startOffset()
                      && (before.pieces().isEmpty()
                          || after.pieces().contains(before.pieces().getFirst()));
                });
  }

  private String restore(
      RestoreRun run,
      SortedMap<String, TopicDefinition> existing,
      SchemaCopy schemas,
      boolean hasSettings) {
    Map<TopicPartition, Long> ends;
    try (Progress progress = terminal.progress()) {
      ends = run.restoreRecords(existing, schemas, progress);
    }
    long groups = prefix.isEmpty() ? run.restoreOffsets(ends, kept, isWhole()) : 0;
    if (hasSettings) {
      run.restoreSettings();
    }
    run.finish(hasSettings);
    return "restored %s, and the offsets of %s"
        .formatted(Counts.partitions(ends.size()), Counts.of(groups, "group"));
  }

  private static String users(Manifest manifest) {
    return Counts.of(
        manifest.credentials().stream().map(Manifest.Credential::user).distinct().count(), "user");
  }

  private static String choose(Repository repository, long untilMs) {
    List<String> ids = repository.requireIds();
    return ids.stream()
        .filter(each -> Repository.timeOf(each) >= untilMs)
        .findFirst()
        .orElse(ids.getLast());
  }

  /// The topics of the registry, Connect and SQL need their own configs.
  private SortedMap<String, Manifest.StoredTopic> select(Repository repository, Manifest manifest) {
    try {
      requireTopics(manifest);
    } catch (ToolFailure missing) {
      throw new ToolFailure(missing.getMessage() + otherBackup(repository));
    }
    SortedMap<String, Manifest.StoredTopic> wanted = new TreeMap<>();
    for (Manifest.StoredTopic topic : manifest.ordinaryTopics()) {
      String name = topic.definition().name();
      if (selection.has(name)) {
        boolean isOfService = InternalTopic.isOfService(name) || name.equals(TargetTopics.SCHEMAS);
        TopicDefinition changed =
            topic.definition().changed(prefix + name, isOfService ? Map.of() : configs);
        wanted.put(changed.name(), new Manifest.StoredTopic(changed, topic.partitions()));
      }
    }
    return wanted;
  }

  private void requireTopics(Manifest manifest) {
    selection.requireFound(
        manifest.ordinaryTopics().stream().map(each -> each.definition().name()).toList(),
        "backup " + manifest.id());
  }

  private String otherBackup(Repository repository) {
    for (String other : repository.ids().reversed()) {
      try {
        requireTopics(repository.manifest(other));
        return "; the newest that has what --topics names is --backup " + other;
      } catch (ToolFailure _) {
        // An older one may have the topics, and be readable.
      }
    }
    return "";
  }

  private void keepExpired(
      Map<String, Manifest.StoredTopic> wanted, Repository repository, Notes notes) {
    Predicate<String> hasExpired = name -> hasExpired(requireNonNull(wanted.get(name)), repository);
    for (String name : expired.topicsToKeep(wanted.keySet(), hasExpired, notes)) {
      wanted.computeIfPresent(
          name,
          (_, topic) ->
              new Manifest.StoredTopic(
                  topic.definition().changed(name, ExpiredRecords.KEEPING), topic.partitions()));
    }
  }

  /// Retention deletes from a partition's start, so the first batch decides.
  private static boolean hasExpired(Manifest.StoredTopic topic, Repository repository) {
    Retention retention = topic.definition().retention();
    long nowMs = System.currentTimeMillis();
    return retention.ms() >= 0
        && topic.partitions().stream()
            .anyMatch(each -> retention.isExpired(firstTimestampMs(each, repository), nowMs));
  }

  /// -1 if the partition has no record.
  private static long firstTimestampMs(Manifest.StoredPartition stored, Repository repository) {
    for (Manifest.Piece piece : stored.pieces()) {
      for (RecordBatch batch : RecordBatches.in(repository.batches(piece))) {
        if (batch.nextOffset() > stored.startOffset()
            && !batch.isControl()
            && batch.recordCount() > 0) {
          return batch.maxTimestamp();
        }
      }
    }
    return -1;
  }
}
