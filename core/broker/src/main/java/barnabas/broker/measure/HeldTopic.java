package barnabas.broker.measure;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import barnabas.broker.shard.Shard;
import barnabas.log.PartitionLog;
import barnabas.log.TierAccess;
import barnabas.log.file.EpochHistory.EpochEnd;
import barnabas.log.readiness.Need;
import barnabas.metadata.config.ConfigRange;
import barnabas.metadata.image.Holds;
import barnabas.metadata.image.Topic;
import barnabas.replica.Partition;
import barnabas.replica.model.HoldPosition;
import barnabas.replica.model.HoldPosition.KnownEnd;
import barnabas.replica.model.HoldState;
import barnabas.wire.ErrorCode;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The offsets of a topic's holds, as one poll has found them. Applies the offsets to this broker's
/// replicas, and reports the holds that are in trouble. Immutable.
///
/// A group with an offset that comes near the limits of its hold is found by the [LagMonitor], like
/// any group that retention endangers.
///
/// @param named those of the groups that the topic's config names
/// @param offsets of the groups whose coordinators have answered
/// @param askedNanos when the poll began
/// @param intervalMs the time until the next poll
record HeldTopic(
    Topic topic,
    List<String> groups,
    List<String> named,
    List<Offsets> offsets,
    long askedNanos,
    long intervalMs) {
  private static final Logger LOG = LoggerFactory.getLogger(HeldTopic.class);

  /// The warning begins at twice the free space at which holds give way.
  private static final double SPACE_MARGIN_MIN = 1;

  private static final Pattern PLAIN_ARGUMENT = Pattern.compile("(\\w[\\w.,-]{0,500})?");

  private static final List<ProblemKind> KINDS =
      List.of(
          ProblemKind.HOLD_EXCEEDED,
          ProblemKind.HOLD_ENDANGERED,
          ProblemKind.HOLD_LACKS_SPACE,
          ProblemKind.HOLD_WITHOUT_OFFSET);

  /// One group's committed offsets.
  record Offsets(String group, List<Long> byPartition, List<Integer> leaderEpochs) {
    /// Updates the group's position with the offset at which a consumer would resume. After an
    /// unclean election, that is at most the end of the epoch that the group has committed.
    void update(
        Partition partition, PartitionLog log, HoldState holds, HoldPosition.LogOffsets bounds) {
      // The coordinator may not know the newest partitions yet.
      int index = partition.id().partition();
      long offset = index < byPartition.size() ? byPartition.get(index) : -1;
      int epoch = index < leaderEpochs.size() ? leaderEpochs.get(index) : -1;
      HoldPosition position = holds.position(group);
      if (epoch >= 0 && partition.leadership().mayHaveLostRecordsOf(epoch)) {
        if (position.endOf(epoch, log.epochs().latest()) < 0) {
          findEnd(partition, log, epoch, position);
        }
        long endOffset = position.endOf(epoch, log.epochs().latest());
        if (endOffset < 0) {
          return;
        }
        offset = Math.min(offset, endOffset);
      }
      position.update(offset, bounds);
      holds.confirm(position);
    }

    /// If the search waits for I/O, the next poll uses its result, or repeats it after a failure.
    private static void findEnd(
        Partition partition, PartitionLog log, int epoch, HoldPosition position) {
      var need = new Need.Epoch(epoch);
      if (!log.isReady(need)) {
        log.whenReady(
            need,
            () -> findEnd(partition, log, epoch, position),
            refusal -> LOG.debug("a hold of {} stays as it is: {}", partition.id(), refusal));
        return;
      }
      int latest = log.epochs().latest();
      long local =
          log.epochs().endOf(epoch, Long.MAX_VALUE) instanceof EpochEnd end
              ? end.endOffset()
              : Long.MAX_VALUE;
      if (local > log.startOffset()
          || !partition.leadership().mayHaveReplacedRemotely(epoch, log.settings())) {
        position.remember(new KnownEnd(epoch, latest, local));
        return;
      }
      // A follower refuses, and keeps its position. Only the leader deletes uploaded records.
      partition.epochEnd(
          -1,
          epoch,
          end -> {
            if (end.error() == ErrorCode.NONE) {
              position.remember(new KnownEnd(epoch, latest, end.offset()));
            }
          });
    }
  }

  /// Sends the offsets to each loop that has a replica of the topic.
  void deliver(Shard asking) {
    int brokerId = asking.links().nodeId();
    IntStream.range(0, topic.partitions().size())
        .filter(index -> topic.partitions().get(index).replicas().contains(brokerId))
        .boxed()
        .collect(
            groupingBy(index -> asking.owner(topic.id(), index).number(), TreeMap::new, toList()))
        .forEach(
            (loop, indexes) -> {
              Shard owner = asking.shards().get(loop);
              asking.query(owner, () -> apply(owner, indexes));
            });
  }

  private void apply(Shard owner, List<Integer> indexes) {
    Map<ProblemKind, Problem> found = new EnumMap<>(ProblemKind.class);
    Slices.visit(
        owner,
        indexes.iterator(),
        index -> {
          if (owner.partitions().find(topic.id(), index) instanceof Partition partition
              && partition.log() instanceof PartitionLog log
              && partition.holds() instanceof HoldState holds
              && apply(owner, partition, log, holds) instanceof Problem problem) {
            found.putIfAbsent(problem.kind(), problem);
          }
        },
        () -> {
          KINDS.forEach(kind -> owner.problems().resolve(kind, topic.name()));
          // A standby removes what its primary has removed, and gets the offsets a moment later.
          if (owner.settings().standby().isPrimary()) {
            found.values().forEach(each -> owner.problems().report(each, intervalMs));
          }
        });
  }

  /// A group whose coordinator is silent keeps its previous position.
  ///
  /// @return the holds' worst problem in this partition, if they have one
  private @Nullable Problem apply(
      Shard owner, Partition partition, PartitionLog log, HoldState holds) {
    var bounds =
        new HoldPosition.LogOffsets(
            partition.startOffset(),
            partition.purgedOffset(),
            log.endOffset(),
            partition.leadership().inSync().contains(owner.links().nodeId()));
    if (!holds.isStale(groups, askedNanos)) {
      offsets.forEach(each -> each.update(partition, log, holds, bounds));
      holds.release();
    }
    partition.holdsPolled();
    String slowest =
        Collections.min(groups, Comparator.comparingLong(group -> holds.position(group).offset()));
    long offset = holds.position(slowest).offset();

    for (String group : partition.isLeading() ? groups : List.<String>of()) {
      if (loss(partition, group, holds.position(group), bounds) instanceof Problem loss) {
        return loss;
      }
    }
    long nowMs = owner.loop().wallMs();
    if (new TierAccess(log).spaceMargin() < SPACE_MARGIN_MIN
        && HoldEstimate.ofFirstOnDisk(partition, log) instanceof HoldEstimate onDisk
        && onDisk.mayHaveExpired(nowMs)) {
      return lacksSpace(owner, partition, slowest);
    } else if (partition.isLeading()
        && offset < 0
        && holds.position(slowest).isKnown()
        && HoldEstimate.ofFirstHeld(partition, log, 0) instanceof HoldEstimate first) {
      if (first.isSoon(nowMs)) {
        return endangered(partition, slowest);
      }
      return first.hasExpired(nowMs) ? withoutOffset(partition, slowest) : null;
    }
    return null;
  }

  private @Nullable Problem loss(
      Partition partition, String group, HoldPosition position, HoldPosition.LogOffsets log) {
    long lost = position.firstLostOffset(log);
    if (lost < 0 && !position.missesTombstones(log)) {
      return null;
    }
    String remedy = position.offset() < 0 ? startOrRemove(group) : acceptLoss(group);
    if (lost >= 0) {
      return exceeded(partition, group, "has lost records", lost, log.start(), remedy);
    }
    return exceeded(
        partition, group, "may have lost tombstones", position.offset(), log.purged(), remedy);
  }

  private Problem exceeded(
      Partition partition, String group, String loss, long offset, long endOffset, String remedy) {
    return new Problem(
        ProblemKind.HOLD_EXCEEDED,
        topic.name(),
        "%s %s of %s despite its hold".formatted(holder(group), loss, topic.name()),
        "offsets %d to %d of partition %d were removed before it read them, at a limit of the hold, on nearly full disks, or on request"
            .formatted(offset, endOffset - 1, partition.id().partition()),
        remedy);
  }

  private Problem endangered(Partition partition, String group) {
    return new Problem(
        ProblemKind.HOLD_ENDANGERED,
        topic.name(),
        "%s will soon lose records of %s".formatted(holder(group), topic.name()),
        "it has no committed offset within partition %d, whose oldest records are near %s or %s"
            .formatted(partition.id().partition(), Holds.EXTRA_MS, Holds.EXTRA_BYTES),
        startOrRemove(group));
  }

  private Problem lacksSpace(Shard owner, Partition partition, String group) {
    return new Problem(
        ProblemKind.HOLD_LACKS_SPACE,
        topic.name(),
        "%s holds expired records of %s, and the disk of node %d is running out of space"
            .formatted(holder(group), topic.name(), owner.links().nodeId()),
        "its hold keeps records of partition %d beyond the retention. They are deleted unread once fewer than min.insync.replicas replicas have space"
            .formatted(partition.id().partition()),
        "Let it catch up, or free or add space; './barnabas cluster disks' shows the sizes.");
  }

  private Problem withoutOffset(Partition partition, String group) {
    return new Problem(
        ProblemKind.HOLD_WITHOUT_OFFSET,
        topic.name(),
        "%s holds all records of %s-%d beyond their retention"
            .formatted(holder(group), topic.name(), partition.id().partition()),
        "it has no committed offset within that partition, and loses the records at the limits of the hold",
        startOrRemove(group));
  }

  private String acceptLoss(String group) {
    return isTable(group)
        ? "'./barnabas tables resume %s' accepts the loss.".formatted(topic.name())
        : "Start its consumers. To go on from the oldest record that is left, first run './barnabas groups reset %s --topic %s --shift-by=0 --execute', or 'queues reset' for a queue."
            .formatted(argument(group, "GROUP"), topic.name());
  }

  private String startOrRemove(String group) {
    if (isTable(group)) {
      return "'./barnabas tables describe %s' says why the table is not written."
          .formatted(topic.name());
    }
    if (!named.contains(group)) {
      return "Start its workers. If the queue is unused, end its hold: './barnabas queues delete %s'."
          .formatted(argument(group, "QUEUE"));
    }
    String others = named.stream().filter(each -> !each.equals(group)).collect(joining(","));
    return "Start its consumers. If the name is wrong or the group is gone, end its hold: './barnabas topics alter %s --config %s=%s'."
        .formatted(topic.name(), Holds.GROUPS, argument(others, "OTHER_GROUPS"));
  }

  /// A group's id may contain anything, and a remedy gets pasted into a shell.
  private static String argument(String text, String placeholder) {
    return PLAIN_ARGUMENT.matcher(text).matches() ? text : placeholder;
  }

  private String holder(String group) {
    return isTable(group) ? "The Iceberg table" : "Group " + ConfigRange.shortened(group);
  }

  private boolean isTable(String group) {
    return group.equals(Holds.tableGroup(topic.name()));
  }
}
