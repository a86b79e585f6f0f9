package barnabas.admin.offsets;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.records.TopicScan;
import barnabas.admin.text.Times;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Admin;
import barnabas.client.CommittedOffset;
import barnabas.client.ShareAdmin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.wire.AlterShareGroupOffsetsResponse;
import barnabas.wire.ErrorCode;
import barnabas.world.Invariant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.LongBinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The new offsets of a group's reset or of a topic's trim. Planning changes nothing.
public record OffsetPlan(List<OffsetMove> moves) {
  /// The effect on one partition.
  ///
  /// @param before null if there is no offset yet
  public record OffsetMove(
      String topic, int partition, @Nullable Long before, long after, long end) {
    TopicPartition name() {
      return new TopicPartition(topic, partition);
    }
  }

  public OffsetPlan {
    // DeleteRecords reads -1 as the log's end.
    moves.forEach(move -> Invariant.check(move.after >= 0, "a planned offset is negative", move));
  }

  /// Plans new first offsets, for [#deleteRecords].
  public static OffsetPlan ofTrim(
      BlockingAdmin admin, Topology.Topic topic, IntPredicate partitions, OffsetTarget target) {
    return of(admin, topic, partitions, target, Lookups.offsets(admin, topic, Admin.EARLIEST));
  }

  /// @param present the offsets to be moved, such as those that a group has committed
  public static OffsetPlan of(
      BlockingAdmin admin,
      Topology.Topic topic,
      IntPredicate partitions,
      OffsetTarget target,
      Map<TopicPartition, Long> present) {
    Map<TopicPartition, Long> starts = Lookups.offsets(admin, topic, Admin.EARLIEST);
    Map<TopicPartition, Long> ends = Lookups.offsets(admin, topic, Admin.LATEST);
    if (target instanceof OffsetTarget.Offset(long offset) && !target.equals(OffsetTarget.LATEST)) {
      requireOffset(offset, ends.values());
    }
    Map<TopicPartition, Long> byTime =
        target instanceof OffsetTarget.Time time
            ? Lookups.offsets(admin, topic, time.timeMs())
            : Map.of();
    List<OffsetMove> moves = new ArrayList<>();
    starts.forEach(
        (partition, start) -> {
          long end = ends.getOrDefault(partition, start);
          long atTime = byTime.getOrDefault(partition, -1L);
          Long before = present.get(partition);
          Long wanted =
              switch (target) {
                case OffsetTarget.Offset(long offset) -> offset;
                case OffsetTarget.Time(long ms) ->
                    atTime < 0 ? end : afterOlder(admin, partition, atTime, end, ms);
                case OffsetTarget.Shift(long by) ->
                    before == null ? null : before + Math.min(by, end - before);
              };
          if (wanted != null && partitions.test(partition.partition())) {
            long after = Math.clamp(wanted, start, end);
            moves.add(new OffsetMove(topic.name(), partition.partition(), before, after, end));
          }
        });
    return new OffsetPlan(moves);
  }

  /// A broker's search by time also finds transaction markers, which have the time of the commit,
  /// so older records may follow. A user who may not read the topic gets the broker's offset.
  private static long afterOlder(
      BlockingAdmin admin, TopicPartition partition, long found, long end, long timeMs) {
    long[] next = {found};
    try {
      long stable =
          admin
              .<SortedMap<TopicPartition, Long>>ask(
                  (one, reply) -> one.listStableOffsets(Map.of(partition, Admin.LATEST), reply))
              .getOrDefault(partition, end);
      new TopicScan(admin)
          .range(
              partition,
              found,
              Math.min(end, stable),
              Long.MAX_VALUE,
              (_, record) -> {
                boolean isOlder = record.timestampMs() >= 0 && record.timestampMs() < timeMs;
                next[0] = isOlder ? record.offset() + 1 : next[0];
                return isOlder;
              });
    } catch (ToolFailure failure) {
      if (failure.code() != ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
        throw failure;
      }
    }
    return next[0];
  }

  /// Other offsets are clamped to the log, but a clamped time would skip or delete all records.
  private static void requireOffset(long offset, Collection<Long> ends) {
    if (offset < 0) {
      throw ToolFailure.usage(offset + " is not an offset; choose the earliest or the latest one");
    } else if (Times.isTime(offset) && ends.stream().allMatch(end -> end < offset)) {
      throw ToolFailure.usage(
          "the offset %d is beyond the end, and seems to be a time; give it as a time (--to-time)"
              .formatted(offset));
    }
  }

  /// One plan for several topics.
  public static OffsetPlan concat(Stream<OffsetPlan> plans) {
    return new OffsetPlan(plans.flatMap(plan -> plan.moves.stream()).toList());
  }

  /// The moves of the previewed partitions. A relative time and the log's end advance between a
  /// preview and its confirmation.
  ///
  /// @param choice gets the previewed offset and the present one
  public OffsetPlan withPreview(List<OffsetMove> previewed, LongBinaryOperator choice) {
    Map<TopicPartition, Long> shown =
        previewed.stream()
            .collect(Collectors.toMap(OffsetMove::name, OffsetMove::after, Math::min));
    List<OffsetMove> chosen = new ArrayList<>();
    for (OffsetMove move : moves) {
      if (shown.get(move.name()) instanceof Long offset) {
        long after = Math.max(0, choice.applyAsLong(offset, move.after));
        chosen.add(new OffsetMove(move.topic, move.partition, move.before, after, move.end));
      }
    }
    if (chosen.isEmpty()) {
      throw ToolFailure.usage("'previewed' has none of these partitions.");
    }
    return new OffsetPlan(chosen);
  }

  /// The moves that change an offset.
  public OffsetPlan changes() {
    return new OffsetPlan(
        moves.stream().filter(move -> !Objects.equals(move.before, move.after)).toList());
  }

  /// Executes a consumer group's reset. The broker refuses it if the group has members.
  public void commit(BlockingAdmin admin, String group) {
    Map<TopicPartition, CommittedOffset> offsets = new TreeMap<>();
    moves.forEach(move -> offsets.put(move.name(), CommittedOffset.of(move.after)));
    admin.<String>change((one, reply) -> one.groups().commit(group, offsets, reply));
  }

  /// Executes a share group's reset.
  public void resetQueue(BlockingAdmin admin, String group) {
    admin.<AlterShareGroupOffsetsResponse>change(
        (one, reply) -> new ShareAdmin(one).reset(group, offsets(), reply));
  }

  /// Executes a trim.
  public void deleteRecords(BlockingAdmin admin) {
    admin.<SortedMap<TopicPartition, Long>>change(
        (one, reply) -> one.deleteRecords(offsets(), reply));
  }

  private SortedMap<TopicPartition, Long> offsets() {
    SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
    moves.forEach(move -> offsets.put(move.name(), move.after));
    return offsets;
  }
}
