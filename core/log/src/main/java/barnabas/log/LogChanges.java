package barnabas.log;

import static java.util.Objects.requireNonNull;

import barnabas.log.file.LogMetadata;
import barnabas.log.file.LogTasks;
import barnabas.log.file.RecoveryPoint;
import barnabas.log.recovery.LogCut;
import barnabas.log.recovery.LogRebuild;
import barnabas.log.recovery.LogRestart;
import barnabas.log.recovery.LogTruncation;
import barnabas.log.recovery.RecoveredLog;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.world.OutOfRoom;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Changes of a log's facts, one after the other: moves of its start, leave to write segments anew,
/// truncations, and the undoing of appends that found no space. While one of the last two is due
/// the log takes no appends. Owned by the log's loop.
final class LogChanges {
  private static final Logger LOG = LoggerFactory.getLogger(LogChanges.class);

  private final LogState state;
  private final Segments segments;
  private final AppendQueue queue;
  private final SegmentRoller roller;
  private final CheckpointSnapshots captures;
  private final SegmentCloser closer;
  private final LogEnvironment environment;

  /// Those that wait for their turn, and whether one is under way.
  private final ArrayDeque<Runnable> changes = new ArrayDeque<>(0);

  private boolean changing;

  /// Those that wait until no cut is due.
  private final ArrayDeque<Runnable> holds = new ArrayDeque<>(0);

  /// The first append that found no space, while others are still under way.
  private @Nullable Append undoing;

  /// Cuts that are not done yet.
  private int cuts;

  /// Who waits for those of them that were asked for.
  private final ArrayDeque<Outcome<Long>> asking = new ArrayDeque<>(0);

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
    this.captures = captures;
    this.closer = closer;
    this.environment = environment;
  }

  /// Moves the log's start, durably, and deletes the segments before it. Takes no room on a full
  /// disk; if it fails nevertheless, nothing has changed.
  void moveStart(long offset, Outcome<Long> moved) {
    changes.addLast(() -> moveStartNow(offset, moved));
    changeNext();
  }

  private void moveStartNow(long offset, Outcome<Long> moved) {
    Refusal closed = state.closed();
    if (closed != null) {
      // The folder may be that of a new log by now.
      changed();
      moved.failed(new IOException(closed.reason()));
      return;
    }
    long within = Math.min(offset, state.offsets().safe());
    LogMetadata facts =
        state.facts().withStartOffset(Math.max(within, state.facts().startOffset()));
    environment
        .disk()
        .run(
            environment.loop(),
            state.id().lane(),
            folder -> {
              facts.store(folder, state.id());
              return facts.startOffset();
            },
            Outcome.of(
                start -> {
                  LOG.debug("log {}: moves its start to {}", state.id(), start);
                  state.facts(facts);
                  closer.deleteBeforeStart();
                  changed();
                  moved.done(start);
                },
                cause -> {
                  if (!OutOfRoom.causedBy(cause)) {
                    environment.failed(state, cause);
                  }
                  changed();
                  moved.failed(cause);
                }));
  }

  /// Says durably that nothing which the journal or a checkpoint tells of segments that begin
  /// before an offset counts any more: compaction may write them anew.
  ///
  /// @param freed whether that is so now; not while the stored checkpoint isn't that far
  void freeBefore(long offset, Outcome<Boolean> freed) {
    if (cuts > 0) {
      freed.done(false);
      return;
    }
    changes.addLast(() -> freeBeforeNow(offset, freed));
    changeNext();
  }

  private void freeBeforeNow(long offset, Outcome<Boolean> freed) {
    LogMetadata before = state.facts();
    if (before.cut().segmentBase() >= offset) {
      changed();
      freed.done(true);
      return;
    }
    LogMetadata facts = before.freedBefore(offset);
    environment
        .disk()
        .run(
            environment.loop(),
            state.id().lane(),
            folder -> LogTasks.storeCut(folder, state.id(), facts),
            Outcome.of(
                stored -> {
                  if (stored) {
                    state.facts(facts);
                  }
                  changed();
                  freed.done(stored);
                },
                cause -> {
                  changed();
                  freed.failed(cause);
                }));
  }

  /// Cuts away an append that found no space, with all behind it, as soon as nothing is under way
  /// any more. The log's listener hears of it once no start will find it.
  void undo(Append append, IOException cause) {
    String reason = OutOfRoom.words(cause) + " in " + environment.disk().path();
    Refusal refusal = new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, reason);
    state.refuseAppends(refusal);
    state.offsets().undone(append.baseOffset);
    captures.abandon();
    boolean first = undoing == null;
    undoing = append;
    if (first) {
      cuts++;
      queue.whenQuiet(
          () -> {
            Append lost = requireNonNull(undoing);
            undoing = null;
            undo(lost, () -> state.listener().undone(lost.baseOffset, refusal));
          });
    }
  }

  /// Where not even that has room it is done again and again, while the log's start may move in
  /// between.
  private void undo(Append append, Runnable undone) {
    changes.addLast(() -> cut(append, undone));
    changeNext();
  }

  private void cut(Append lost, Runnable undone) {
    // Another cut may have come first: it leaves none of the old segments in the list.
    if (!segments.has(lost.segment)) {
      cuts--;
      changed();
      undone.run();
      return;
    }
    Runnable noRoom =
        () -> {
          segments.gate().swapped();
          environment.tryAgain(() -> undo(lost, undone));
          changed();
        };
    alone(floor -> rebuild(cutAt(placeOf(lost), floor), _ -> undone.run(), noRoom));
  }

  /// Where an append was to begin; behind the segment before, if it would have been the first of a
  /// segment whose file may not be there. Never where offsets are missing in between: a batch
  /// behind a gap would not be found again.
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

  /// Cuts the log at an offset; the journal's older entries are void for it from then on.
  void truncate(long offset, Outcome<Long> truncated) {
    ask(floor -> truncation(offset, floor), truncated);
  }

  /// Empties the log, which then begins at an offset.
  void restartAt(long offset, Outcome<Long> restarted) {
    ask(floor -> new LogRestart(state.id(), state.facts(), offset, floor), restarted);
  }

  /// Does what `rebuild` makes of a cut at the log's end.
  void rebuildAtEnd(Function<LogTruncation, LogRebuild> rebuild, Outcome<Long> done) {
    ask(floor -> rebuild.apply(within(state.offsets().end(), floor)), done);
  }

  /// Runs `task` once no cut is due. Until [#release], nothing changes the log's facts or looks for
  /// its segments by their names.
  void hold(Runnable task) {
    holds.addLast(() -> segments.gate().swap(task));
    changeNext();
  }

  void release() {
    segments.gate().swapped();
    changed();
  }

  /// Tells those who wait for a cut that the log is closed.
  void closed(Refusal refusal) {
    while (!asking.isEmpty()) {
      asking.removeFirst().failed(new IOException(refusal.reason()));
    }
  }

  private LogRebuild truncation(long offset, long floor) {
    LOG.debug("log {}: is cut at {}", state.id(), offset);
    if (offset < state.offsets().start()) {
      return new LogRestart(state.id(), state.facts(), offset, floor);
    }
    return within(Math.min(offset, state.offsets().end()), floor);
  }

  private LogTruncation within(long end, long floor) {
    return new LogTruncation(
        cutAt(RecoveryPoint.start(end), floor), segments.facts(), captures.blankOffset(end));
  }

  private LogCut cutAt(RecoveryPoint point, long floor) {
    long syncedBefore = captures.checkpointed().point().segmentBase();
    return new LogCut(
        state.id(), state.facts(), point, syncedBefore, floor, state.epochs().entries());
  }

  /// @param rebuild made of the journal floor, once it is its turn and no append is under way
  private void ask(LongFunction<LogRebuild> rebuild, Outcome<Long> done) {
    state.refuseAppends(
        new Refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER, "being truncated or repaired"));
    cuts++;
    asking.addLast(done);
    changes.addLast(() -> queue.whenQuiet(() -> alone(floor -> insist(rebuild.apply(floor)))));
    changeNext();
  }

  private void insist(LogRebuild rebuild) {
    rebuild(
        rebuild,
        end -> {
          if (!state.isClosed()) {
            asking.removeFirst().done(end);
          }
        },
        () -> environment.tryAgain(() -> insist(rebuild)));
  }

  /// Gives `then` the journal floor once nobody else looks for segments by their names.
  private void alone(LongConsumer then) {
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
      state.takeAppends();
      captures.advance();
    }
    changeNext();
  }

  /// @param noRoom runs with the gate still shut
  private void rebuild(LogRebuild rebuild, LongConsumer done, Runnable noRoom) {
    if (state.isClosed()) {
      segments.gate().swapped();
      return;
    }
    environment
        .disk()
        .run(
            environment.loop(),
            state.id().lane(),
            rebuild::run,
            Outcome.of(
                recovered -> {
                  if (!state.isClosed()) {
                    adopt(recovered);
                  }
                  segments.gate().swapped();
                  cuts--;
                  changed();
                  done.accept(recovered.endOffset());
                },
                cause -> {
                  if (OutOfRoom.causedBy(cause) && !state.isClosed()) {
                    noRoom.run();
                  } else {
                    environment.failed(state, cause);
                    segments.gate().swapped();
                  }
                }));
  }

  /// Goes on with what the files hold after a cut.
  void adopt(RecoveredLog recovered) {
    segments.list().forEach(segments::close);
    segments.replace(recovered.segments());
    state.replace(recovered, environment.loop().nanos());
    captures.restart(recovered.checkpoint());
    roller.restart();
    queue.restart();
  }
}
