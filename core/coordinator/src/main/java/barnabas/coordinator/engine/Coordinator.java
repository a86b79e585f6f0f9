package barnabas.coordinator.engine;

import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The lifecycle of a group or transaction coordinator, driven by the owner of its partition. Owned
/// by that partition's loop.
public interface Coordinator {
  /// Loads the state from the log. Meanwhile all requests get COORDINATOR_LOAD_IN_PROGRESS.
  ///
  /// @param loaded called with null on success, or with the error; not called if [#lost] comes
  ///   first
  void load(Consumer<@Nullable Refusal> loaded);

  /// Whether the state is loaded and requests are accepted.
  boolean isOpen();

  /// Reports that the log is committed up to `offset`, which releases the responses that waited for
  /// it.
  void committed(long offset);

  /// Reports that a producer's marker was appended to the log, before `endOffset`.
  void marked(long producerId, boolean committed, long endOffset);

  /// Reports that this broker no longer leads the partition, or that appended records may be lost.
  /// All waiting requests fail and the state is dropped, until [#load].
  void lost(Refusal refusal);

  /// The partition of an internal topic for a group id or transactional id. Tools compute it too,
  /// so it matches Kafka: the absolute value of the hash code, or 0 for `Integer.MIN_VALUE`.
  ///
  /// @param partitions the partition count, 1 or more
  static int partitionFor(String key, int partitions) {
    int hash = key.hashCode();
    return (hash == Integer.MIN_VALUE ? 0 : Math.abs(hash)) % partitions;
  }

  /// Maps an error of the log to the error code for clients.
  static ErrorCode errorOf(Refusal refusal) {
    return switch (refusal.code()) {
      case COORDINATOR_LOAD_IN_PROGRESS,
          COORDINATOR_NOT_AVAILABLE,
          NOT_COORDINATOR,
          UNKNOWN_SERVER_ERROR ->
          refusal.code();
      case NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR, FENCED_LEADER_EPOCH ->
          ErrorCode.NOT_COORDINATOR;
      case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE -> ErrorCode.MESSAGE_TOO_LARGE;
      // All other errors are transient: the client finds its coordinator again and retries.
      default -> ErrorCode.COORDINATOR_NOT_AVAILABLE;
    };
  }
}
