package barnabas.log;

import barnabas.log.file.Damage;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogId;
import barnabas.log.file.LogMetadata;
import barnabas.log.producer.ProducerStates;
import barnabas.log.recovery.RecoveredLog;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The mutable state of a log, apart from its segments. Shared by the log's components; it holds no
/// reference back to them. Owned by the log's loop.
final class LogState {

  private static final Refusal SWITCHING =
      new Refusal(
          ErrorCode.NOT_LEADER_OR_FOLLOWER, "the log is being moved to another log directory");

  private final LogId id;
  private final LogOffsets offsets;
  private LogSettings settings;
  private LogListener listener;
  private LogMetadata metadata;
  private EpochHistory epochs;
  private ProducerStates producers;
  private final DamagedRanges damages;
  private final RecentReads reads = new RecentReads();
  private long purgedOffset;

  /// Why appends are rejected; normally null.
  private @Nullable Refusal closedForAppends;

  /// Why all operations are rejected: the directory is offline or the log was closed.
  private @Nullable Refusal closed;

  private boolean switching;

  LogState(RecoveredLog recovered, LogSettings settings, LogListener listener) {
    this.id = recovered.log();
    this.settings = settings;
    this.listener = listener;
    this.metadata = recovered.facts();
    this.epochs = recovered.epochs();
    this.producers = recovered.producers();
    this.damages = new DamagedRanges(recovered.damages());
    this.offsets = new LogOffsets(metadata.startOffset(), recovered.endOffset());
    purged(recovered.purgedOffset());
    offsets.committed(recovered.checkpoint().committedOffset());
  }

  LogId id() {
    return id;
  }

  /// The log's display name.
  String name() {
    return listener.name(id);
  }

  LogOffsets offsets() {
    return offsets;
  }

  LogSettings settings() {
    return settings;
  }

  void settings(LogSettings changed) {
    settings = changed;
  }

  /// The log's listener.
  LogListener listener() {
    return listener;
  }

  void listener(LogListener hearing) {
    listener = hearing;
  }

  /// The log's persistent metadata.
  LogMetadata metadata() {
    return metadata;
  }

  /// Adopts metadata that has been stored durably.
  void metadata(LogMetadata stored) {
    if (stored.generation() != metadata.generation()
        || stored.startOffset() < metadata.startOffset()) {
      throw new IllegalStateException(
          "log " + id + ": metadata regressed from " + metadata + " to " + stored);
    }
    metadata = stored;
    offsets.startsAt(stored.startOffset());
    epochs.cutBefore(stored.startOffset());
  }

  EpochHistory epochs() {
    return epochs;
  }

  ProducerStates producers() {
    return producers;
  }

  /// See [PartitionLog#lastStableOffset].
  long lastStableOffset(long highWatermark) {
    return Math.max(offsets.start(), producers.stableOffset(highWatermark));
  }

  /// See [PartitionLog#purgedOffset].
  long purgedOffset() {
    return purgedOffset;
  }

  void purged(long offset) {
    purgedOffset = Math.max(purgedOffset, offset);
    producers.closePurged(metadata.startOffset(), purgedOffset);
  }

  DamagedRanges damages() {
    return damages;
  }

  /// Records damage, unless the log is being cut, when its files differ from the in-memory state.
  void found(Damage damage) {
    if (acceptsAppends() && damage.fromOffset() < offsets.written()) {
      damages.found(damage, listener);
    }
  }

  /// Records unreadable offsets as damage, unless the cause is lack of space or file descriptors.
  void unreadable(long from, long to, IOException cause) {
    if (!ResourceExhaustion.causedBy(cause)) {
      found(new Damage(from, to, String.valueOf(cause.getMessage())));
    }
  }

  /// Why appends are rejected; null if they are accepted.
  @Nullable Refusal refusal() {
    if (closed != null) {
      return closed;
    }
    return switching ? SWITCHING : closedForAppends;
  }

  /// See [PartitionLog#isSwitching].
  boolean isSwitching() {
    return switching;
  }

  void switching(boolean now) {
    switching = now;
  }

  boolean acceptsAppends() {
    return refusal() == null;
  }

  /// Rejects appends for the duration of a cut.
  void refuseAppends(Refusal refusal) {
    closedForAppends = refusal;
  }

  /// Accepts appends again after a cut.
  void acceptAppends() {
    closedForAppends = null;
  }

  /// Why all operations are rejected; null if the log is open.
  @Nullable Refusal closed() {
    return closed;
  }

  boolean isClosed() {
    return closed != null;
  }

  /// Refuses everything from now on.
  void close(Refusal refusal) {
    closed = refusal;
  }

  /// Adopts the state recovered after a cut.
  void replace(RecoveredLog recovered, long nowNanos) {
    if (recovered.facts().generation() <= metadata.generation()) {
      throw new IllegalStateException(
          "log " + id + " was truncated, but its generation did not advance: " + recovered.facts());
    }
    metadata = recovered.facts();
    epochs = recovered.epochs();
    recovered.producers().usedAt(nowNanos);
    recovered.producers().keepAges(producers);
    producers = recovered.producers();
    purged(recovered.purgedOffset());
    offsets.cut(metadata.startOffset(), recovered.endOffset());
    damages.clear(recovered.endOffset(), Long.MAX_VALUE);
    recovered.damages().forEach(damage -> damages.found(damage, listener));
  }

  RecentReads reads() {
    return reads;
  }
}
