package barnabas.coordinator.state;

/// Upper estimates of the memory that stored state takes.
public final class StoredSize {
  private static final int GROUP_BYTES = 500;
  private static final int OFFSET_BYTES = 200;
  private static final int BYTES_PER_CHAR = 2;

  private StoredSize() {}

  public static long ofGroup(String groupId) {
    return GROUP_BYTES + (long) BYTES_PER_CHAR * groupId.length();
  }

  static long of(CommittedOffset offset) {
    return OFFSET_BYTES + (long) BYTES_PER_CHAR * offset.metadata().length();
  }

  /// Enough for the offset once it counts, also if it is its group's first.
  public static long ofPending(String groupId, CommittedOffset offset) {
    return ofGroup(groupId) + of(offset);
  }
}
