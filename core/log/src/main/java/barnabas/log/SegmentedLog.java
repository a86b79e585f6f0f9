package barnabas.log;

import barnabas.log.file.Damage;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.SegmentExtent;
import barnabas.log.file.SegmentTimes;
import barnabas.log.recovery.RecoveredLog;
import barnabas.log.retention.Hold;
import barnabas.log.retention.SegmentRetentionInfo;
import barnabas.wire.Refusal;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.List;

/// The components of a log whose files are loaded, and their interface for checkpoints, compaction,
/// scrubbing, repair and directory moves. Used on the log's loop.
///
/// The state is in [LogState] and [Segments], and each activity is a separate class that operates
/// on them.
public final class SegmentedLog extends LogContent {
  private final LogEnvironment environment;
  private final LogState state;
  private final Segments segments;
  private final LogReader reader;
  private final AppendQueue queue;
  private final SegmentRoller roller;
  private final CheckpointSnapshots snapshots;
  private final SegmentCloser closer;
  private final LogChanges changes;
  private final LogMaintenance sweep;
  private final LogAppends appends;
  private boolean compacting;

  SegmentedLog(RecoveredLog recovered, LogState state, LogEnvironment environment) {
    super(state.offsets());
    this.environment = environment;
    this.state = state;
    this.segments = new Segments(state, environment, recovered.segments(), this::release);
    this.reader = new LogReader(state, segments, environment);
    var notes = new DurableEndNotes(state, environment, this::checkpointedOffset);
    this.queue = new AppendQueue(state, segments, environment, notes, new QueueListener());
    this.roller = new SegmentRoller(state, segments, queue, environment, this::advance);
    this.snapshots =
        new CheckpointSnapshots(
            state, segments, queue, roller, environment, recovered.checkpoint());
    this.closer = new SegmentCloser(state, segments, queue, roller, snapshots, environment);
    this.changes = new LogChanges(state, segments, queue, roller, snapshots, closer, environment);
    this.sweep = new LogMaintenance(state, segments, queue, roller, closer, changes, environment);
    this.appends = new LogAppends(state, segments, queue, roller, environment);
    queue.adopt(recovered.backlogs());
  }

  private long checkpointedOffset() {
    return snapshots.checkpointed().durableEnd();
  }

  @Override
  long sizeBytes() {
    return segments.sizeBytes();
  }

  @Override
  int segmentCount() {
    return segments.count();
  }

  @Override
  EpochHistory epochs() {
    return state.epochs();
  }

  @Override
  long purgedOffset() {
    return state.purgedOffset();
  }

  @Override
  SegmentRetentionInfo retentionInfoOf(long offset) {
    return segments.retentionInfoOf(offset);
  }

  @Override
  long lastStableOffset(long highWatermark) {
    return state.lastStableOffset(highWatermark);
  }

  @Override
  List<Damage> damages() {
    return state.damages().from(offsets.start());
  }

  public LogEnvironment environment() {
    return environment;
  }

  SegmentRoller roller() {
    return roller;
  }

  /// The log's interface for checkpoints.
  public CheckpointSnapshots snapshots() {
    return snapshots;
  }

  /// Starts a scrub of the log's closed blocks.
  public LogScrub scrub() {
    environment.loop().requireCurrent();
    return new LogScrub(state, segments, closer, reader);
  }

  /// The log's interface for one repair attempt.
  public RepairAccess repairAccess() {
    return new RepairAccess(state, segments, roller, changes, environment);
  }

  /// Begins a move to another directory.
  public MoveAccess moveAccess() {
    return new MoveAccess(state, segments, queue, roller, snapshots, changes, sweep, environment);
  }

  /// The log's persistent metadata.
  public LogMetadata metadata() {
    return state.metadata();
  }

  /// Its files, for compaction.
  public Segments segments() {
    return segments;
  }

  /// The last stable offset at the last sweep.
  public long sweptStableOffset() {
    return sweep.stableOffset();
  }

  /// The offset that all replicas had reached at the last sweep.
  public long fullyReplicatedOffset() {
    return sweep.fullyReplicatedOffset();
  }

  /// The hold on the log's tombstones.
  public Hold tombstoneHold() {
    return state().listener().hold().onDisk(0).ofSize(sizeBytes()).purgedBefore(purgedOffset());
  }

  /// See [LogListener#beginRemoval].
  public Runnable beginRemoval() {
    return state().listener().beginRemoval();
  }

  /// Durably allows the segments that start before an offset to be rewritten; see
  /// [LogChanges#freeBefore].
  public void freeBefore(long offset, Outcome<Boolean> freed) {
    changes.freeBefore(offset, freed);
  }

  /// Notes the beginning or the end of a compaction pass.
  public void compacting(boolean running) {
    compacting = running;
  }

  @Override
  boolean isCompacting() {
    return compacting;
  }

  /// Prepares the replacement of adjacent segments with their compacted copy.
  public SegmentReplacement replacement(List<Segment> old, SegmentExtent copy, SegmentTimes times) {
    return new SegmentReplacement(state, segments, closer, environment, old, copy, times);
  }

  /// Takes the directory offline, unless the log was closed meanwhile.
  public void diskFailed(IOException cause) {
    environment.failed(state, cause);
  }

  LogState state() {
    return state;
  }

  LogReader reader() {
    return reader;
  }

  AppendQueue queue() {
    return queue;
  }

  LogAppends appends() {
    return appends;
  }

  LogChanges changes() {
    return changes;
  }

  LogMaintenance maintenance() {
    return sweep;
  }

  LogUnloading unloading() {
    return new LogUnloading(state, segments, queue, roller, snapshots, changes, sweep, environment);
  }

  @Override
  void settings(LogSettings changed) {
    LogSettings before = state.settings();
    state.settings(changed);
    queue.settingsChanged(before);
  }

  @Override
  void listener(LogListener changed) {
    state.listener(changed);
  }

  @Override
  boolean isSmall() {
    return false;
  }

  @Override
  boolean needsRepair() {
    return !damages().isEmpty() || state.producers().missed() != null;
  }

  @Override
  boolean isSwitching() {
    return state.isSwitching();
  }

  @Override
  void suspect(long offset, long writtenOffset) {
    segments.holding(offset).markUnverified(offset, writtenOffset);
  }

  @Override
  void sweep(long highWatermark, long fullyReplicatedOffset) {
    maintenance().run(highWatermark, fullyReplicatedOffset);
  }

  @Override
  void checkRetentionSoon() {
    maintenance().checkSoon();
  }

  @Override
  void syncFiles() {
    queue.syncFiles();
  }

  @Override
  void close(Refusal refusal) {
    state.close(refusal);
    queue.stop();
    snapshots.abandon();
    segments.closeAll();
    changes.closed(refusal);
  }

  private void release(Segment segment, Runnable ended) {
    closer.release(segment, ended);
  }

  private void advance() {
    snapshots.advance();
  }

  /// Reacts to the append queue's progress.
  private final class QueueListener implements AppendQueue.Listener {
    @Override
    public void written() {
      state.listener().written(state.offsets().written());
    }

    @Override
    public void flushed() {
      snapshots.advance();
    }

    @Override
    public void damaged(long fromOffset, long toOffset) {
      Loop loop = environment.loop();
      Runnable check = () -> scrub().all(fromOffset, toOffset, loop);
      // A scrub reads only blocks that are wholly stored.
      loop.post(() -> queue.flush(check, Outcome.of(_ -> {}, _ -> check.run())));
    }

    @Override
    public void stalled() {
      snapshots.abandon();
    }

    @Override
    public void diskFull(Append append, IOException cause) {
      changes.undo(append, cause);
    }
  }
}
