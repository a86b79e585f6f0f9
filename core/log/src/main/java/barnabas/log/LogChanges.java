package barnabas.log;

import static java.util.Objects.requireNonNull;

import barnabas.log.file.Damage;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.LogTasks;
import barnabas.log.file.RecoveryPoint;
import barnabas.log.producer.ProducerFiles;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.log.recovery.LogCut;
import barnabas.log.recovery.LogRebuild;
import barnabas.log.recovery.LogRestart;
import barnabas.log.recovery.LogTruncation;
import barnabas.log.recovery.RecoveredLog;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.world.Outcome;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serializes changes to a log's metadata: advancing the start offset, releasing segments for
/// compaction, truncating, and rolling back appends that failed on a full disk. The log rejects
/// appends while a truncation or rollback is pending. Owned by the log's loop.
final class LogChanges {
  private static final Logger LOG = LoggerFactory.getLogger(LogChanges.class);

  private final LogState state;
  private final Segments segments;
  private final AppendQueue queue;
  private final SegmentRoller roller;
  private final CheckpointSnapshots snapshots;
  private final SegmentCloser closer;
  private final LogEnvironment environment;

  /// The queued changes, and whether one is in progress.
  private final ArrayDeque<Runnable> changes = new ArrayDeque<>(0);

  private boolean changing;

  /// Tasks that wait until no cut is pending.
  private final ArrayDeque<Runnable> holds = new ArrayDeque<>(0);

  /// The first append that failed on a full disk, while other appends are still in progress.
  private @Nullable Append undoing;

  /// The number of pending cuts.
  private int cuts;

  private boolean producersUnstored;

  /// The callbacks of the pending cuts that a caller requested.
  private final ArrayDeque<Outcome<Long>> requested = new ArrayDeque<>(0);

  LogChanges(
      LogState state,
      Segments segments,
      AppendQueue queue,
      SegmentRoller roller,
      CheckpointSnapshots captures,
      SegmentCloser closer,
      LogEnvironment environment) {
    this.state = state;
    this.segments = segments;
    this.queue = queue;
    this.roller = roller;
    this.snapshots = captures;
    this.closer = closer;
    this.environment = environment;
  }

  /// Durably advances the log's start offset, and deletes the segments before it. On a full disk
  /// this fails if it would lose producer state; the start may then have advanced in part.
  void moveStart(long offset, Outcome<Long> moved) {
    changes.addLast(
        () ->
            moveStartNow(
                offset,
                true,
                Outcome.of(
                    start -> {
                      changed();
                      moved.done(start);
                    },
                    cause -> {
                      changed();
                      moved.failed(cause);
                    })));
    changeNext();
  }

  /// Tries again to store the producer state of deleted batches, if the last attempt failed because
  /// the disk was full.
  void storeProducersIfDue() {
    if (producersUnstored && !changing && cuts == 0) {
      storeProducers();
    }
  }

  /// Stores the producer state of the batches before the current start offset, and deletes the
  /// segments before that offset.
  void storeProducers() {
    if (state.metadata().startOffset() > 0) {
      moveStart(
          0,
          Outcome.of(
              _ -> {}, cause -> LOG.debug("log {}: producers not stored", state.id(), cause)));
    }
  }

  /// The limit for the start offset while a full disk prevents storing the producer state. It stays
  /// within the synced batches, since only those can rebuild that state after a crash. If the state
  /// was rebuilt without some unreadable batches, a replicated log also stops before its first
  /// damage. After a crash, that damage is the only sign that producers must be fetched from
  /// another replica.
  private long replayableOffset() {
    long synced = state.offsets().synced();
    return state.producers().missed() instanceof Damage missed && state.listener().isReplicated()
        ? state.damages().from(state.offsets().start()).stream()
            .mapToLong(Damage::fromOffset)
            .reduce(Math.min(synced, missed.fromOffset()), Math::min)
        : synced;
  }

  private void moveStartNow(long offset, boolean mayUseReserve, Outcome<Long> moved) {
    if (state.closed() instanceof Refusal closed) {
      // The folder may belong to a new log by now.
      moved.failed(new IOException(closed.reason()));
      return;
    }
    LogMetadata previous = state.metadata();
    long before = previous.startOffset();
    long start = Math.max(before, Math.min(offset, state.offsets().safe()));
    ByteBuffer producers = ProducerSnapshot.before(start, state.producers());
    LogMetadata facts =
        previous.withStartOffset(start).withDeletedProducers(producers.hasRemaining());
    long firstBase = segments.holding(start).baseOffset();
    boolean deletes = deletesProducers(producers, firstBase);
    long replayable =
        producers.hasRemaining() ? Math.clamp(replayableOffset(), before, start) : start;
    environment.run(
        state.id().lane(),
        folder -> {
          if (previous.hasDeletedProducers() && !facts.hasDeletedProducers()) {
            // Otherwise the deleted file would look lost after a crash.
            previous.withDeletedProducers(false).store(folder, state.id());
          }
          boolean hadSpace = ProducerFiles.storeAtStart(folder, state.id(), producers);
          long covered = hadSpace ? start : replayable;
          if (!hadSpace && deletes) {
            long snapshot = LogTasks.checkpointedSegment(folder, state.id(), facts);
            covered = snapshot < firstBase ? Math.min(snapshot, covered) : covered;
          }
          if (covered == start) {
            facts.store(folder, state.id());
          }
          return new StoredProducers(hadSpace, covered);
        },
        Outcome.of(
            stored -> {
              if (stored.coveredOffset < start) {
                makeSpace(
                    start, stored.coveredOffset, mayUseReserve ? producers.remaining() : 0, moved);
                return;
              }
              producersUnstored = !stored.hadSpace;
              LOG.debug("log {}: start offset advanced to {}", state.id(), start);
              state.metadata(facts);
              closer.deleteBeforeStart();
              moved.done(start);
            },
            cause -> {
              if (!ResourceExhaustion.causedBy(cause)) {
                environment.failed(state, cause);
              }
              moved.failed(cause);
            }));
  }

  private boolean deletesProducers(ByteBuffer producers, long firstBase) {
    return producers.hasRemaining() && firstBase > segments.first().baseOffset();
  }

  /// @param coveredOffset the producer state does not depend on the batches before this offset
  private record StoredProducers(boolean hadSpace, long coveredOffset) {}

  /// Frees disk space for the producer state of deleted batches, and then tries again to move the
  /// start offset. The space comes first from deleting the batches before `covered`, and then from
  /// the write cache's reserve.
  private void makeSpace(long start, long covered, int reserveBytes, Outcome<Long> moved) {
    if (covered > state.metadata().startOffset()) {
      moveStartNow(
          covered,
          false,
          Outcome.of(_ -> moveStartNow(start, reserveBytes > 0, moved), moved::failed));
    } else if (reserveBytes > 0) {
      environment
          .cache()
          .releaseReserve(
              reserveBytes, Outcome.of(_ -> moveStartNow(start, false, moved), moved::failed));
    } else {
      queue.syncFiles();
      var full = new ResourceExhaustion.DiskFull("the producer state of " + state.name());
      LOG.warn("cannot delete records. {}", full.getMessage());
      moved.failed(full);
    }
  }

  /// Durably invalidates the journal and checkpoint entries for segments that start before an
  /// offset, so that compaction may rewrite them.
  ///
  /// @param freed receives false if the stored checkpoint has not reached that offset yet
  void freeBefore(long offset, Outcome<Boolean> freed) {
    if (cuts > 0) {
      freed.done(false);
      return;
    }
    // Compaction removes an expired producer's last batches, so its earlier sequence must go too.
    storeProducers();
    changes.addLast(() -> freeBeforeNow(offset, freed));
    changeNext();
  }

  private void freeBeforeNow(long offset, Outcome<Boolean> freed) {
    LogMetadata before = state.metadata();
    if (before.cut().segmentBase() >= offset) {
      changed();
      freed.done(true);
      return;
    }
    LogMetadata facts = before.freedBefore(offset);
    environment.run(
        state.id().lane(),
        folder -> LogTasks.storeCut(folder, state.id(), facts),
        Outcome.of(
            stored -> {
              if (stored) {
                state.metadata(facts);
              }
              changed();
              freed.done(stored);
            },
            cause -> {
              changed();
              freed.failed(cause);
            }));
  }

  /// Rolls back an append that failed on a full disk, and all later ones, once no append is in
  /// progress. The listener is notified when the rollback is durable.
  void undo(Append append, IOException cause) {
    String reason = ResourceExhaustion.describe(cause) + " in " + environment.disk().path();
    Refusal refusal = new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, reason);
    state.refuseAppends(refusal);
    state.offsets().undone(append.baseOffset);
    snapshots.abandon();
    boolean first = undoing == null;
    undoing = append;
    if (first) {
      cuts++;
      queue.whenIdle(
          () -> {
            Append lost = requireNonNull(undoing);
            undoing = null;
            undo(lost, () -> state.listener().undone(lost.baseOffset, refusal));
          });
    }
  }

  /// If the rollback itself fails for lack of space, it is retried. The start offset may advance
  /// between attempts.
  private void undo(Append append, Runnable undone) {
    changes.addLast(() -> cut(append, undone));
    changeNext();
  }

  private void cut(Append lost, Runnable undone) {
    // An earlier cut replaces all segment objects, and has already removed this append.
    if (!segments.has(lost.segment)) {
      cuts--;
      changed();
      undone.run();
      return;
    }
    Runnable noSpace =
        () -> {
          segments.gate().swapped();
          environment.tryAgain(() -> undo(lost, undone));
          changed();
        };
    exclusively(floor -> rebuild(cutAt(placeOf(lost), floor), _ -> undone.run(), noSpace));
  }

  /// The position where an append would have started. If it would have been the first in a segment
  /// whose file may not exist, this is the end of the previous segment, unless there is an offset
  /// gap: recovery would not find a batch after a gap.
  private RecoveryPoint placeOf(Append lost) {
    Segment segment = lost.segment;
    int index = segments.list().indexOf(segment);
    if (lost.position == 0 && index > 0 && !segment.isOpen()) {
      Segment before = segments.list().get(index - 1);
      if (before.nextOffset() == lost.baseOffset) {
        return new RecoveryPoint(before.baseOffset(), before.size(), lost.baseOffset);
      }
    }
    return new RecoveryPoint(segment.baseOffset(), lost.position, lost.baseOffset);
  }

  /// Truncates the log to an offset, and invalidates its older journal entries.
  void truncate(long offset, Outcome<Long> truncated) {
    ask(floor -> truncation(offset, floor), truncated);
  }

  /// Empties the log and restarts it at an offset.
  void restartAt(long offset, ByteBuffer producers, Outcome<Long> restarted) {
    ask(floor -> new LogRestart(state.id(), state.metadata(), offset, producers, floor), restarted);
  }

  /// Runs the operation that `rebuild` derives from a cut at the log's end.
  void rebuildAtEnd(Function<LogTruncation, LogRebuild> rebuild, Outcome<Long> done) {
    ask(floor -> rebuild.apply(within(state.offsets().end(), floor)), done);
  }

  /// Runs `task` once no cut is pending. Until [#release], nothing else changes the log's metadata
  /// or opens its segments by name.
  void hold(Runnable task) {
    holds.addLast(() -> segments.gate().swap(task));
    changeNext();
  }

  void release() {
    segments.gate().swapped();
    changed();
  }

  /// Whether no change is in progress.
  boolean isQuiet() {
    return !changing && cuts == 0 && !producersUnstored;
  }

  /// Fails the callers that are waiting for a cut, because the log is closed.
  void closed(Refusal refusal) {
    while (!requested.isEmpty()) {
      requested.removeFirst().failed(new IOException(refusal.reason()));
    }
  }

  private LogRebuild truncation(long offset, long floor) {
    LOG.debug("log {}: truncating to offset {}", state.id(), offset);
    if (offset < state.offsets().start()) {
      return new LogRestart(state.id(), state.metadata(), offset, ProducerSnapshot.NONE, floor);
    }
    return within(Math.min(offset, state.offsets().end()), floor);
  }

  private LogTruncation within(long end, long floor) {
    return new LogTruncation(
        cutAt(RecoveryPoint.start(end), floor), segments.extents(), snapshots.blankOffset(end));
  }

  private LogCut cutAt(RecoveryPoint point, long floor) {
    long syncedBefore = snapshots.checkpointed().point().segmentBase();
    return new LogCut(
        state.id(), state.metadata(), point, syncedBefore, floor, state.epochs().entries());
  }

  /// @param rebuild is called with the journal floor, when this change is next and no append is in
  ///   progress
  private void ask(LongFunction<LogRebuild> rebuild, Outcome<Long> done) {
    state.refuseAppends(
        new Refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER, "the log is being truncated or repaired"));
    cuts++;
    requested.addLast(done);
    changes.addLast(
        () -> queue.whenIdle(() -> exclusively(floor -> rebuildWithRetry(rebuild.apply(floor)))));
    changeNext();
  }

  private void rebuildWithRetry(LogRebuild rebuild) {
    rebuild(
        rebuild,
        end -> {
          if (!state.isClosed()) {
            requested.removeFirst().done(end);
          }
        },
        () -> environment.tryAgain(() -> rebuildWithRetry(rebuild)));
  }

  /// Calls `then` with the journal floor, once no other task is opening segments by name.
  private void exclusively(LongConsumer then) {
    environment
        .journal()
        .mark(
            Outcome.of(
                floor -> segments.gate().swap(() -> then.accept(floor)),
                cause -> environment.failed(state, cause)));
  }

  private void changeNext() {
    ArrayDeque<Runnable> due = cuts == 0 && !holds.isEmpty() ? holds : changes;
    if (!changing && !due.isEmpty()) {
      changing = true;
      due.removeFirst().run();
    }
  }

  private void changed() {
    changing = false;
    if (cuts == 0) {
      state.acceptAppends();
      snapshots.advance();
    }
    changeNext();
  }

  /// @param noSpace runs if the disk is full, with the gate still closed
  private void rebuild(LogRebuild rebuild, LongConsumer done, Runnable noSpace) {
    if (state.isClosed()) {
      segments.gate().swapped();
      return;
    }
    environment.run(
        state.id().lane(),
        rebuild::run,
        Outcome.of(
            recovered -> {
              if (!state.isClosed()) {
                if (recovered.endOffset() != state.offsets().end()
                    || recovered.facts().startOffset() > state.offsets().start()) {
                  environment.journal().erase(environment.loop().wallMs());
                }
                adopt(recovered);
              }
              segments.gate().swapped();
              cuts--;
              changed();
              done.accept(recovered.endOffset());
            },
            cause -> {
              if (ResourceExhaustion.causedBy(cause) && !state.isClosed()) {
                noSpace.run();
              } else {
                environment.failed(state, cause);
                segments.gate().swapped();
              }
            }));
  }

  /// Resumes from the state recovered after a cut.
  void adopt(RecoveredLog recovered) {
    segments.list().forEach(segments::discard);
    segments.replace(recovered.segments());
    state.replace(recovered, environment.loop().nanos());
    snapshots.restart(recovered.checkpoint());
    roller.restart();
    queue.restart();
    queue.adopt(recovered.backlogs());
  }
}
