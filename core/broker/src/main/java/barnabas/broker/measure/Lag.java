package barnabas.broker.measure;

import barnabas.wire.Uuid;

/// A snapshot of a consumer group's lag in one partition. Immutable.
///
/// @param committed the group's committed offset
/// @param startOffset the log start offset
/// @param highWatermark the end of the readable records
/// @param oldest the oldest retained record that the group has not read
/// @param deletedAtMs the estimated wall-clock time at which retention deletes that record; -1 if
///   no deletion is expected
/// @param reason the config that will delete it, such as `retention.ms=3600000`; empty if there is
///   no record
/// @param endangered whether that deletion is near
/// @param appendedBytes the bytes appended to the partition so far
/// @param finished the records after the committed offset that a share group has finished
/// @param needed false if the group's members have moved on to other topics, and it is no hold
public record Lag(
    Place place,
    long committed,
    long startOffset,
    long highWatermark,
    OldestUnread oldest,
    long deletedAtMs,
    String reason,
    boolean endangered,
    long appendedBytes,
    long finished,
    boolean needed) {

  /// A group and a partition.
  public record Place(String group, String topic, Uuid topicId, int partition) {
    @Override
    public String toString() {
      return "group " + group + " in " + topic + "-" + partition;
    }
  }

  /// The number of retained records that the group has not read; negative if its committed offset
  /// is beyond the end.
  public long records() {
    long behind = highWatermark - oldest.offset();
    return finished == 0 ? behind : Math.max(0, behind - finished);
  }

  /// Whether the committed offset is beyond the end, as after a topic was restored or recreated.
  public boolean beyondEnd() {
    return committed > highWatermark;
  }

  /// The age of the oldest unread record; 0 if the group has read everything.
  public double seconds(long nowMs) {
    long oldestMs = oldest.timestampMs();
    return records() <= 0 || oldestMs < 0 ? 0 : Math.max(0, nowMs - oldestMs) / 1_000.0;
  }

  /// Records that were deleted, though the group had not read them.
  public long lost() {
    return needed ? Math.max(0, startOffset - Math.max(0, committed)) : 0;
  }
}
