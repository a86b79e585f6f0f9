package barnabas.copy.backup;

import static java.util.Objects.requireNonNull;

import barnabas.admin.records.Retention;
import barnabas.admin.text.Counts;
import barnabas.admin.text.Progress;
import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Cause;
import barnabas.copy.cluster.CopyFailure;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Names;
import barnabas.copy.cluster.Report;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.cluster.TopicSelection;
import barnabas.copy.state.AclCheck;
import barnabas.copy.state.ExpiredRecords;
import barnabas.copy.state.KeptGroups;
import barnabas.copy.state.RegistryWriter;
import barnabas.copy.state.SchemaCopy;
import barnabas.copy.state.TargetTopics;
import barnabas.metadata.config.InternalTopic;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.schemas.store.SchemaRecords;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// What a user wants restored, and the checks before a [RestoreRun].
///
/// @param id null for the newest backup, or the first one after `untilMs`
/// @param untilMs `Long.MAX_VALUE` for all of the backup
/// @param prefix for the topics' names. With one, only records are restored
/// @param configs for the restored topics
/// @param settings whether settings are restored although the cluster has other topics
/// @param allowsIncomplete whether records or offsets up to `untilMs` may be missing
public record Restore(
    TopicSelection selection,
    @Nullable String id,
    long untilMs,
    String prefix,
    Map<String, String> configs,
    int replicationFactor,
    boolean settings,
    boolean allowsIncomplete,
    ExpiredRecords expired,
    AclCheck acls,
    KeptGroups kept) {
  /// Makes all checks, and adds the topics' schemas unless it is a dry run.
  ///
  /// @return the rest of the restore
  public Runnable plan(
      Repository repository,
      Endpoint target,
      RegistryWriter registry,
      boolean dryRun,
      Report report) {
    Manifest manifest = repository.manifest(id == null ? choose(repository, untilMs) : id);
    var point = new RestorePoint(Math.min(untilMs, manifest.timeMs()), untilMs < manifest.timeMs());
    SortedMap<String, Manifest.StoredTopic> wanted = select(repository, manifest);
    SqlTopics.select(wanted, manifest, point, target);
    var topics = new TargetTopics(target, report, replicationFactor);
    if (topics.hasOwnSchemas()) {
      wanted.remove(InternalTopic.SCHEMAS);
    }
    keepExpired(wanted, repository, target.wallMs(), report);
    var run = new RestoreRun(target, repository, manifest, point, wanted, topics, report);
    SortedMap<String, TopicDefinition> existing = run.check();
    // In a cluster that is in use, they would bring back deleted users and revoked permissions.
    boolean hasSettings = settings || (isWhole() && !hasOtherTopics(target, wanted.keySet()));
    requireAcls(manifest, target, hasSettings ? Set.of() : wanted.keySet());
    requireComplete(gaps(repository, manifest, point, wanted), report);
    announce(manifest, point, wanted.size(), hasSettings, report);
    if (isWhole() && !hasSettings) {
      report.note(Cause.OTHER_TOPICS, "the cluster has other topics");
    }
    var schemas = new SchemaCopy(target, registry, report);
    if (!wanted.containsKey(InternalTopic.SCHEMAS)) {
      beginSchemas(schemas, manifest, repository, dryRun, report);
    }
    return () -> report.result(restore(run, existing, schemas, hasSettings, report));
  }

  /// @param bare the topics that are restored without the backup's ACLs
  private void requireAcls(Manifest manifest, Endpoint target, Set<String> bare) {
    Map<String, String> originals = new TreeMap<>();
    bare.forEach(name -> originals.put(name, name.substring(prefix.length())));
    acls.require(manifest.allSettings(), target, originals);
  }

  private void requireComplete(List<String> gaps, Report report) {
    if (!gaps.isEmpty() && !allowsIncomplete) {
      throw new CopyFailure(
          Cause.INCOMPLETE_RESTORE, "nothing was restored: %s".formatted(String.join("; ", gaps)));
    }
    gaps.forEach(report::note);
  }

  /// The gaps of a restore up to `--until`.
  private List<String> gaps(
      Repository repository,
      Manifest manifest,
      RestorePoint point,
      Map<String, Manifest.StoredTopic> wanted) {
    List<String> gaps = new ArrayList<>();
    if (point.isChosen()) {
      checkEarlierRecords(repository, manifest, gaps);
      checkCuts(wanted, point, repository, gaps);
      if (prefix.isEmpty()) {
        checkOffsets(new StoredGroups(manifest, repository, point), wanted.values(), gaps);
      }
    } else if (untilMs != Long.MAX_VALUE && untilMs > manifest.timeMs()) {
      gaps.add(
          "the chosen time is later than this backup, so records written since the backup are missing");
    }
    return gaps;
  }

  private void checkOffsets(
      StoredGroups replay, Collection<Manifest.StoredTopic> topics, List<String> gaps) {
    Set<TopicPartition> partitions = new HashSet<>();
    topics.forEach(topic -> partitions.addAll(topic.definition().partitions()));
    List<String> groups =
        replay.groupsWithoutOffsets(partitions).stream()
            .filter(each -> !kept.has(each) && !InternalTopic.isOfService(each))
            .toList();
    if (!groups.isEmpty()) {
      gaps.add(
          "the groups %s have no offsets of that time, and may skip the restored records"
              .formatted(Names.list(groups)));
    }
  }

  /// Says what is restored, before the work that may take hours.
  private void announce(
      Manifest manifest, RestorePoint point, int topics, boolean hasSettings, Report report) {
    report.result(
        "backup %s, up to %s: %s%s"
            .formatted(
                manifest.id(),
                Instant.ofEpochMilli(point.timeMs()),
                Counts.of(topics, "topic"),
                hasSettings
                    ? ", "
                        + Counts.of(manifest.allSettings().userCount(), "user")
                        + ", "
                        + manifest.allSettings().summary()
                    : ""));
  }

  private void beginSchemas(
      SchemaCopy schemas, Manifest manifest, Repository repository, boolean dryRun, Report report) {
    Manifest.StoredTopic stored = manifest.topic(InternalTopic.SCHEMAS);
    if (stored == null || !selection.needs(InternalTopic.SCHEMAS)) {
      if (selection.needs(InternalTopic.SCHEMAS) && manifest.selection() != null) {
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
                    selection.has(name)
                        && (prefix.isEmpty() || !name.equals(InternalTopic.SCHEMAS)))
            .collect(Collectors.toSet());
    SchemaRecords records = registryOf(stored, repository, report);
    schemas.begin(() -> records, names, dryRun);
  }

  private static SchemaRecords registryOf(
      Manifest.StoredTopic schemas, Repository repository, Report report) {
    var records = new SchemaRecords();
    for (Manifest.Piece piece : schemas.partitions().getFirst().pieces()) {
      for (RecordBatch batch : RecordBatches.in(repository.batches(piece))) {
        SchemaCopy.apply(records, batch, report);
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
          "records of %s were deleted or compacted before this backup; the backup %s may have them"
              .formatted(Names.list(lacking), earlier.getLast()));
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
          "timestamps are out of order, so records from before that time are left out of %s; an earlier backup, restored whole, has all its records"
              .formatted(Names.list(disordered)));
    }
    if (!hasRecords) {
      gaps.addFirst("the backup has no records up to the chosen time");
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
      boolean hasSettings,
      Report report) {
    Map<TopicPartition, Long> ends;
    try (Progress progress = report.progress()) {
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
        boolean isOfService = InternalTopic.isOfService(name) || name.equals(InternalTopic.SCHEMAS);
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
        return "; the newest that has the selected topics is the backup " + other;
      } catch (ToolFailure _) {
        // An older one may have the topics, and be readable.
      }
    }
    return "";
  }

  private void keepExpired(
      Map<String, Manifest.StoredTopic> wanted, Repository repository, long nowMs, Report report) {
    Predicate<String> hasExpired =
        name -> hasExpired(requireNonNull(wanted.get(name)), repository, nowMs);
    for (String name : expired.topicsToKeep(wanted.keySet(), hasExpired, report)) {
      wanted.computeIfPresent(
          name,
          (_, topic) ->
              new Manifest.StoredTopic(
                  topic.definition().changed(name, ExpiredRecords.KEEPING), topic.partitions()));
    }
  }

  /// Retention deletes from a partition's start, so the first batch decides.
  private static boolean hasExpired(Manifest.StoredTopic topic, Repository repository, long nowMs) {
    Retention retention = topic.definition().retention();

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
