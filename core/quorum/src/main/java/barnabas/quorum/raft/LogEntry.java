package barnabas.quorum.raft;

/// One entry of the log. The first has index 1.
public record LogEntry(long index, int term, Operation operation) {
  /// More than what an entry and its group take in the file, besides the proposed bytes.
  public static final int OVERHEAD_BYTES = 64;

  /// About what it takes in a file or a message.
  public int sizeBytes() {
    return OVERHEAD_BYTES
        + (operation instanceof Operation.Proposed proposed ? proposed.bytes().remaining() : 0);
  }
}
