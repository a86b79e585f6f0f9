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

/// Prepares a log for checkpoints, one [CheckpointSnapshot] at a time, and tracks the last
/// checkpointed position. Owned by the log's loop.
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

  /// The last recovery point before the current one at which the producer state was empty.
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

  /// This log's entry in the last checkpoint.
  public Checkpoint.Entry checkpointed() {
    return checkpointed;
  }

  /// The next checkpoint entry of a replicated log, with its committed offset.
  public Checkpoint.Entry withCommitted() {
    return checkpointed.withCommittedOffset(
        Math.min(state.offsets().committed(), checkpointed.durableEnd()));
  }

  /// A recent offset, at most `limit`, at which the producer state was empty.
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

  /// Whether the log has changed since the last checkpoint.
  public boolean isDirty() {
    RecoveryPoint point = checkpointed.point();
    return state.offsets().end() != point.offset()
        || segments.active().baseOffset() != point.segmentBase();
  }

  /// Whether a snapshot is in progress.
  boolean underWay() {
    return capturing != null;
  }

  /// Syncs the log's files and stores its current recovery state, as soon as all appends so far are
  /// written.
  ///
  /// @param captured receives the entry for the checkpoint file; the previous entry if the segment
  ///   cannot be opened or the disk is full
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
            LOG.warn("{}: checkpoint skipped: cannot open the active segment", state.name(), cause);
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

  /// Continues the work that waits for writes: first syncs the closed segments, then the pending
  /// snapshot.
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

  /// Abandons the snapshot in progress, because the log has changed under it.
  void abandon() {
    Capturing pending = capturing;
    capturing = null;
    if (pending != null) {
      pending.captured.done(checkpointed);
    }
  }

  /// Drops the aborted transactions that end before an offset, from the log and from all future
  /// snapshots.
  public void forgetAbortedBefore(long offset) {
    boolean changed = state.producers().ended().forgetAbortedBefore(offset);
    if (changed && capturing != null && !capturing.started) {
      abandon();
    }
  }

  /// Abandons the snapshot in progress if its segment is deleted.
  void forget(Segment deleted) {
    if (capturing != null && capturing.segment == deleted) {
      abandon();
    }
  }

  /// Resumes from the state recovered after a cut.
  void restart(Checkpoint.Entry found) {
    checkpointed = found;
    blankOffset = 0;
    storedEpochs = List.of();
    abandon();
  }

  /// A snapshot in progress. Owned by the log's loop.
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
