package barnabas.log;

import barnabas.log.file.Damage;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogId;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.SegmentFacts;
import barnabas.log.file.SegmentTimes;
import barnabas.log.producer.AbortedTransaction;
import barnabas.log.producer.ProducerStates;
import barnabas.log.recovery.RecoveredLog;
import barnabas.wire.Refusal;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The log of one partition: batches in the order of their offsets, in segments. Owned by the
/// partition's loop; every method is called there.
///
/// Three ends move forward one behind the other: [#endOffset], the next offset to be given;
/// [#writtenOffset], up to which records can be read; [#syncedOffset], up to which they are on the
/// disk. The settings say which of the last two is [#safeOffset], which the [LogListener] hears.
///
/// What the log is lies in a [LogState] and in [Segments]; each activity of the log is a class that
/// works on these. The log makes them all, and hands calls on.
public final class PartitionLog {

  private final LogEnvironment environment;
  private final LogState state;
  private final LogOffsets offsets;
  private final Segments segments;
  private final LogReader reader;
  private final AppendQueue queue;
  private final SegmentRoller roller;
  private final CheckpointSnapshots captures;
  private final SegmentCloser closer;
  private final LogChanges changes;
  private final LogSweep sweep;
  private final LogAppends appends;

  public PartitionLog(
      RecoveredLog recovered,
      LogSettings settings,
      LogEnvironment environment,
      LogListener listener) {
    this.environment = environment;
    this.state = new LogState(recovered, settings, listener);
    this.offsets = state.offsets();
    this.segments = new Segments(state, environment, recovered.segments(), this::release);
    this.reader = new LogReader(state, segments, environment);
    this.queue = new AppendQueue(state, segments, environment, new QueueListener());
    this.roller = new SegmentRoller(state, segments, queue, environment, this::advance);
    this.captures =
        new CheckpointSnapshots(
            state, segments, queue, roller, environment, recovered.checkpoint());
    this.closer = new SegmentCloser(state, segments, queue, roller, captures, environment);
    this.changes = new LogChanges(state, segments, queue, roller, captures, closer, environment);
    this.sweep = new LogSweep(state, segments, queue, roller, closer, changes, environment);
    this.appends = new LogAppends(state, segments, queue, roller, environment);
    state.producers().usedAt(environment.loop().nanos());
  }

  public LogId id() {
    return state.id();
  }

  /// What people call it.
  public String name() {
    return state.name();
  }

  /// The path of its log directory.
  public String directory() {
    return environment.disk().path();
  }

  /// The first offset that may be read.
  public long startOffset() {
    return offsets.start();
  }

  /// The offset that the next record gets.
  public long endOffset() {
    return offsets.end();
  }

  /// Up to where records are in their files.
  public long writtenOffset() {
    return offsets.written();
  }

  /// Up to where records are durable.
  public long syncedOffset() {
    return offsets.synced();
  }

  /// Up to where records stay, whatever happens to the process: they are synced, or, in a relaxed
  /// log, in the page cache. Goes back only with a truncation.
  public long safeOffset() {
    return offsets.safe();
  }

  /// The offset before which every transaction has a marker below the high watermark; never before
  /// the log's start.
  public long lastStableOffset(long highWatermark) {
    return state.lastStableOffset(highWatermark);
  }

  /// The leader epochs that wrote it. Read only.
  public EpochHistory epochs() {
    return state.epochs();
  }

  /// What is known of its producers. Ask [ProducerStates#decide] before an append; the append notes
  /// the batch.
  public ProducerStates producers() {
    return state.producers();
  }

  /// Bytes of its segments.
  public long sizeBytes() {
    return segments.sizeBytes();
  }

  /// How many segments it has.
  public int segmentCount() {
    return segments.count();
  }

  /// What retention looks at where the record of an offset lies.
  public SegmentFate fateOf(long offset) {
    return segments.fateOf(offset);
  }

  /// Records that were found unreadable since the log was opened, and are not repaired.
  public List<Damage> damages() {
    return state.damages().from(offsets.start());
  }

  public LogSettings settings() {
    return state.settings();
  }

  /// Changes the settings. What a relaxed log has unsynced is synced first when it becomes a synced
  /// one.
  public void settings(LogSettings changed) {
    environment.loop().requireCurrent();
    LogSettings before = state.settings();
    state.settings(changed);
    queue.settingsChanged(before);
  }

  /// Sets who hears of this log from now on.
  public void listen(LogListener hearing) {
    environment.loop().requireCurrent();
    state.listener(hearing);
  }

  /// Whether appends are taken: not while what found no space is undone, nor after a failure.
  public boolean takesAppends() {
    return state.takesAppends();
  }

  /// Why no appends are taken at the moment, null if they are. While there is a reason, the
  /// producers' state may hold what is being undone, and nothing is to be decided by it.
  public @Nullable Refusal refusal() {
    return state.refusal();
  }

  /// Appends whole batches that carry their offsets, from [#endOffset] on without a gap, and their
  /// leader epochs already. The bytes stay untouched until the synced offset, or in a relaxed log
  /// the written offset, has passed them.
  public AppendResult append(ByteBuffer batches) {
    environment.loop().requireCurrent();
    return appends.append(batches);
  }

  /// Appends what a read of the leader's log gave from [#endOffset] on. Damaged batches, and those
  /// that don't continue the log, are refused with CORRUPT_MESSAGE. A placeholder may begin before
  /// the end; another batch that does is refused with OFFSET_OUT_OF_RANGE.
  ///
  /// @param released runs once in every case, when the bytes are free; possibly before this call
  ///   returns
  public AppendResult appendCopied(ByteBuffer batches, Runnable released) {
    environment.loop().requireCurrent();
    return appends.appendCopied(batches, released);
  }

  /// Reads whole batches from the one that holds `offset` on.
  ///
  /// @param maxBytes how much at most
  /// @param limitOffset records at or behind it are not given, such as a high watermark
  /// @param firstWhole whether the first batch is given though it is larger than `maxBytes`
  /// @param result called once, possibly before this call returns
  public void read(
      long offset,
      int maxBytes,
      long limitOffset,
      boolean firstWhole,
      Consumer<ReadResult> result) {
    environment.loop().requireCurrent();
    Refusal closed = state.closed();
    if (closed != null) {
      result.accept(new ReadResult.Refused(closed));
    } else if (offset < offsets.start() || offset > offsets.end()) {
      result.accept(new ReadResult.OutOfRange());
    } else {
      long limit = Math.min(limitOffset, offsets.written());
      if (offset >= limit) {
        result.accept(LogReader.nothingAt(offset));
      } else {
        reader.read(new ReadPlan.Wanted(offset, maxBytes, limit, firstWhole), result);
      }
    }
  }

  /// Reads as [#read] does with a whole first batch, up to the last stable offset.
  ///
  /// @param result also gets the aborted transactions that reach into what was read
  public void readStable(
      long offset,
      int maxBytes,
      long highWatermark,
      BiConsumer<ReadResult, List<AbortedTransaction>> result) {
    new StableRead(this, reader, offset, maxBytes, result).run(lastStableOffset(highWatermark));
  }

  /// Finds the first record at or behind the log's start whose timestamp is `timestampMs` or later.
  ///
  /// @param limitOffset records at or behind it don't count
  public void findTimestamp(long timestampMs, long limitOffset, Outcome<Found> outcome) {
    find(TimestampSearch.Kind.FIRST_FROM, timestampMs, limitOffset, outcome);
  }

  /// Finds the first record with the largest timestamp of all.
  ///
  /// @param limitOffset records at or behind it don't count
  public void findMaxTimestamp(long limitOffset, Outcome<Found> outcome) {
    find(TimestampSearch.Kind.LARGEST, 0, limitOffset, outcome);
  }

  private void find(
      TimestampSearch.Kind kind, long timestampMs, long limitOffset, Outcome<Found> outcome) {
    if (isRefused(outcome)) {
      return;
    }
    segments.look(
        () -> {
          long limit = Math.min(limitOffset, offsets.written());
          return TimestampSearch.of(
                  id(), segments.list(), kind, timestampMs, offsets.start(), limit)
              ::run;
        },
        Outcome.of(found -> outcome.done(located(found)), outcome::failed));
  }

  private Found located(TimestampSearch.Hit hit) {
    return hit == TimestampSearch.NOTHING
        ? new Found(-1, -1, EpochHistory.NONE)
        : new Found(hit.timestampMs(), hit.offset(), state.epochs().epochAt(hit.offset()));
  }

  /// A record found by its timestamp; all -1 if there is none.
  public record Found(long timestampMs, long offset, int leaderEpoch) {}

  /// Gives up the records before `offset`, durably. An offset at or before the start changes
  /// nothing.
  ///
  /// @param deleted hears the log's start offset once it is durable
  public void deleteRecordsBefore(long offset, Outcome<Long> deleted) {
    if (isRefused(deleted)) {
      return;
    }
    if (offset > offsets.safe()) {
      throw new IllegalArgumentException(offset + " lies behind what is safe: " + offsets);
    }
    if (offset <= offsets.start()) {
      deleted.done(offsets.start());
    } else {
      changes.moveStart(offset, deleted);
    }
  }

  /// Cuts the log so that it ends at `offset`, or before the batch that holds it. Appends are
  /// refused until that is done. Before the log's start, it is [#restartAt].
  ///
  /// @param truncated hears the new end
  public void truncate(long offset, Outcome<Long> truncated) {
    if (isRefused(truncated)) {
      return;
    }
    if (offset >= offsets.end() && state.takesAppends()) {
      truncated.done(offsets.end());
    } else {
      changes.truncate(offset, truncated);
    }
  }

  /// Drops all records, epochs and producers, durably: the log is empty and begins at `offset`.
  /// Appends are refused until that is done.
  public void restartAt(long offset, Outcome<Long> restarted) {
    if (!isRefused(restarted)) {
      changes.restartAt(offset, restarted);
    }
  }

  private boolean isRefused(Outcome<?> outcome) {
    environment.loop().requireCurrent();
    Refusal closed = state.closed();
    if (closed != null) {
      outcome.failed(new IOException(closed.reason()));
    }
    return closed != null;
  }

  /// Deletes what retention no longer wants, closes files that nobody uses and forgets producers:
  /// called every few seconds.
  ///
  /// @param highWatermark records at or behind it stay
  /// @param everywhereOffset all replicas have the log up to there; tombstones and markers at or
  ///   behind it stay
  public void sweep(long highWatermark, long everywhereOffset) {
    environment.loop().requireCurrent();
    if (!state.isClosed()) {
      sweep.run(highWatermark, everywhereOffset);
    }
  }

  /// The same for a log without other replicas.
  public void sweep(long highWatermark) {
    sweep(highWatermark, Long.MAX_VALUE);
  }

  /// Notes a high watermark for [#committedHint].
  public void noteCommitted(long highWatermark) {
    offsets.committed(highWatermark);
  }

  /// An earlier high watermark, between the start and the safe offset. Checkpoints keep that of a
  /// replicated log.
  public long committedHint() {
    return offsets.committed();
  }

  /// The offset behind the last tombstone or marker that compaction has removed, here or in a log
  /// that this one was copied from. A replica that ends before it can't go on from this log: it
  /// would keep what they deleted.
  public long purgedOffset() {
    return state.purgedOffset();
  }

  /// Raises [#purgedOffset].
  public void notePurged(long offset) {
    if (offset > state.purgedOffset()) {
      state.purged(offset);
      sweep.storePurged();
    }
  }

  /// Checks the batches from an offset on anew before they are served again: they arrived damaged
  /// somewhere.
  public void suspect(long offset) {
    segments.holding(offset).doubt(offset, offsets.written());
  }

  /// See [LogListener#isReplicated].
  public boolean isReplicated() {
    return state.listener().isReplicated();
  }

  /// Refuses everything from now on and closes the files.
  public void close(Refusal refusal) {
    environment.loop().requireCurrent();
    if (!state.isClosed()) {
      state.close(refusal);
      queue.stop();
      captures.abandon();
      segments.closeAll();
      changes.closed(refusal);
    }
  }

  /// Tells that the directory's disk failed.
  public void fail(Refusal refusal) {
    if (!state.isClosed()) {
      close(refusal);
      state.listener().failed(refusal);
    }
  }

  /// Whether it refuses everything, since it is deleted or its directory offline.
  public boolean isClosed() {
    return state.isClosed();
  }

  /// What prepares it for checkpoints.
  public CheckpointSnapshots captures() {
    return captures;
  }

  /// A walk over its closed blocks that looks for damage.
  public LogScrub scrub() {
    environment.loop().requireCurrent();
    return new LogScrub(state, segments, closer, environment);
  }

  /// What a repair may do with it.
  public RepairSite repairSite() {
    return new RepairSite(state, segments, roller, changes, environment);
  }

  /// Begins a move to another directory.
  public MoveSite moveSite() {
    return new MoveSite(state, segments, queue, roller, captures, changes, sweep, environment);
  }

  /// Whether appends are refused for the short time in which a move switches to its copy.
  public boolean isSwitching() {
    return state.isSwitching();
  }

  /// What its folder says of it.
  public LogMetadata facts() {
    return state.facts();
  }

  /// Its files, for compaction.
  public Segments segments() {
    return segments;
  }

  /// Up to where records were committed and their transactions decided when it was last swept.
  public long sweptStableOffset() {
    return sweep.stableOffset();
  }

  /// Up to where all replicas had the log when it was last swept.
  public long everywhereOffset() {
    return sweep.everywhereOffset();
  }

  /// Says durably that segments which begin before an offset may be written anew, see
  /// [LogChanges#freeBefore].
  public void freeBefore(long offset, Outcome<Boolean> freed) {
    changes.freeBefore(offset, freed);
  }

  /// Makes ready to put a compacted copy into the place of neighbouring segments.
  public Replacement replacement(List<Segment> old, SegmentFacts copy, SegmentTimes times) {
    return new Replacement(state, segments, closer, environment, old, copy, times);
  }

  /// Takes the directory offline, unless the log was closed meanwhile.
  public void diskFailed(IOException cause) {
    environment.failed(state, cause);
  }

  private void release(Segment segment, Runnable ended) {
    closer.release(segment, ended);
  }

  private void advance() {
    captures.advance();
  }

  /// Goes on where the append queue has come to.
  private final class QueueListener implements AppendQueue.Listener {

    @Override
    public void written() {
      captures.advance();
      if (!state.isClosed()) {
        state.listener().written(offsets.written());
      }
    }

    @Override
    public void noRoom(Append append, IOException cause) {
      changes.undo(append, cause);
    }
  }
}
