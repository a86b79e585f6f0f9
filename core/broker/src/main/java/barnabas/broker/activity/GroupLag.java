package barnabas.broker.activity;

import barnabas.broker.measure.Lag;
import barnabas.broker.measure.LagReport;
import barnabas.coordinator.GroupSnapshot;
import barnabas.wire.DescribeActivityResponse.GroupRow;
import barnabas.wire.DescribeActivityResponse.LagRow;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// A group with its lags, as of one poll. Not changed after [#allOf].
///
/// @param nowMs the wall clock at the poll
record GroupLag(GroupSnapshot group, List<Lag> lags, long nowMs) {
  /// The number of values in [#latest].
  static final int WIDTH = 2;

  /// A report's groups by id.
  static NavigableMap<String, GroupLag> allOf(LagReport report) {
    NavigableMap<String, GroupLag> groups = new TreeMap<>();
    for (GroupSnapshot group : report.groups()) {
      groups.put(group.groupId(), new GroupLag(group, new ArrayList<>(), report.nowMs()));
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

  /// The lag in records and in seconds.
  float[] latest() {
    long records = 0;
    double seconds = 0;
    for (Lag lag : lags) {
      records += records(lag);
      seconds = Math.max(seconds, lag.seconds(nowMs));
    }
    return new float[] {(float) records, (float) seconds};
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
    for (Lag lag : lags) {
      if (visible.test(lag.place().topic())) {
        records += records(lag);
        seconds = Math.max(seconds, lag.seconds(nowMs));
        if (lag.deletedAtMs() >= 0 && (deletedAtMs < 0 || lag.deletedAtMs() < deletedAtMs)) {
          deletedAtMs = lag.deletedAtMs();
        }
        endangered |= lag.endangered();
        lost += lag.lost();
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
        lost);
  }
}
