package barnabas.replica;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A batch that somebody wants at the end of a partition.
///
/// @param records the batch as it was received; it is written into, and must stay as it is until
///   the answer says that its bytes are free
/// @param acks -1 to wait for all in-sync replicas, 1 for the leader, 0 for nobody: then the answer
///   only says that the bytes are free
/// @param timeoutMs how long to wait for the high watermark with acks=-1
/// @param zstd whether the client may compress with zstd
/// @param slot a number of the caller's, given back with the answer
/// @param verifier asks the coordinator of a transactional batch; null if there is none
public record AppendRequest(
    ByteBuffer records,
    short acks,
    int timeoutMs,
    boolean zstd,
    int slot,
    AppendListener listener,
    @Nullable Verifier verifier) {

  /// Waits for all in-sync replicas.
  public static final short ACKS_ALL = -1;

  /// Waits for the leader alone.
  public static final short ACKS_LEADER = 1;

  /// Waits for nobody.
  public static final short ACKS_NONE = 0;

  /// An append outside of any transaction.
  public AppendRequest(
      ByteBuffer records,
      short acks,
      int timeoutMs,
      boolean zstd,
      int slot,
      AppendListener listener) {
    this(records, acks, timeoutMs, zstd, slot, listener, null);
  }

  /// The same append with another listener.
  public AppendRequest heardBy(AppendListener other) {
    return new AppendRequest(records, acks, timeoutMs, zstd, slot, other, verifier);
  }

  void answer(AppendAnswer answer) {
    listener.appended(slot, answer);
  }
}
