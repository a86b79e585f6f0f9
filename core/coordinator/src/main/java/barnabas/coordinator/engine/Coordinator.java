package barnabas.coordinator.engine;

import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A coordinator of any kind, as the owner of its partition sees it. Owned by that partition's
/// loop.
public interface Coordinator {
  /// Reads the state from the log. Meanwhile everything is refused with
  /// COORDINATOR_LOAD_IN_PROGRESS.
  ///
  /// @param loaded hears null once requests are taken, or why not; nothing if [#lost] comes first
  void load(Consumer<@Nullable Refusal> loaded);

  /// Whether the state is loaded and requests are taken.
  boolean isOpen();

  /// Says that the log is committed up to `offset`: answers that waited for it leave.
  void committed(long offset);

  /// Says that a producer's marker was appended to the log, before `endOffset`.
  void marked(long producerId, boolean committed, long endOffset);

  /// Says that this broker leads the partition no more, or that what was appended may be lost.
  /// Everybody who waits is refused and all is forgotten, until [#load].
  void lost(Refusal refusal);

  /// The partition of an internal topic that a group or a transactional id belongs to. Tools
  /// compute it too, so it is Kafka's: the absolute value of the name's hash, where the one that
  /// has none is 0.
  ///
  /// @param partitions how many there are, 1 or more
  static int partitionFor(String key, int partitions) {
    int hash = key.hashCode();
    return (hash == Integer.MIN_VALUE ? 0 : Math.abs(hash)) % partitions;
  }

  /// The error code by which clients hear of a refusal by the log.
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
      // Everything else that a log may say passes: the client looks for its coordinator and
      // retries.
      default -> ErrorCode.COORDINATOR_NOT_AVAILABLE;
    };
  }
}
