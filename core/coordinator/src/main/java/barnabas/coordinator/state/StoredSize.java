package barnabas.coordinator.state;

/// Upper estimates of the memory that stored state takes.
public final class StoredSize {
  private static final int GROUP_BYTES = 500;
  private static final int EMPTY_GROUP_BYTES = 250;
  private static final int OFFSETS_BYTES = 150;
  private static final int TOPIC_BYTES = 170;
  private static final int OFFSET_BYTES = 64;
  private static final int PENDING_OFFSET_BYTES = 200;
  private static final int STRING_BYTES = 48;
  private static final int BYTES_PER_CHAR = 2;

  private StoredSize() {}

  /// Enough for a group of any protocol.
  public static long ofGroup(String groupId) {
    return GROUP_BYTES + (long) BYTES_PER_CHAR * groupId.length();
  }

  /// A group of the classic or the consumer protocol, without members and offsets.
  static long ofEmptyGroup(String groupId) {
    return EMPTY_GROUP_BYTES + (long) BYTES_PER_CHAR * groupId.length();
  }

  /// The heap that a group's first offset adds.
  static long ofOffsets(String groupId) {
    return OFFSETS_BYTES + (long) BYTES_PER_CHAR * groupId.length();
  }

  /// The heap that a group's first offset in a topic adds. Topic names are ASCII.
  static long ofTopic(String topic) {
    return (long) TOPIC_BYTES + topic.length();
  }

  static long of(CommittedOffset offset) {
    long length = offset.metadata().length();
    return OFFSET_BYTES + (length == 0 ? 0 : STRING_BYTES + BYTES_PER_CHAR * length);
  }

  /// Enough for the offset once it counts, also if it is its group's first.
  public static long ofPending(String groupId, CommittedOffset offset) {
    return ofGroup(groupId)
        + PENDING_OFFSET_BYTES
        + (long) BYTES_PER_CHAR * offset.metadata().length();
  }
}
