package barnabas.log;

import barnabas.log.cache.SegmentTail;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogSummary;
import barnabas.world.Countdown;
import barnabas.world.Outcome;
import java.util.List;

/// Prepares a log with loaded files for unloading, and summarizes it. Used on the log's loop.
record LogUnloading(
    LogState state,
    Segments segments,
    AppendQueue queue,
    SegmentRoller roller,
    CheckpointSnapshots snapshots,
    LogChanges changes,
    LogMaintenance maintenance,
    LogEnvironment environment) {
  /// A load reads all producers again, so a log with more stays loaded until some have expired.
  private static final int PRODUCERS_MAX = 500;

  /// More than this part of a full flush is left to the sorter, which reads the journal in order.
  private static final int UNSORTED_SHARE = 16;

  /// Whether nothing is in progress, and all records are committed and stable.
  boolean isQuiet() {
    LogOffsets offsets = state.offsets();
    return state.acceptsAppends()
        && state.lastStableOffset(offsets.committed()) == offsets.end()
        && state.damages().from(offsets.start()).isEmpty()
        && state.producers().count() <= PRODUCERS_MAX
        && !environment.hasTasks()
        && queue.isQuiet()
        && segments.isQuiet()
        && unsortedBytes() <= environment.cache().settings().flushBytes() / UNSORTED_SHARE
        && roller.isQuiet()
        && changes.isQuiet()
        && maintenance.isQuiet()
        && !snapshots.underWay();
  }

  /// Tries to make the log [prepared][#isPrepared], and then runs `then`.
  void prepare(Runnable then) {
    if (segments.first().knowsTimes()) {
      sync(then);
    } else {
      segments.learnTimes(segments.first(), Outcome.of(_ -> sync(then), _ -> then.run()));
    }
  }

  private void sync(Runnable then) {
    List<Segment> all = segments.list();
    var sorted =
        new Countdown(
            all.size(),
            () -> {
              if (snapshots.isNearRecoveryPoint()) {
                segments.active().sync(then);
              } else {
                snapshots.take(
                    Outcome.of(_ -> then.run(), cause -> environment.failed(state, cause)));
              }
            });
    all.forEach(each -> each.sort(sorted::arrived));
  }

  /// A summary can't name the journal's files, so a log with a backlog stays loaded.
  private long unsortedBytes() {
    return segments.list().stream()
        .mapToLong(each -> each.tail() instanceof SegmentTail tail ? tail.unsortedBytes() : 0)
        .sum();
  }

  boolean isPrepared() {
    return segments.first().knowsTimes()
        && segments.list().stream().allMatch(Segment::isSorted)
        && snapshots.isNearRecoveryPoint()
        && queue.fileSyncedOffset() == state.offsets().end();
  }

  LogSummary summary(long compactionDueMs) {
    LogOffsets offsets = state.offsets();
    List<EpochHistory.Entry> epochs = state.epochs().entries();
    return new LogSummary(
        false,
        snapshots
            .checkpointed()
            .withStartOffset(offsets.start())
            .withDurableEnd(offsets.end())
            .withCommittedOffset(offsets.committed())
            .withPurgedOffset(state.purgedOffset()),
        state.metadata().journalFloor(),
        segments.sizeBytes(),
        segments.count(),
        segments.first().size(),
        segments.first().newestMs(),
        state.epochs().epochAt(offsets.start()),
        state.epochs().latest(),
        epochs.isEmpty() ? 0 : epochs.getLast().startOffset(),
        state.purgedOffset(),
        compactionDueMs,
        state.settings().compaction().storedHash());
  }
}
