package barnabas.quorum.raft;

/// One entry of the log. The first has index 1.
public record LogEntry(long index, int term, Operation operation) {
  /// An upper bound on the file overhead of an entry and its group.
  public static final int OVERHEAD_BYTES = 64;

  /// The approximate size in a file or a message.
  public int sizeBytes() {
    return OVERHEAD_BYTES
        + (operation instanceof Operation.Proposed proposed ? proposed.bytes().remaining() : 0);
  }
}
