package barnabas.log;

import barnabas.log.file.Damage;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogId;
import barnabas.log.file.LogMetadata;
import barnabas.log.producer.ProducerStates;
import barnabas.log.recovery.RecoveredLog;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.world.OutOfRoom;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// What a log is at the moment, besides its segments. What works on the log holds this, and this
/// holds nothing of it. Owned by the log's loop.
final class LogState {
  private static final long READ_LATELY_NANOS = 60_000_000_000L;

  private static final Refusal SWITCHING =
      new Refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER, "being moved to another log directory");

  private final LogId id;
  private final LogOffsets offsets;
  private LogSettings settings;
  private LogListener listener;
  private LogMetadata facts;
  private EpochHistory epochs;
  private ProducerStates producers;
  private final LogDamages damages;
  private long purgedOffset;

  /// Why appends are refused; null as a rule.
  private @Nullable Refusal closedForAppends;

  /// Why everything is refused: the directory is offline or the log was closed.
  private @Nullable Refusal closed;

  private boolean switching;
  private boolean wasRead;
  private long readNanos;

  LogState(RecoveredLog recovered, LogSettings settings, LogListener listener) {
    this.id = recovered.log();
    this.settings = settings;
    this.listener = listener;
    this.facts = recovered.facts();
    this.epochs = recovered.epochs();
    this.producers = recovered.producers();
    this.damages = new LogDamages(recovered.damages());
    this.offsets = new LogOffsets(facts.startOffset(), recovered.endOffset());
    this.purgedOffset = recovered.purgedOffset();
    offsets.committed(recovered.checkpoint().committedOffset());
  }

  LogId id() {
    return id;
  }

  /// What people call it.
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

  /// Who hears of it.
  LogListener listener() {
    return listener;
  }

  void listener(LogListener hearing) {
    listener = hearing;
  }

  /// What its folder says of it.
  LogMetadata facts() {
    return facts;
  }

  /// Takes facts that are durable.
  void facts(LogMetadata stored) {
    if (stored.generation() != facts.generation() || stored.startOffset() < facts.startOffset()) {
      throw new IllegalStateException("log " + id + " goes back from " + facts + " to " + stored);
    }
    facts = stored;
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
  }

  LogDamages damages() {
    return damages;
  }

  /// Notes damage, unless the log is being cut: then its files are not what is known of them.
  void found(Damage damage) {
    if (takesAppends() && damage.fromOffset() < offsets.written()) {
      damages.found(damage, listener);
    }
  }

  /// Notes offsets that can't be read, unless that is for want of room.
  void unreadable(long from, long to, IOException cause) {
    if (!OutOfRoom.causedBy(cause)) {
      found(new Damage(from, to, String.valueOf(cause.getMessage())));
    }
  }

  /// Why no appends are taken, null if they are.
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

  boolean takesAppends() {
    return refusal() == null;
  }

  /// Refuses appends, for the time of a cut.
  void refuseAppends(Refusal refusal) {
    closedForAppends = refusal;
  }

  /// Takes appends again after a cut.
  void takeAppends() {
    closedForAppends = null;
  }

  /// Why everything is refused, null if it isn't.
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

  /// Takes what the files hold after a cut.
  void replace(RecoveredLog recovered, long nowNanos) {
    if (recovered.facts().generation() <= facts.generation()) {
      throw new IllegalStateException("log " + id + " was cut, and has " + recovered.facts());
    }
    facts = recovered.facts();
    epochs = recovered.epochs();
    recovered.producers().usedAt(nowNanos);
    recovered.producers().keepAges(producers);
    producers = recovered.producers();
    offsets.cut(facts.startOffset(), recovered.endOffset());
    damages.clear(recovered.endOffset(), Long.MAX_VALUE);
    recovered.damages().forEach(damage -> damages.found(damage, listener));
  }

  /// Notes that records are read.
  void read(long nowNanos) {
    wasRead = true;
    readNanos = nowNanos;
  }

  boolean wasReadLately(long nowNanos) {
    return wasRead && nowNanos - readNanos < READ_LATELY_NANOS;
  }
}
