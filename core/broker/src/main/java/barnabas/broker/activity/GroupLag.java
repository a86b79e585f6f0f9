package barnabas.broker.activity;

import barnabas.broker.measure.Lag;
import barnabas.broker.measure.LagReport;
import barnabas.coordinator.GroupSnapshot;
import barnabas.metadata.image.ClusterImage;
import barnabas.wire.DescribeActivityResponse.GroupRow;
import barnabas.wire.DescribeActivityResponse.LagRow;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A group with its lags, as of one poll. Not changed after [#allOf].
///
/// @param nowMs the wall clock at the poll
record GroupLag(GroupSnapshot group, List<Lag> lags, long nowMs, ClusterImage image) {
  /// The number of values in [#latest].
  static final int WIDTH = 2;

  /// A report's groups by id.
  static NavigableMap<String, GroupLag> allOf(LagReport report, ClusterImage image) {
    NavigableMap<String, GroupLag> groups = new TreeMap<>();
    for (GroupSnapshot group : report.groups()) {
      groups.put(group.groupId(), new GroupLag(group, new ArrayList<>(), report.nowMs(), image));
    }
    for (Lag lag : report.lags().values()) {
      GroupLag group = groups.get(lag.place().group());
      if (group != null) {
        group.lags.add(lag);
      }
    }
    return groups;
  }

  /// A committed offset beyond the end is no lag.
  static long records(Lag lag) {
    return Math.max(0, lag.records());
  }

  static LagRow row(Lag lag, long nowMs) {
    return new LagRow(
        lag.place().group(),
        lag.place().topic(),
        lag.place().partition(),
        lag.committed(),
        lag.highWatermark(),
        records(lag),
        lag.seconds(nowMs),
        lag.deletedAtMs(),
        lag.reason(),
        lag.endangered(),
        lag.lost());
  }

  /// The lag in records and in seconds. While some lags are unknown, it does not fall.
  float[] latest(@Nullable Series history) {
    long records = 0;
    double seconds = 0;
    for (Lag lag : lags) {
      records += records(lag);
      seconds = Math.max(seconds, lag.seconds(nowMs));
    }
    double[] least =
        history != null && isIncomplete(_ -> true) ? history.recentAverages(1) : new double[WIDTH];
    return new float[] {(float) Math.max(records, least[0]), (float) Math.max(seconds, least[1])};
  }

  /// Whether a partition is not visible, was skipped by the poll, or has a leader that was silent.
  private boolean isIncomplete(Predicate<String> visible) {
    long known = lags.stream().filter(lag -> visible.test(lag.place().topic())).count();
    return group.omitted() > 0
        || (known < group.positions().size()
            && known
                < group.positions().stream()
                    .filter(each -> LagReport.topicOf(each, image) != null)
                    .count());
  }

  /// Only what ListGroups shows.
  GroupRow listedRow() {
    return new GroupRow(
        group.groupId(), group.state(), -1, List.of(), 0, 0, -1, false, 0, true, false);
  }

  /// The topics in which it has offsets, in order.
  List<String> topics() {
    return group.positions().stream()
        .map(GroupSnapshot.Position::topic)
        .distinct()
        .sorted()
        .toList();
  }

  /// The totals over the visible topics.
  GroupRow row(Predicate<String> visible) {
    long records = 0;
    double seconds = 0;
    long deletedAtMs = -1;
    boolean endangered = false;
    long lost = 0;
    boolean beyondEnd = false;
    for (Lag lag : lags) {
      if (visible.test(lag.place().topic())) {
        records += records(lag);
        seconds = Math.max(seconds, lag.seconds(nowMs));
        if (lag.deletedAtMs() >= 0 && (deletedAtMs < 0 || lag.deletedAtMs() < deletedAtMs)) {
          deletedAtMs = lag.deletedAtMs();
        }
        endangered |= lag.endangered();
        lost += lag.lost();
        beyondEnd |= lag.beyondEnd();
      }
    }
    return new GroupRow(
        group.groupId(),
        group.state(),
        group.members(),
        topics().stream().filter(visible).toList(),
        records,
        seconds,
        deletedAtMs,
        endangered,
        lost,
        isIncomplete(visible),
        beyondEnd);
  }
}
