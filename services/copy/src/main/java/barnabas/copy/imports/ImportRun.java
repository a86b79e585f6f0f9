package barnabas.copy.imports;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.Counts;
import barnabas.admin.text.Progress;
import barnabas.admin.text.Sizes;
import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Report;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.cluster.WorkQueue;
import barnabas.copy.log.PartitionComparison;
import barnabas.copy.state.ClusterSettings;
import barnabas.copy.state.GroupOffsets;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Imports from a running cluster, in rounds: each updates the topics, then copies records while it
/// updates groups and settings. Owned by the command's thread.
///
/// The target's logs are the only record of the progress (ADR 28). So a failed round is simply
/// followed by another, and several runs may work at once.
public final class ImportRun implements AutoCloseable {
  private static final long ROUND_NANOS = 10_000_000_000L;
  private static final long RETRY_MS = 1_000;

  private final ImportContext context;
  private final Set<String> onceCompacted = ConcurrentHashMap.newKeySet();
  private final Endpoint source;
  private final Endpoint target;
  private final Report report;
  private final OffsetCopier offsets;
  private final LongAdder copiedBytes = new LongAdder();
  private final List<RecordCopier> copiers = new ArrayList<>();
  private final SortedMap<TopicPartition, PartitionCopy> copies = new TreeMap<>();
  private final Set<String> imported = new HashSet<>();
  private ClusterSettings settings = ClusterSettings.NONE;
  private List<GroupOffsets> groups = List.of();
  private String lastFailure = "";
  private String lastStatus = "";

  public ImportRun(ImportContext context) {
    this.context = context;
    source = context.source();
    target = context.target();
    report = context.report();
    offsets = new OffsetCopier(source, target, report);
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
    copies.forEach((partition, copy) -> ends.put(partition, copy.copiedOffset));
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
            .mapToLong(copy -> Math.max(0, copy.sourceEndOffset - copy.copiedOffset))
            .sum();
    return "%s copied in %s; %s"
        .formatted(
            Sizes.format(copiedBytes.sum()),
            Counts.partitions(copies.size()),
            behind == 0 ? "caught up" : Counts.of(behind, "offset") + " behind");
  }

  @Override
  public void close() {
    copiers.forEach(RecordCopier::close);
  }

  private boolean retrying(BooleanSupplier round) {
    while (true) {
      try {
        boolean result = round.getAsBoolean();
        lastFailure = "";
        return result;
      } catch (ToolFailure failure) {
        // The target refuses the batches of a topic that another command has just finished.
        if (!Endpoint.isTemporary(failure) && failure.code() != ErrorCode.INVALID_REQUEST) {
          throw failure;
        }
        copies.clear();
        String message = String.valueOf(failure.getMessage());
        if (!message.equals(lastFailure) && Endpoint.isTemporary(failure)) {
          boolean isOfTopic = failure.code() == ErrorCode.LEADER_NOT_AVAILABLE;
          report.note(
              "%s; retrying%s"
                  .formatted(
                      message,
                      isOfTopic ? ", and all topics wait unless you --exclude this one" : ""));
        } else if (message.equals(lastFailure) && !Endpoint.isTemporary(failure)) {
          throw failure;
        }
        lastFailure = message;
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
    Map<TopicPartition, Long> ends = source.endOffsets(copies.keySet());
    ends.forEach((partition, end) -> requireNonNull(copies.get(partition)).sourceEndOffset = end);

    if (isLast) {
      copyRecords(() -> {}, () -> hasReached(ends));
      copySettings();
    } else {
      long beganNanos = System.nanoTime();
      copyRecords(this::copySettings, () -> System.nanoTime() - beganNanos > ROUND_NANOS);
    }
    return true;
  }

  private boolean hasReached(Map<TopicPartition, Long> ends) {
    return copies.values().stream()
        .allMatch(copy -> copy.copiedOffset >= requireNonNull(ends.get(copy.partition)));
  }

  /// Continues new partitions where the target's logs end.
  private void updateCopies(
      Map<String, TopicDefinition> sources, Map<String, TopicDefinition> targets) {
    copies
        .values()
        .removeIf(
            copy ->
                !(targets.get(copy.partition.topic()) instanceof TopicDefinition topic
                    && topic.topicId().equals(copy.targetId)));
    List<TopicPartition> added =
        TopicDefinition.partitionsOf(sources.values()).stream()
            .filter(partition -> !copies.containsKey(partition))
            .toList();
    Map<TopicPartition, Long> sourceStarts = source.startOffsets(added);
    Map<TopicPartition, Long> targetStarts = target.startOffsets(added);
    Map<TopicPartition, Long> targetEnds = target.endOffsets(added);
    Map<TopicPartition, Long> sourceEnds = source.endOffsets(added);
    for (TopicPartition partition : added) {
      TopicDefinition from = requireNonNull(sources.get(partition.topic()));
      TopicDefinition to = requireNonNull(targets.get(partition.topic()));
      long end = requireNonNull(targetEnds.get(partition));
      if (end > requireNonNull(sourceEnds.get(partition))) {
        throw PartitionCopy.diverged(partition, "it ends at offset " + sourceEnds.get(partition));
      }
      if (requireNonNull(targetStarts.get(partition))
          > requireNonNull(sourceStarts.get(partition))) {
        report.note(partition + ": the source has first records that are deleted here");
      }
      long start =
          Math.max(
              requireNonNull(sourceStarts.get(partition)),
              requireNonNull(targetStarts.get(partition)));
      boolean hasGaps =
          from.hasPolicy("compact")
              || to.hasPolicy("compact")
              || onceCompacted.contains(partition.topic());
      String difference =
          new PartitionComparison(source, target, partition, from, to)
              .beforeContinuing(
                  start, end, hasGaps ? requireNonNull(sourceEnds.get(partition)) : end);
      if (difference != null) {
        throw PartitionCopy.diverged(partition, difference);
      }
      copies.put(
          partition,
          new PartitionCopy(
              partition,
              from.topicId(),
              to.topicId(),
              end,
              hasGaps || start >= end ? () -> {} : () -> compareAgain(partition)));
    }
  }

  /// Interrupts the copy of a topic that turns out to have been compacted.
  private void compareAgain(TopicPartition partition) {
    onceCompacted.add(partition.topic());
    throw new ToolFailure(
        ErrorCode.OFFSET_NOT_AVAILABLE,
        partition + " was compacted at the source, so its keys are compared first");
  }

  /// @param meanwhile runs once, on this thread
  private void copyRecords(Runnable meanwhile, BooleanSupplier isDone) {
    List<Lane> lanes = new ArrayList<>();
    int next = 0;
    for (PartitionCopy copy : copies.values()) {
      int index = next++ % WorkQueue.THREADS;
      if (index == copiers.size()) {
        copiers.add(new RecordCopier(source, target, context.schemas(), report, copiedBytes));
      }
      if (index == lanes.size()) {
        lanes.add(new Lane(copiers.get(index), new HashMap<>()));
      }
      lanes.get(index).copies.put(copy.partition, copy);
    }
    var queue = new WorkQueue<>(lanes);
    var begun = new AtomicBoolean();
    try (Progress progress = report.progress()) {
      queue.run(
          () -> {
            if (queue.next() instanceof Lane lane) {
              lane.copier.follow(lane.copies, queue::isStopped);
            }
          },
          () -> {
            if (!begun.getAndSet(true)) {
              meanwhile.run();
            } else if (isDone.getAsBoolean()) {
              queue.stop();
            } else if (progress.due()) {
              progress.show(status());
            }
          });
    }
  }

  /// ACLs, quotas and group configs belong to the whole cluster, so single topics leave them out.
  private void copySettings() {
    if (!context.selection().namesTopics()) {
      List<String> denied = new ArrayList<>();
      ClusterSettings present = ClusterSettings.of(source, denied::add);
      denied.forEach(line -> report.note("not copied: " + line));
      ClusterSettings.Refusals refusals = (message, _) -> report.note(message);
      present.without(settings).addTo(target, refusals);
      // Settings that can't be read are not deleted ones.
      if (denied.isEmpty()) {
        settings.without(present).withoutKeysOf(present).removeFrom(target, refusals);
        settings = present;
      }
    }
    groups = offsets.copy(this::copiedOffsets);
  }

  private record Lane(RecordCopier copier, Map<TopicPartition, PartitionCopy> copies) {}
}
