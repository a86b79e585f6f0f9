package barnabas.log;

import barnabas.log.file.Damage;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogId;
import barnabas.log.file.LogSummary;
import barnabas.log.file.ReadPlan;
import barnabas.log.producer.AbortedTransaction;
import barnabas.log.producer.ProducerStates;
import barnabas.log.readiness.Need;
import barnabas.log.readiness.Readiness;
import barnabas.log.recovery.RecoveredLog;
import barnabas.log.retention.SegmentRetentionInfo;
import barnabas.wire.Refusal;
import barnabas.world.Invariant;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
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
/// An idle log is unloaded. Its offsets and size stay known, and reads, lookups, deletions and
/// truncations load it. For other operations, the caller uses [#readiness] and [#whenReady].
public final class PartitionLog {
  private final LogResidency residency;
  private int prefixVersion;

  public PartitionLog(
      RecoveredLog recovered,
      LogSettings settings,
      LogEnvironment environment,
      LogListener listener) {
    this.residency = new LogResidency(recovered, settings, environment, listener);
  }

  /// An unloaded log.
  public PartitionLog(
      LogId id,
      LogSummary summary,
      LogSettings settings,
      LogEnvironment environment,
      LogListener listener) {
    this.residency = new LogResidency(id, summary, settings, environment, listener);
  }

  public LogId id() {
    return residency.id();
  }

  /// The log's display name.
  public String name() {
    return residency.listener().name(id());
  }

  /// The path of its log directory.
  public String directory() {
    return residency.environment().disk().path();
  }

  /// The first offset that may be read here. A tiered partition has earlier ones in its store.
  public long startOffset() {
    return residency.offsets().start();
  }

  /// The offset that the next record gets.
  public long endOffset() {
    return residency.offsets().end();
  }

  /// Records before this offset are readable, and are never rolled back.
  public long writtenOffset() {
    return residency.offsets().written();
  }

  /// Records before this offset are durable.
  public long syncedOffset() {
    return residency.offsets().synced();
  }

  /// Records before this offset survive a crash of the process: they are synced or, in a relaxed
  /// log, in the page cache. Only a truncation moves it back.
  public long safeOffset() {
    return residency.offsets().safe();
  }

  /// The offset before which every transaction has a marker below the high watermark; never before
  /// the log's start.
  public long lastStableOffset(long highWatermark) {
    return residency.content().lastStableOffset(highWatermark);
  }

  /// The log's leader epochs; of an unloaded log only the first and the last. Read only.
  public EpochHistory epochs() {
    return residency.content().epochs();
  }

  /// The producer state of a loaded log. Call [ProducerStates#decide] before an append; the append
  /// updates the state.
  public ProducerStates producers() {
    return residency.content() instanceof SmallLog small
        ? small.producers()
        : segmented().state().producers();
  }

  /// Bytes of its segments.
  public long sizeBytes() {
    return residency.content().sizeBytes();
  }

  /// How many segments it has.
  public int segmentCount() {
    return residency.content().segmentCount();
  }

  /// The retention-related properties of the segment that contains an offset. For an unloaded log
  /// with several segments they are unknown, and those of an active segment are returned.
  public SegmentRetentionInfo retentionInfoOf(long offset) {
    return residency.content().retentionInfoOf(offset);
  }

  /// Records that were found unreadable since the log was opened, and are not repaired.
  public List<Damage> damages() {
    return residency.content().damages();
  }

  public LogSettings settings() {
    return residency.settings();
  }

  /// Changes the settings. A relaxed log that becomes a synced one is synced first.
  public void settings(LogSettings changed) {
    requireLoop();
    residency.settings(changed);
  }

  /// Sets the log's listener.
  public void listen(LogListener hearing) {
    requireLoop();
    residency.listener(hearing);
  }

  /// Whether appends are accepted. They are not during a cut or a directory switch, or after a
  /// failure.
  public boolean acceptsAppends() {
    return refusal() == null;
  }

  /// Why appends are currently rejected; null if they are accepted. While it is not null, the
  /// producer state may include batches that are being rolled back, and must not be used for
  /// decisions.
  public @Nullable Refusal refusal() {
    return residency.content() instanceof SegmentedLog files
        ? files.state().refusal()
        : residency.closed();
  }

  /// Whether the log meets a need now, or else how long [#whenReady] takes.
  public Readiness readiness(Need need) {
    return residency.readiness(need);
  }

  public boolean isReady(Need need) {
    return residency.isReady(need);
  }

  /// Loads the log for a need, then calls `then` with null or the failure; possibly before this
  /// call returns. Callers are served in order. An append must ask for its [#readiness] again,
  /// since an earlier caller may have filled a small log.
  public void whenReady(Need need, Consumer<@Nullable Refusal> then) {
    residency.whenReady(need, then);
  }

  /// The same, with one callback for each result.
  public void whenReady(Need need, Runnable then, Consumer<Refusal> failed) {
    whenReady(
        need,
        refusal -> {
          if (refusal == null) {
            then.run();
          } else {
            failed.accept(refusal);
          }
        });
  }

  /// Whether a load, an append or a cut waits for the disk, or the log has failed.
  public boolean awaitsDisk() {
    return safeOffset() < endOffset() || !acceptsAppends() || residency.isLoading();
  }

  /// Changes while the disk makes progress. A load may be queued after thousands of others, whose
  /// progress counts for it.
  public long diskProgress() {
    return residency.isLoading() ? residency.loadCount() : safeOffset();
  }

  /// Appends complete batches that already have their leader epochs and contiguous offsets from
  /// [#endOffset] on. The caller must not change the bytes until the written offset has passed
  /// them.
  public AppendResult append(ByteBuffer batches) {
    Refusal closed = beginAppend(batches);
    if (closed != null) {
      return new AppendResult.Refused(closed);
    }
    return residency.content() instanceof SmallLog small
        ? small.append(batches)
        : segmented().appends().append(batches);
  }

  /// Appends batches fetched from the leader at [#endOffset]. Corrupt batches, and those that do
  /// not continue the log, are rejected with CORRUPT_MESSAGE. A placeholder may start before the
  /// end offset; any other batch that does is rejected with OFFSET_OUT_OF_RANGE.
  ///
  /// @param awaited false if no producer waits, so that their sync may run in the background
  /// @param released always runs once, when the bytes are no longer used; possibly before this call
  ///   returns
  public AppendResult appendCopied(ByteBuffer batches, boolean awaited, Runnable released) {
    Refusal closed = beginAppend(batches);
    if (residency.content() instanceof SegmentedLog files) {
      return files.appends().appendCopied(batches, awaited, released);
    }
    Refusal refusal =
        closed != null ? closed : CopiedBatches.fault(batches, endOffset(), epochs().latest());
    AppendResult result = refusal != null ? new AppendResult.Refused(refusal) : append(batches);
    released.run();
    return result;
  }

  private @Nullable Refusal beginAppend(ByteBuffer batches) {
    requireLoop();
    Invariant.check(residency.mayAppend(batches), "a log must be loaded for an append", id());
    residency.appended();
    return residency.closed();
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
    long limit = Math.min(limitOffset, writtenOffset());
    read(new ReadPlan.Request(offset, maxBytes, limit, firstWhole, ReadPlan.Purpose.OTHER), result);
  }

  /// Like [#read] with `firstWhole`, for a follower.
  public void replicate(long offset, int maxBytes, long limitOffset, Consumer<ReadResult> result) {
    long limit = Math.min(limitOffset, writtenOffset());
    read(new ReadPlan.Request(offset, maxBytes, limit, true, ReadPlan.Purpose.REPLICATION), result);
  }

  /// Like [#readStable] if `stable`, else like [#read] with `firstWhole`. The purpose says whether
  /// the result may be empty.
  public void fetch(
      long offset,
      int maxBytes,
      long highWatermark,
      boolean stable,
      ReadPlan.Purpose purpose,
      BiConsumer<ReadResult, List<AbortedTransaction>> result) {
    if (stable) {
      readStable(offset, maxBytes, highWatermark, purpose, result);
    } else {
      long limit = Math.min(highWatermark, writtenOffset());
      read(
          new ReadPlan.Request(offset, maxBytes, limit, true, purpose),
          read -> result.accept(read, List.of()));
    }
  }

  void read(ReadPlan.Request wanted, Consumer<ReadResult> result) {
    requireLoop();
    Refusal closed = residency.closed();
    long offset = wanted.offset();
    if (closed != null) {
      result.accept(new ReadResult.Refused(closed));
    } else if (offset < startOffset() || offset > endOffset()) {
      result.accept(new ReadResult.OutOfRange());
    } else if (offset >= wanted.limitOffset()) {
      result.accept(LogReader.nothingAt(offset));
    } else {
      readContent(wanted, result);
    }
  }

  private void readContent(ReadPlan.Request wanted, Consumer<ReadResult> result) {
    switch (residency.content()) {
      case SegmentedLog files -> {
        residency.used();
        files.reader().read(wanted, result);
      }
      case SmallLog small -> {
        residency.used();
        result.accept(small.read(wanted));
      }
      case UnloadedLog _ ->
          whenReady(
              Need.READ,
              () -> read(wanted.before(writtenOffset()), result),
              refusal -> result.accept(new ReadResult.Refused(refusal)));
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
    readStable(offset, maxBytes, highWatermark, ReadPlan.Purpose.OTHER, result);
  }

  private void readStable(
      long offset,
      int maxBytes,
      long highWatermark,
      ReadPlan.Purpose purpose,
      BiConsumer<ReadResult, List<AbortedTransaction>> result) {
    switch (residency.content()) {
      case SegmentedLog files ->
          new StableRead(this, files.reader(), offset, maxBytes, purpose, result)
              .run(lastStableOffset(highWatermark));
      case SmallLog _ ->
          read(offset, maxBytes, highWatermark, true, read -> result.accept(read, List.of()));
      case UnloadedLog _ ->
          whenReady(
              Need.READ,
              () -> readStable(offset, maxBytes, highWatermark, purpose, result),
              refusal -> result.accept(new ReadResult.Refused(refusal), List.of()));
    }
  }

  /// Finds the first record whose timestamp is `timestampMs` or later, from the log's start on.
  ///
  /// @param limitOffset records at or after this offset are ignored
  public void findTimestamp(long timestampMs, long limitOffset, Outcome<Found> outcome) {
    new TimestampLookup(this, TimestampSearch.Kind.FIRST_FROM, timestampMs, limitOffset, outcome)
        .run();
  }

  /// Finds the first record with the log's largest timestamp.
  ///
  /// @param limitOffset records at or after this offset are ignored
  public void findMaxTimestamp(long limitOffset, Outcome<Found> outcome) {
    new TimestampLookup(this, TimestampSearch.Kind.LARGEST, 0, limitOffset, outcome).run();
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
    if (offset > safeOffset()) {
      throw new IllegalArgumentException(
          offset + " is beyond the safe offset: " + residency.offsets());
    }
    if (offset <= startOffset()) {
      deleted.done(startOffset());
    } else {
      whenReady(
          Need.FILES,
          () -> segmented().changes().moveStart(offset, deleted),
          refusal -> deleted.failed(new IOException(refusal.reason())));
    }
  }

  /// Truncates the log to `offset`, or to the start of the batch that contains it. Appends are
  /// rejected meanwhile. For an offset before the log's start, this is [#restartAt].
  ///
  /// @param wanted asked after a load, during which the caller's role may have changed; if false,
  ///   the log stays as it is and the outcome fails
  /// @param truncated receives the new end offset
  public void truncate(long offset, BooleanSupplier wanted, Outcome<Long> truncated) {
    requireLoop();
    if (offset >= endOffset() && acceptsAppends() && !residency.isLoading()) {
      truncated.done(endOffset());
    } else {
      cut(changes -> changes.truncate(offset, truncated), wanted, truncated);
    }
  }

  /// Drops all records and epochs, durably: the log is empty and begins at `offset`. The producer
  /// state is replaced with `producers`, as encoded by `ProducerSnapshot.before`. Otherwise like
  /// [#truncate].
  public void restartAt(
      long offset, ByteBuffer producers, BooleanSupplier wanted, Outcome<Long> restarted) {
    cut(changes -> changes.restartAt(offset, producers, restarted), wanted, restarted);
  }

  private void cut(Consumer<LogChanges> change, BooleanSupplier wanted, Outcome<Long> outcome) {
    if (isRefused(outcome)) {
      return;
    }
    if (residency.content() instanceof SegmentedLog files) {
      change.accept(files.changes());
      return;
    }
    whenReady(
        Need.FILES,
        refusal -> {
          if (refusal == null && wanted.getAsBoolean()) {
            change.accept(segmented().changes());
          } else {
            outcome.failed(new IOException(refusal == null ? "cancelled" : refusal.reason()));
          }
        });
  }

  boolean isRefused(Outcome<?> outcome) {
    requireLoop();
    Refusal closed = residency.closed();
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
    requireLoop();
    if (!isClosed()) {
      residency.content().sweep(highWatermark, fullyReplicatedOffset);
    }
  }

  /// Notes a high watermark for [#committedHint].
  public void noteCommitted(long highWatermark) {
    residency.offsets().committed(highWatermark);
  }

  /// An earlier high watermark, between the start and the safe offset. Checkpoints keep that of a
  /// replicated log.
  public long committedHint() {
    return residency.offsets().committed();
  }

  /// The offset after the last tombstone or marker that compaction has removed, here or in a log
  /// that this one was copied from. A replica that ends before it cannot continue from this log,
  /// because it would keep records that they deleted.
  public long purgedOffset() {
    return residency.content().purgedOffset();
  }

  /// Whether compaction may have removed records, here or at another replica.
  public boolean mayBeCompacted() {
    return settings().compaction().enabled();
  }

  /// Raises the [#purgedOffset] of a log whose files are loaded.
  public void notePurged(long offset) {
    if (offset > purgedOffset()) {
      segmented().state().purged(offset);
      segmented().maintenance().storePurged();
    }
  }

  /// Verifies the batches from an offset on again before they are next served, because a reader
  /// received them corrupt.
  public void suspect(long offset) {
    residency.content().suspect(offset, writtenOffset());
  }

  /// See [LogListener#isReplicated].
  public boolean isReplicated() {
    return residency.listener().isReplicated();
  }

  /// Refuses everything from now on and closes the files.
  public void close(Refusal refusal) {
    requireLoop();
    residency.close(refusal);
  }

  /// Closes the log and notifies the listener that the directory's disk has failed.
  public void fail(Refusal refusal) {
    requireLoop();
    residency.fail(refusal);
  }

  /// Whether the log rejects all operations, because it is deleted or its directory is offline.
  public boolean isClosed() {
    return residency.isClosed();
  }

  /// Whether appends are refused for the short time in which a move switches to its copy.
  public boolean isSwitching() {
    return residency.content().isSwitching();
  }

  /// Changes before and after a repair replaces the log's prefix by another replica's.
  public int prefixVersion() {
    return prefixVersion;
  }

  public void prefixChanges() {
    prefixVersion++;
  }

  public LogResidency residency() {
    return residency;
  }

  /// The components of a log whose files are loaded. Not for use outside of `barnabas.log`.
  public SegmentedLog segmented() {
    if (!(residency.content() instanceof SegmentedLog files)) {
      throw new IllegalStateException("the files of log " + id() + " are not loaded");
    }
    return files;
  }

  private void requireLoop() {
    residency.environment().loop().requireCurrent();
  }
}
