package barnabas.log;

import barnabas.log.file.Damage;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogId;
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

/// The log of one partition: record batches in offset order, stored in segments. Owned by the
/// partition's loop; every method must be called there.
///
/// Three offsets advance in sequence: [#endOffset], the next offset to assign; [#writtenOffset], up
/// to which records are readable; and [#syncedOffset], up to which they are on disk. Records below
/// [#safeOffset] may be acknowledged: those that are synced or, depending on the flush settings,
/// written to their files.
///
/// The state is in [LogState] and [Segments], and each activity is a separate class that operates
/// on them. This class creates those components and delegates to them.
public final class PartitionLog {

  private final LogEnvironment environment;
  private final LogState state;
  private final LogOffsets offsets;
  private final Segments segments;
  private final LogReader reader;
  private final AppendQueue queue;

  private final CheckpointSnapshots captures;
  private final SegmentCloser closer;
  private final LogChanges changes;
  private final LogMaintenance sweep;
  private final LogAppends appends;
  private final LogInternals internals;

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
    this.queue = new AppendQueue(state, environment, new QueueListener());
    var roller = new SegmentRoller(state, segments, queue, environment, this::advance);
    this.captures =
        new CheckpointSnapshots(
            state, segments, queue, roller, environment, recovered.checkpoint());
    this.closer = new SegmentCloser(state, segments, queue, roller, captures, environment);
    this.changes = new LogChanges(state, segments, queue, roller, captures, closer, environment);
    this.sweep = new LogMaintenance(state, segments, queue, roller, closer, changes, environment);
    this.appends = new LogAppends(state, segments, queue, roller, environment);
    this.internals =
        new LogInternals(
            environment, state, segments, queue, roller, captures, closer, changes, sweep);
    state.producers().usedAt(environment.loop().nanos());
  }

  public LogId id() {
    return state.id();
  }

  /// The log's display name.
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

  /// Records before this offset are readable, and are never rolled back.
  public long writtenOffset() {
    return offsets.written();
  }

  /// Records before this offset are durable.
  public long syncedOffset() {
    return offsets.synced();
  }

  /// Records before this offset survive a crash of the process: they are synced or, in a relaxed
  /// log, in the page cache. Only a truncation moves it back.
  public long safeOffset() {
    return offsets.safe();
  }

  /// The offset before which every transaction has a marker below the high watermark; never before
  /// the log's start.
  public long lastStableOffset(long highWatermark) {
    return state.lastStableOffset(highWatermark);
  }

  /// The log's leader epochs. Read only.
  public EpochHistory epochs() {
    return state.epochs();
  }

  /// The log's producer state. Call [ProducerStates#decide] before an append; the append updates
  /// the state.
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

  /// The retention-related properties of the segment that contains an offset.
  public SegmentRetentionInfo retentionInfoOf(long offset) {
    return segments.retentionInfoOf(offset);
  }

  /// Records that were found unreadable since the log was opened, and are not repaired.
  public List<Damage> damages() {
    return state.damages().from(offsets.start());
  }

  public LogSettings settings() {
    return state.settings();
  }

  /// Changes the settings. A relaxed log that becomes a synced one is synced first.
  public void settings(LogSettings changed) {
    environment.loop().requireCurrent();
    LogSettings before = state.settings();
    state.settings(changed);
    queue.settingsChanged(before);
  }

  /// Sets the log's listener.
  public void listen(LogListener hearing) {
    environment.loop().requireCurrent();
    state.listener(hearing);
  }

  /// Whether appends are accepted. They are not during a cut or a directory switch, or after a
  /// failure.
  public boolean acceptsAppends() {
    return state.acceptsAppends();
  }

  /// Why appends are currently rejected; null if they are accepted. While it is not null, the
  /// producer state may include batches that are being rolled back, and must not be used for
  /// decisions.
  public @Nullable Refusal refusal() {
    return state.refusal();
  }

  /// Appends complete batches that already have their leader epochs and contiguous offsets from
  /// [#endOffset] on. The caller must not change the bytes until the written offset has passed
  /// them.
  public AppendResult append(ByteBuffer batches) {
    environment.loop().requireCurrent();
    return appends.append(batches);
  }

  /// Appends batches fetched from the leader at [#endOffset]. Corrupt batches, and those that do
  /// not continue the log, are rejected with CORRUPT_MESSAGE. A placeholder may start before the
  /// end offset; any other batch that does is rejected with OFFSET_OUT_OF_RANGE.
  ///
  /// @param released always runs once, when the bytes are no longer used; possibly before this call
  ///   returns
  public AppendResult appendCopied(ByteBuffer batches, Runnable released) {
    environment.loop().requireCurrent();
    return appends.appendCopied(batches, released);
  }

  /// Reads complete batches, starting with the one that contains `offset`.
  ///
  /// @param maxBytes the maximum size of the result
  /// @param limitOffset records at or after this offset, such as a high watermark, are excluded
  /// @param firstWhole whether to return the first batch even if it exceeds `maxBytes`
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
        reader.read(new ReadPlan.Request(offset, maxBytes, limit, firstWhole), result);
      }
    }
  }

  /// Like [#read] with `firstWhole`, up to the last stable offset.
  ///
  /// @param result also receives the aborted transactions that overlap the batches
  public void readStable(
      long offset,
      int maxBytes,
      long highWatermark,
      BiConsumer<ReadResult, List<AbortedTransaction>> result) {
    new StableRead(this, reader, offset, maxBytes, result).run(lastStableOffset(highWatermark));
  }

  /// Finds the first record whose timestamp is `timestampMs` or later, from the log's start on.
  ///
  /// @param limitOffset records at or after this offset are ignored
  public void findTimestamp(long timestampMs, long limitOffset, Outcome<Found> outcome) {
    find(TimestampSearch.Kind.FIRST_FROM, timestampMs, limitOffset, outcome);
  }

  /// Finds the first record with the log's largest timestamp.
  ///
  /// @param limitOffset records at or after this offset are ignored
  public void findMaxTimestamp(long limitOffset, Outcome<Found> outcome) {
    find(TimestampSearch.Kind.LARGEST, 0, limitOffset, outcome);
  }

  private void find(
      TimestampSearch.Kind kind, long timestampMs, long limitOffset, Outcome<Found> outcome) {
    if (isRefused(outcome)) {
      return;
    }
    long readable = Math.min(limitOffset, offsets.written());
    queue.flush(
        () -> {
          if (!isRefused(outcome)) {
            segments.runByName(
                () -> {
                  long limit = Math.min(readable, offsets.written());
                  return TimestampSearch.of(
                          id(), segments.list(), kind, timestampMs, offsets.start(), limit)
                      ::run;
                },
                Outcome.of(found -> outcome.done(located(found)), outcome::failed));
          }
        },
        outcome);
  }

  private Found located(TimestampSearch.Hit hit) {
    return hit == TimestampSearch.NOTHING
        ? new Found(-1, -1, EpochHistory.NONE)
        : new Found(hit.timestampMs(), hit.offset(), state.epochs().epochAt(hit.offset()));
  }

  /// The result of a timestamp lookup; all fields are -1 if no record matches.
  public record Found(long timestampMs, long offset, int leaderEpoch) {}

  /// Durably deletes the records before `offset`. An offset at or before the start changes nothing.
  ///
  /// @param deleted receives the log's start offset once it is durable
  public void deleteRecordsBefore(long offset, Outcome<Long> deleted) {
    if (isRefused(deleted)) {
      return;
    }
    if (offset > offsets.safe()) {
      throw new IllegalArgumentException(offset + " is beyond the safe offset: " + offsets);
    }
    if (offset <= offsets.start()) {
      deleted.done(offsets.start());
    } else {
      changes.moveStart(offset, deleted);
    }
  }

  /// Truncates the log to `offset`, or to the start of the batch that contains it. Appends are
  /// rejected meanwhile. For an offset before the log's start, this is [#restartAt].
  ///
  /// @param truncated receives the new end offset
  public void truncate(long offset, Outcome<Long> truncated) {
    if (isRefused(truncated)) {
      return;
    }
    if (offset >= offsets.end() && state.acceptsAppends()) {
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

  /// Applies retention, closes idle files and expires producers. Called every few seconds.
  ///
  /// @param highWatermark records at or after it are kept
  /// @param fullyReplicatedOffset all replicas have the log up to this offset; later tombstones and
  ///   markers are kept
  public void sweep(long highWatermark, long fullyReplicatedOffset) {
    environment.loop().requireCurrent();
    if (!state.isClosed()) {
      sweep.run(highWatermark, fullyReplicatedOffset);
    }
  }

  /// Sweeps an unreplicated log.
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

  /// The offset after the last tombstone or marker that compaction has removed, here or in a log
  /// that this one was copied from. A replica that ends before it cannot continue from this log,
  /// because it would keep records that they deleted.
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

  /// Verifies the batches from an offset on again before they are next served, because a reader
  /// received them corrupt.
  public void suspect(long offset) {
    segments.holding(offset).markUnverified(offset, offsets.written());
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

  /// Closes the log and notifies the listener that the directory's disk has failed.
  public void fail(Refusal refusal) {
    if (!state.isClosed()) {
      close(refusal);
      state.listener().failed(refusal);
    }
  }

  /// Whether the log rejects all operations, because it is deleted or its directory is offline.
  public boolean isClosed() {
    return state.isClosed();
  }

  /// Whether appends are refused for the short time in which a move switches to its copy.
  public boolean isSwitching() {
    return state.isSwitching();
  }

  /// The operations for this module's background tasks. Not for use outside of `barnabas.log`.
  public LogInternals internals() {
    return internals;
  }

  private void release(Segment segment, Runnable ended) {
    closer.release(segment, ended);
  }

  private void advance() {
    captures.advance();
  }

  /// Reacts to the append queue's progress.
  private final class QueueListener implements AppendQueue.Listener {

    @Override
    public void written() {
      state.listener().written(offsets.written());
    }

    @Override
    public void flushed() {
      captures.advance();
    }

    @Override
    public void stalled() {
      captures.abandon();
    }

    @Override
    public void diskFull(Append append, IOException cause) {
      changes.undo(append, cause);
    }
  }
}
