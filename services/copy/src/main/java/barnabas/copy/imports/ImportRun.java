package barnabas.copy.imports;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.Counts;
import barnabas.admin.text.Progress;
import barnabas.admin.text.Sizes;
import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Cause;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Report;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.cluster.WorkQueue;
import barnabas.copy.log.Histories;
import barnabas.copy.log.LogCopy;
import barnabas.copy.log.LogView;
import barnabas.copy.log.PartitionFollower;
import barnabas.copy.state.GroupOffsets;
import barnabas.copy.state.Settings;
import barnabas.copy.state.SettingsAdmin;
import barnabas.metadata.schema.Event;
import barnabas.wire.ErrorCode;
import barnabas.wire.TakeStandbyPointResponse.PointPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Imports from a running cluster, in rounds: each updates the topics, and then copies records,
/// groups and settings. Owned by the command's thread.
///
/// The target's logs are the only record of the progress (ADR 28). So a failed round is simply
/// followed by another, and several runs may work at once.
public final class ImportRun implements AutoCloseable {
  private static final long ROUND_MS = 10_000;
  private static final long IDLE_MS = 200;
  private static final long RETRY_MS = 1_000;

  private final ImportContext context;

  private final Endpoint source;
  private final Endpoint target;
  private final Report report;
  private final OffsetCopier offsets;
  private final LongAdder copiedBytes = new LongAdder();
  private final List<ImportLane> lanes = new ArrayList<>();
  private final SortedMap<TopicPartition, ImportLane.Partition> copies = new TreeMap<>();
  private final Set<String> imported = new HashSet<>();
  private Settings settings = Settings.NONE;
  private List<GroupOffsets> groups = List.of();
  private Histories.Side originals;
  private Histories.Side here;

  private String lastStatus = "";

  public ImportRun(ImportContext context) {
    this.context = context;
    source = context.source();
    target = context.target();
    report = context.report();
    offsets = new OffsetCopier(source, target, report);
    originals = new Histories.Side(source, Map.of());
    here = new Histories.Side(target, Map.of());
  }

  /// Follows the source until no topic is being imported any more.
  ///
  /// @param status gets the [#status] after a round that has changed it
  public void follow(Consumer<String> status) {
    while (retrying(() -> round(false))) {

      if (!status().equals(lastStatus)) {
        lastStatus = status();
        status.accept(lastStatus);
      }
    }
  }

  /// Copies what the source has now.
  public void catchUp() {
    retrying(() -> round(true));
  }

  /// The offsets up to which the partitions are copied.
  SortedMap<TopicPartition, Long> copiedOffsets() {
    SortedMap<TopicPartition, Long> ends = new TreeMap<>();
    copies.forEach((partition, copy) -> ends.put(partition, copy.follower.endOffset()));
    return ends;
  }

  /// The source's groups, as the last round has read them.
  List<GroupOffsets> groups() {
    return groups;
  }

  /// The groups whose offsets the target has refused, or that are further there.
  SortedSet<String> differingGroups() {
    return offsets.differing();
  }

  public String status() {
    long behind =
        copies.values().stream()
            .mapToLong(
                copy -> Math.max(0, copy.follower.goal().endOffset() - copy.follower.endOffset()))
            .sum();
    return "%s copied in %s; %s"
        .formatted(
            Sizes.format(copiedBytes.sum()),
            Counts.partitions(copies.size()),
            behind == 0 ? "caught up" : Counts.of(behind, "offset") + " behind");
  }

  @Override
  public void close() {
    lanes.forEach(ImportLane::close);
  }

  private boolean retrying(BooleanSupplier round) {
    for (boolean wasRefused = false; ; ) {
      try {
        return round.getAsBoolean();
      } catch (ToolFailure failure) {
        // The target refuses the batches of a topic that another command has just finished. The
        // next round leaves that topic out.
        boolean mayBeFinished = failure.code() == ErrorCode.INVALID_REQUEST;
        if (mayBeFinished ? wasRefused : !Endpoint.isTemporary(failure)) {
          throw failure;
        }
        wasRefused = mayBeFinished;
        copies.clear();
        if (failure.code() == ErrorCode.LEADER_NOT_AVAILABLE) {
          report.note(Cause.TOPIC_UNAVAILABLE, failure.toString());
        } else if (!mayBeFinished) {
          report.note(failure + "; retrying");
        }
        target.pause(RETRY_MS);
      }
    }
  }

  /// @param isLast whether it lasts until the source's present records are copied
  /// @return whether any topic is being imported
  private boolean round(boolean isLast) {
    ImportPlan plan = ImportPlan.of(context);
    plan.noteSkipped(report, imported);
    if (!plan.sources().isEmpty()) {
      context.copySchemas(plan, false);
    }
    imported.addAll(plan.sources().keySet());
    updateCopies(
        plan.sources(), context.topics().prepare(plan.sources(), plan.targets(), plan::origin));
    if (copies.isEmpty()) {
      return false;
    }
    Map<TopicPartition, Long> starts = source.startOffsets(copies.keySet());
    long endMs = source.monotonicMs() + ROUND_MS;
    BooleanSupplier isOver = () -> !isLast && source.monotonicMs() > endMs;
    try (Progress progress = report.progress()) {
      copyRecords(starts, isOver, progress);
      copySettings();
      while (!isLast && !isOver.getAsBoolean()) {
        if (!copyRecords(starts, isOver, progress)) {
          source.pause(IDLE_MS);
        }
      }
    }
    return true;
  }

  /// Continues new partitions where the target's logs end.
  private void updateCopies(
      Map<String, TopicDefinition> sources, Map<String, TopicDefinition> targets) {
    copies
        .values()
        .removeIf(
            each ->
                !(targets.get(each.copy.name()) instanceof TopicDefinition topic
                    && topic.id().equals(each.copy.id())));
    List<TopicPartition> added =
        TopicDefinition.partitionsOf(sources.values()).stream()
            .filter(partition -> !copies.containsKey(partition))
            .toList();
    Map<TopicPartition, Long> sourceStarts = source.startOffsets(added);
    LogView.of(target, targets, added)
        .forEach(
            (partition, log) -> {
              if (log.startOffset() > requireNonNull(sourceStarts.get(partition))) {
                report.note(partition + ": the source has first records that are deleted here");
              }
              TopicDefinition original = requireNonNull(sources.get(partition.topic()));
              var follower =
                  new PartitionFollower(
                      partition,
                      original.topicId(),
                      log.startOffset(),
                      log.endOffset(),
                      PartitionFollower.Proof.NONE);
              copies.put(
                  partition,
                  new ImportLane.Partition(
                      follower,
                      original,
                      requireNonNull(targets.get(partition.topic())),
                      log.endOffset() > log.startOffset()));
            });
    originals = new Histories.Side(source, sources);
    here = new Histories.Side(target, targets);
  }

  /// Copies up to the source's present ends.
  ///
  /// @return whether there was anything to copy
  private boolean copyRecords(
      Map<TopicPartition, Long> starts, BooleanSupplier isOver, Progress progress) {
    // Kafka's leader epochs may be used twice, so they prove nothing. Each fetch still checks the
    // last one.
    source
        .endOffsets(copies.keySet())
        .forEach(
            (partition, end) ->
                requireNonNull(copies.get(partition))
                    .follower
                    .aim(
                        new PointPartition(
                            requireNonNull(starts.get(partition)), end, 0, Integer.MAX_VALUE, 0)));
    List<PartitionFollower> followers =
        copies.values().stream().map(each -> each.follower).toList();
    Histories.verify(source, followers, tails -> Histories.compare(originals, here, tails));
    followers.forEach(each -> ImportLane.require(each.partition, each.fault()));
    boolean hasWork = followers.stream().anyMatch(PartitionFollower::wantsRecords);
    List<List<PartitionFollower>> parts = LogCopy.lanes(source, followers);
    while (lanes.size() < parts.size()) {
      lanes.add(new ImportLane(context, copiedBytes));
    }
    var queue = new WorkQueue<>(IntStream.range(0, parts.size()).boxed().toList());
    queue.run(
        source.threads(),
        () -> {
          while (queue.next() instanceof Integer lane) {
            lanes
                .get(lane)
                .copy(parts.get(lane), copies, () -> queue.isStopped() || isOver.getAsBoolean());
          }
        },
        () -> progress.report(copiedBytes.sum() >> 20, "MiB copied", -1));
    return hasWork;
  }

  /// ACLs, quotas and group configs belong to the whole cluster, so single topics leave them out.
  private void copySettings() {
    if (!context.selection().namesTopics()) {
      List<String> denied = new ArrayList<>();
      Settings present = new SettingsAdmin(source).read(denied::add);
      denied.forEach(line -> report.note("not copied: " + line));
      // Settings that can't be read are not deleted ones.
      List<Event> changes =
          denied.isEmpty() ? present.changesFrom(settings) : present.without(settings).all();
      new SettingsAdmin(target).apply(changes).forEach(each -> report.note(each.toString()));
      settings = denied.isEmpty() ? present : settings;
    }
    groups = offsets.copy(this::copiedOffsets);
  }
}
