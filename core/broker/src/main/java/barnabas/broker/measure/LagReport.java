package barnabas.broker.measure;

import barnabas.coordinator.GroupSnapshot;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Topic;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A snapshot of the lag of consumer groups. Immutable.
///
/// @param groups the groups that this broker coordinates
/// @param lags one for each partition in which a group has committed an offset
/// @param leftOut the number of further lags that the poll skipped
/// @param nowMs the wall clock at that moment
/// @param nanos the asking loop's monotonic clock at that moment
/// @param lostRecords the records that retention has deleted, since startup, before groups had read
///   them
public record LagReport(
    List<GroupSnapshot> groups,
    Map<Lag.Place, Lag> lags,
    int leftOut,
    long nowMs,
    long nanos,
    long lostRecords) {

  static final LagReport NONE = new LagReport(List.of(), Map.of(), 0, 0, 0, 0);

  /// Null if the position's partition no longer exists.
  public static @Nullable Topic topicOf(GroupSnapshot.Position position, ClusterImage image) {
    Topic topic = image.topic(position.topic());
    boolean exists =
        topic != null
            && (position.topicId().isZero() || position.topicId().equals(topic.id()))
            && position.partition() >= 0
            && position.partition() < topic.partitions().size();
    return exists ? topic : null;
  }

  LagReport withLost(long records) {
    return new LagReport(groups, lags, leftOut, nowMs, nanos, records);
  }

  /// The lags whose unread records retention will soon delete.
  public List<Lag> endangered() {
    return lags.values().stream().filter(Lag::endangered).toList();
  }
}
