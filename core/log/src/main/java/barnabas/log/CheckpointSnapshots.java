package barnabas.log;

import barnabas.log.file.BlockTable;
import barnabas.log.file.Checkpoint;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.RecoveryPoint;
import barnabas.world.Outcome;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Prepares a log for checkpoints, one [CheckpointSnapshot] after the other, and remembers how far
/// the last one went. Owned by the log's loop.
public final class CheckpointSnapshots {

  private static final Logger LOG = LoggerFactory.getLogger(CheckpointSnapshots.class);

  private final LogState state;
  private final Segments segments;
  private final AppendQueue queue;
  private final SegmentRoller roller;
  private final LogEnvironment environment;
  private Checkpoint.Entry checkpointed;
  private List<EpochHistory.Entry> storedEpochs = List.of();
  private @Nullable Capturing capturing;

  /// The last recovery point before the present one at which no producer was known.
  private long blankOffset;

  CheckpointSnapshots(
      LogState state,
      Segments segments,
      AppendQueue queue,
      SegmentRoller roller,
      LogEnvironment environment,
      Checkpoint.Entry checkpointed) {
    this.state = state;
    this.environment = environment;
    this.segments = segments;
    this.queue = queue;
    this.roller = roller;
    this.checkpointed = checkpointed;
  }

  /// What the last checkpoint says of this log.
  public Checkpoint.Entry checkpointed() {
    return checkpointed;
  }

  /// What the next checkpoint may say of a replicated log.
  public Checkpoint.Entry withCommitted() {
    return checkpointed.withCommittedOffset(
        Math.min(state.offsets().committed(), checkpointed.durableEnd()));
  }

  /// A late offset, up to `limit`, at which no producer was known.
  long blankOffset(long limit) {
    if (state.producers().isBlank() && limit >= state.offsets().committed()) {
      return limit;
    }
    return wasBlank() && checkpointed.point().offset() <= limit
        ? checkpointed.point().offset()
        : blankOffset;
  }

  private boolean wasBlank() {
    return !checkpointed.hasProducers() && checkpointed.generation() == state.facts().generation();
  }

  /// Whether there is more in the log than the last checkpoint says.
  public boolean isDirty() {
    RecoveryPoint point = checkpointed.point();
    return state.offsets().end() != point.offset()
        || segments.active().baseOffset() != point.segmentBase();
  }

  /// Whether one has begun and has not ended.
  boolean underWay() {
    return capturing != null;
  }

  /// Syncs the log's files and stores what a start needs to know of it, as it is now: as soon as
  /// all that was appended so far is written.
  ///
  /// @param captured hears the entry for the checkpoint file; the old one if the log's file can't
  ///   be opened or the disk is too full for a new one
  public void capture(Outcome<Checkpoint.Entry> captured) {
    environment.loop().requireCurrent();
    if (capturing != null || !isDirty() || !state.takesAppends()) {
      captured.done(checkpointed);
      return;
    }
    segments.open(
        segments.active(),
        cause -> {
          if (cause != null) {
            LOG.warn("{}: not checkpointed", state.name(), cause);
            captured.done(checkpointed);
          } else if (capturing != null || !state.takesAppends()) {
            captured.done(checkpointed);
          } else {
            queue.syncUnsynced();
            begin(captured);
          }
        });
  }

  private void begin(Outcome<Checkpoint.Entry> captured) {
    Segment active = segments.active();
    if (!active.isOpen()) {
      captured.done(checkpointed);
      return;
    }
    CheckpointSnapshot capture = CheckpointSnapshot.of(state, active, checkpointed, storedEpochs);
    capturing = new Capturing(capture, active, captured);
    advance();
  }

  /// Goes on with what waits for writes: closed segments are synced first, then what is being
  /// captured.
  void advance() {
    if (!roller.seal()) {
      return;
    }
    Capturing pending = capturing;
    if (pending == null
        || pending.started
        || !state.takesAppends()
        || state.offsets().written() < pending.capture.entry().point().offset()) {
      return;
    }
    pending.started = true;
    environment.runWith(
        pending.capture.file(),
        state.id().lane(),
        pending.capture::run,
        Outcome.of(
            stored -> captured(pending, stored),
            cause -> {
              if (pending == capturing) {
                pending.captured.failed(cause);
              }
            }));
  }

  private void captured(Capturing pending, boolean stored) {
    if (pending == capturing) {
      capturing = null;
      if (stored) {
        pending.table.stored(pending.blocks);
        blankOffset = wasBlank() ? checkpointed.point().offset() : blankOffset;
        checkpointed = pending.capture.entry();
        state.producers().ended().stored(pending.capture.aborted());
        LOG.debug("log {}: checkpointed up to {}", state.id(), checkpointed.point().offset());
        if (!pending.capture.epochs().isEmpty()) {
          storedEpochs = pending.capture.epochs();
        }
      }
      pending.captured.done(checkpointed);
    }
  }

  /// Gives up what is under way, because the log is not what it was.
  void abandon() {
    Capturing pending = capturing;
    capturing = null;
    if (pending != null) {
      pending.captured.done(checkpointed);
    }
  }

  /// Has the log, and each snapshot that is written from now on, forget the aborted transactions
  /// that end before an offset.
  public void forgetAbortedBefore(long offset) {
    boolean changed = state.producers().ended().forgetAbortedBefore(offset);
    if (changed && capturing != null && !capturing.started) {
      abandon();
    }
  }

  /// Gives up what is under way with a segment that is deleted.
  void forget(Segment deleted) {
    if (capturing != null && capturing.segment == deleted) {
      abandon();
    }
  }

  /// Goes on with what the files hold after a cut.
  void restart(Checkpoint.Entry found) {
    checkpointed = found;
    blankOffset = 0;
    storedEpochs = List.of();
    abandon();
  }

  /// A capture on its way. Owned by the log's loop.
  private static final class Capturing {
    private final CheckpointSnapshot capture;
    private final Segment segment;
    private final BlockTable table;
    private final int blocks;
    private final Outcome<Checkpoint.Entry> captured;
    private boolean started;

    Capturing(CheckpointSnapshot capture, Segment active, Outcome<Checkpoint.Entry> captured) {
      this.capture = capture;
      this.segment = active;
      this.table = active.blocks().table();
      this.blocks = table.count();
      this.captured = captured;
    }
  }
}
