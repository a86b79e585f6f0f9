package barnabas.copy.standby;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.log.OpenTransactions;
import barnabas.metadata.schema.StagedPoint;
import barnabas.wire.DescribeProducersResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.TakeStandbyPointResponse.PointPartition;
import barnabas.wire.Uuid;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The standby's last point. Every command finds it here, and so has read all its entries before it
/// changes anything.
public sealed interface LastPoint {
  /// Without topics if even its own record is damaged.
  StagedPoint point();

  /// Why transactions would be torn; empty if none would be.
  String fault();

  /// The point's end and leader epoch in each partition whose log ends before it.
  default Map<TopicPartition, PointPartition> unreached(
      Collection<TopicDefinition> topics, Map<TopicPartition, Long> ends) {
    Map<Uuid, TopicDefinition> byId = PointReplay.byId(topics);
    Map<TopicPartition, PointPartition> all = new HashMap<>();
    for (StagedPoint.CoveredTopic covered : point().topics()) {
      if (!(byId.get(covered.topicId()) instanceof TopicDefinition topic)) {
        continue;
      }
      for (int index = 0; index < covered.endOffsets().size(); index++) {
        var partition = new TopicPartition(topic.name(), index);
        long end = covered.endOffsets().get(index);
        int epoch = index < covered.leaderEpochs().size() ? covered.leaderEpochs().get(index) : 0;
        if (ends.getOrDefault(partition, 0L) < end) {
          all.put(partition, PointPartition.DEFAULT.withEndOffset(end).withLeaderEpoch(epoch));
        }
      }
    }
    return all;
  }

  /// The point without its commits in [#unreached] partitions. The transaction that is open there
  /// may be an earlier one of the same producer, which the source has aborted.
  default StagedPoint reachedPart(
      Collection<TopicDefinition> topics, Map<TopicPartition, Long> ends) {
    Map<Uuid, TopicDefinition> byId = PointReplay.byId(topics);
    Set<TopicPartition> lacking = unreached(topics, ends).keySet();
    return point()
        .withCommits(
            point().commits().stream()
                .filter(
                    each ->
                        byId.get(each.topicId()) instanceof TopicDefinition topic
                            && !lacking.contains(
                                new TopicPartition(topic.name(), each.partition())))
                .toList());
  }

  /// The transactions that are open in fenced partitions, with the outcomes that the point gives
  /// them.
  ///
  /// @param last applied to these partitions; null aborts all
  static OpenTransactions openTransactions(
      @Nullable LastPoint last,
      Endpoint standby,
      Map<String, TopicDefinition> topics,
      Map<TopicPartition, Long> ends) {
    StagedPoint point =
        last == null ? StagedPoint.DEFAULT : last.reachedPart(topics.values(), ends);
    Map<Uuid, TopicDefinition> byId = PointReplay.byId(topics.values());
    Map<Uuid, List<Long>> pointEnds = new HashMap<>();
    point.topics().forEach(each -> pointEnds.put(each.topicId(), each.endOffsets()));
    Map<TopicPartition, List<StagedPoint.DecidedCommit>> commits =
        point.commits().stream()
            .collect(
                Collectors.groupingBy(
                    each ->
                        new TopicPartition(
                            requireNonNull(byId.get(each.topicId())).name(), each.partition())));
    return OpenTransactions.of(
        standby,
        topics,
        ends.keySet(),
        (partition, open) ->
            commits.getOrDefault(partition, List.of()).stream()
                .filter(
                    each ->
                        each.producerId() == open.producerId()
                            && !isNextOfProducer(
                                open,
                                requireNonNull(pointEnds.get(each.topicId()))
                                    .get(each.partition())))
                .mapToLong(StagedPoint.DecidedCommit::decidedMs)
                .findFirst()
                .orElse(-1));
  }

  /// A transaction that begins after the point is not the one that the point has committed.
  private static boolean isNextOfProducer(
      DescribeProducersResponse.ProducerState open, long pointEnd) {
    return open.currentTxnStartOffset() >= pointEnd;
  }

  record Readable(PointReplay replay, PointReplay.Preview preview) implements LastPoint {
    @Override
    public StagedPoint point() {
      return replay.stored().point();
    }

    @Override
    public String fault() {
      return preview.fault();
    }
  }

  /// The leader of the staging topic can't read the point or one of its entries.
  record Damaged(StagedPoint point) implements LastPoint {
    @Override
    public String fault() {
      return "the last point is damaged on the standby's disk";
    }
  }

  /// @param topics all of the standby. They are read after the point, which may cover new ones
  /// @return null if there is none
  static @Nullable LastPoint of(
      Endpoint standby, Staging staging, Supplier<SortedMap<String, TopicDefinition>> topics) {
    Staging.Stored stored = null;
    try {
      stored = staging.lastPoint();
      if (stored == null) {
        return null;
      }
      var replay = new PointReplay(staging, stored, topics.get());
      return new Readable(replay, replay.preview(standby));
    } catch (ToolFailure failure) {
      if (failure.code() != ErrorCode.CORRUPT_MESSAGE) {
        throw failure;
      }
      return new Damaged(stored == null ? StagedPoint.DEFAULT : stored.point());
    }
  }
}
