package barnabas.replica.common;

import barnabas.log.PartitionLog;
import barnabas.log.retention.Hold;
import barnabas.metadata.image.PartitionId;
import barnabas.replica.model.HoldState;
import barnabas.replica.model.Leadership;
import barnabas.replica.model.PartitionCounts;
import barnabas.replica.model.PartitionListener;
import barnabas.replica.model.PartitionSettings;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// This broker's replica of a partition, as its leader, follower and repair code see it. Used on
/// the partition's loop.
public interface LocalReplica {
  /// The error for requests after [#failAfterBug].
  Refusal APPEND_BUG =
      new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, "an append failed with an internal error");

  PartitionId id();

  String topic();

  /// The name for logs, such as `orders-3`.
  default String name() {
    return topic() + "-" + id().index();
  }

  PartitionSettings settings();

  Leadership leadership();

  PartitionCounts counts();

  /// The records that retention and compaction must keep for the topic's holds.
  Hold hold();

  /// Null if the topic has had no holds since this replica was opened.
  @Nullable HoldState holds();

  /// See [HoldState#revocations].
  default int holdRevocations() {
    return holds() instanceof HoldState state ? state.revocations() : -1;
  }

  /// See `LogListener.beginRemoval`.
  default Runnable beginRemoval() {
    return holds() instanceof HoldState state ? state.beginRemoval() : () -> {};
  }

  /// The log; null until it is open, and after it has failed.
  @Nullable PartitionLog log();

  /// Whether the partition is tiered, or has been.
  default boolean isTiered() {
    return settings().tier().enabled() || !leadership().remote().isNone();
  }

  /// The partition's log start offset, which may lie before that of the replica's log.
  default long startOffset(PartitionLog log) {
    return isTiered() ? Tiers.of(this, log).startOffset() : log.startOffset();
  }

  boolean isLeading();

  /// Whether it is elected, but [Tiers#mayLead] did not hold.
  boolean awaitsRemoteLog();

  /// Runs the log's periodic work.
  void sweep();

  /// Requests the next health check, which detects operations that do not finish.
  void requestHealthCheck();

  /// Reports a failure that another replica may not have. The replica resigns from the ISR.
  void degrade(String reason);

  boolean isDegraded();

  /// The state of a damaged log's repair.
  enum RepairState {
    /// No damage is known, or the repair keeps failing although all replicas answer.
    NONE,
    /// It has not been failing for long.
    EXPECTED,
    /// It has been failing for long, but a replica that may have the batches is unavailable.
    AWAITS_DONOR
  }

  RepairState repairState();

  default boolean expectsRepair() {
    return repairState() == RepairState.EXPECTED;
  }

  /// See `Followers.match`; none unless this replica leads.
  LogComparison.Match match(int brokerId);

  /// Starts or resumes the role of the current leader epoch, if the log is ready.
  void proceed();

  /// Notifies the current role that the log start offset has changed.
  void startMoved();

  /// Takes the partition offline after an unexpected exception, which may have left any state.
  void failAfterBug(RuntimeException bug);

  /// Immutable.
  List<PartitionListener> listeners();
}
