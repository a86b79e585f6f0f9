package barnabas.copy.standby;

import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Cause;
import barnabas.copy.cluster.CopyFailure;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.log.Comparison;
import barnabas.copy.state.Point;
import barnabas.copy.state.Points;
import barnabas.metadata.schema.StagedPoint;
import barnabas.record.RecordBatch;
import barnabas.wire.ErrorCode;
import barnabas.wire.TakeStandbyPointResponse.PointPartition;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Finishes the last point of the previous copier, or gives up a point that can't be applied.
record Resumption(Claim claim, Points source) {
  /// @param point null if the standby needs a first one
  /// @param mark the source's newest one that the standby has stored
  record Result(
      Staging staging, @Nullable StagedPoint point, String mark, PointReplay.Result applied) {}

  Result run() {
    Staging staging = Staging.open(claim);
    SortedMap<String, TopicDefinition> topics = claim.site().topics();
    LastPoint last = LastPoint.of(claim.endpoint(), staging, () -> topics);
    if (last instanceof LastPoint.Readable read && !read.preview().incomplete().isEmpty()) {
      // A deposed leader may have answered.
      claim.fence(topics.values());
      last = LastPoint.of(claim.endpoint(), staging, () -> topics);
    }
    String firstMark = claim.state().source().mark();
    if (last == null) {
      if (staging.nextOffset() == 0) {
        staging.list(staging.copiedGroups(null));
      }
      return new Result(staging, null, firstMark, PointReplay.Result.NONE);
    } else if (!(last instanceof LastPoint.Readable read)) {
      requireReplaceable(last, staging, topics);
    } else if (read.preview().missingTopics() > 0) {
      throw new ToolFailure(ErrorCode.UNKNOWN_TOPIC_ID, last.fault());
    } else if (read.preview().incomplete().isEmpty()) {
      return resume(staging, read);
    }
    claim.site().report().note(last.fault() + ", so it needs a new first point");
    return new Result(
        Staging.restart(claim, staging.copiedGroups(last.point())),
        null,
        last.point().historyMark().isEmpty() ? firstMark : last.point().historyMark(),
        PointReplay.Result.NONE);
  }

  private Result resume(Staging staging, LastPoint.Readable last) {
    PointReplay.Result applied = last.replay().apply(claim, _ -> true);
    if (staging.nextOffset() > last.replay().stored().offset() + 1) {
      // Storing the point again lets the topic drop what an interrupted round has staged.
      StagedPoint again = last.point().withFirstOffset(staging.nextOffset());
      last.preview().groups().stream()
          .filter(each -> applied.refusedGroups().containsKey(each.groupId()))
          .forEach(staging::add);
      staging.store(again, RecordBatch.NONE);
    }
    return new Result(staging, last.point(), last.point().historyMark(), applied);
  }

  /// A damaged point is given up only if no replica can repair it, and the source can replace it.
  private void requireReplaceable(
      LastPoint damaged, Staging staging, SortedMap<String, TopicDefinition> topics) {
    Point present = source.take(damaged.point().historyMark());
    if (!staging.hasAllReplicas() || !present.response().obstacle().isEmpty()) {
      throw new ToolFailure(
          ErrorCode.CORRUPT_MESSAGE,
          damaged.fault() + "; waiting for all brokers of both clusters");
    }
    Map<TopicPartition, PointPartition> atSource = present.goals(topics::containsKey);
    damaged
        .unreached(
            topics.values(),
            claim.endpoint().endOffsets(TopicDefinition.partitionsOf(topics.values())))
        .forEach(
            (partition, staged) -> {
              PointPartition now = atSource.getOrDefault(partition, PointPartition.DEFAULT);
              if (now.endOffset() < staged.endOffset()
                  || now.replacedBeforeEpoch() > staged.leaderEpoch()
                  || present.history() == Comparison.Result.DIFFERENT) {
                throw new CopyFailure(
                    Cause.DAMAGED_POINT,
                    ErrorCode.CORRUPT_MESSAGE,
                    "%s, and the source may have lost its records of %s"
                        .formatted(damaged.fault(), partition));
              }
            });
  }
}
