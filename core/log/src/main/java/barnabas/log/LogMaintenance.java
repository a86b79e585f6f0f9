package barnabas.log;

import barnabas.log.file.PurgedFile;
import barnabas.log.retention.Hold;
import barnabas.log.retention.LogRemoval;
import barnabas.world.Outcome;
import barnabas.world.ResourceExhaustion;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A log's periodic maintenance, run every few seconds: applies time and size retention, rolls the
/// active segment if it delays retention or compaction too long, and closes idle files. Owned by
/// the log's loop.
final class LogMaintenance {

  private static final Logger LOG = LoggerFactory.getLogger(LogMaintenance.class);

  /// The minimum time that a segment stays active, however old its records are.
  private static final long ROLL_PAUSE_MS = 10_000;

  private final LogState state;
  private final Segments segments;
  private final AppendQueue queue;
  private final SegmentRoller roller;
  private final SegmentCloser closer;
  private final LogChanges changes;
  private final LogEnvironment environment;

  /// The time of the next retention check.
  private long nextCheckNanos;

  private boolean learning;
  private boolean warnedOfFuture;
  private long committedOffset;
  private long stableOffset;
  private long fullyReplicatedOffset;

  /// The log's generation at the last sweep. After a cut, the same offsets may refer to other
  /// records.
  private int generation;

  private boolean purgedUnstored;

  LogMaintenance(
      LogState state,
      Segments segments,
      AppendQueue queue,
      SegmentRoller roller,
      SegmentCloser closer,
      LogChanges changes,
      LogEnvironment environment) {
    this.state = state;
    this.segments = segments;
    this.queue = queue;
    this.roller = roller;
    this.closer = closer;
    this.changes = changes;
    this.environment = environment;
    this.nextCheckNanos = environment.firstCheckNanos();
  }

  /// The last stable offset at the last sweep.
  long stableOffset() {
    return generation == state.metadata().generation() ? stableOffset : 0;
  }

  long fullyReplicatedOffset() {
    return fullyReplicatedOffset;
  }

  /// Lets the next sweep apply retention.
  void checkSoon() {
    nextCheckNanos = environment.earliestCheckNanos();
  }

  boolean isQuiet() {
    return !learning && !purgedUnstored;
  }

  void storePurgedIfDue() {
    if (purgedUnstored) {
      storePurged();
    }
  }

  /// Stores the purged offset. On a full disk or during a directory switch, a later sweep does it.
  void storePurged() {
    purgedUnstored = state.isSwitching();
    if (purgedUnstored) {
      return;
    }
    long offset = state.purgedOffset();
    environment.run(
        state.id().lane(),
        folder -> PurgedFile.raise(folder, state.id(), offset),
        Outcome.of(
            _ -> {},
            cause -> {
              purgedUnstored = true;
              if (!ResourceExhaustion.causedBy(cause)) {
                environment.failed(state, cause);
              }
            }));
  }

  /// @param highWatermark records at or after it are kept
  void run(long highWatermark, long everywhere) {
    generation = state.metadata().generation();
    fullyReplicatedOffset = everywhere;
    state.offsets().committed(highWatermark);
    storePurgedIfDue();
    changes.storeProducersIfDue();
    committedOffset = Math.min(highWatermark, state.offsets().safe());
    stableOffset = state.producers().stableOffset(committedOffset);
    state.producers().expire(environment.loop().nanos(), state.settings().producerExpirationMs());
    if (environment.loop().nanos() - nextCheckNanos >= 0 || mustFreeSpace()) {
      retain();
    }
    if (waitsTooLong(segments.active()) && canRoll()) {
      roller.roll();
      environment.directory().compactSoon();
    }
    closer.closeIdle();
  }

  /// Whether the log may have records that a nearly full disk deletes: uploaded or held ones.
  private boolean mustFreeSpace() {
    Hold hold = state.listener().hold();
    return hold.lacksSpace()
        || ((state.listener().uploadedOffset() > state.offsets().start()
                || hold.covers(state.offsets().end()))
            && Retention.isNearlyFull(environment.disk()));
  }

  private boolean canRoll() {
    return state.acceptsAppends() && queue.settled();
  }

  /// Whether records exceed the maximum compaction lag only because their segment is active.
  private boolean waitsTooLong(Segment active) {
    CompactionConfig compaction = state.settings().compaction();
    long lagMs = compaction.lagMaxMs();
    if (!compaction.enabled() || lagMs == Long.MAX_VALUE || active.size() == 0) {
      return false;
    }
    if (!active.knowsTimes()) {
      learnTimes(active, () -> {});
      return false;
    }
    // Records that arrive with old timestamps must not each get their own segment.
    long pauseMs = Math.min(lagMs, ROLL_PAUSE_MS);
    return roller.activeMs() >= lagMs
        || roller.activeMs() >= pauseMs && environment.trustedWallMs() - active.firstMs() >= lagMs;
  }

  private void retain() {
    if (learning || generation != state.metadata().generation()) {
      return;
    }
    Retention retention =
        Retention.of(
            state.settings(),
            environment,
            state.listener(),
            committedOffset,
            segments.sizeBytes() - segments.first().size());
    Segment unknown = retention.unknown(segments.list());
    if (unknown != null) {
      learnTimes(unknown, this::retain);
      return;
    }
    if (canRoll() && (retention.activeExpired(segments.active()) || isTrimmed(segments.active()))) {
      roller.roll();
    }
    nextCheckNanos = environment.nextCheckNanos();
    warnOfFuture(segments.first(), retention.nowMs());
    LogRemoval removal = retention.removal(segments.list(), state.offsets().start());
    if (removal != null) {
      Runnable ended = state.listener().beginRemoval();
      changes.moveStart(
          removal.toOffset(),
          Outcome.of(
              _ -> {
                state.listener().removed(removal);
                ended.run();
              },
              _ -> ended.run()));
    } else if (segments.count() > 1 && isTrimmed(segments.first())) {
      changes.storeProducers();
    }
  }

  /// Whether DeleteRecords has passed all of a segment's records.
  private boolean isTrimmed(Segment segment) {
    return segment.size() > 0 && segment.nextOffset() <= state.offsets().start();
  }

  private void warnOfFuture(Segment oldest, long nowMs) {
    boolean ahead =
        state.settings().retentionMs() >= 0 && oldest.newestMs() - nowMs > Retention.AHEAD_MS_MAX;
    if (ahead && !warnedOfFuture) {
      LOG.warn(
          "{}: retention.ms is blocked by a future timestamp, {}, in the oldest segment",
          state.name(),
          Instant.ofEpochMilli(oldest.newestMs()));
    }
    warnedOfFuture = ahead;
  }

  /// Loads a segment's timestamps without keeping its file open, which keeps a startup with many
  /// logs cheap.
  private void learnTimes(Segment segment, Runnable then) {
    if (learning) {
      return;
    }
    learning = true;
    segments.learnTimes(
        segment,
        Outcome.of(
            _ -> {
              learning = false;
              if (!state.isClosed()) {
                then.run();
              }
            },
            cause -> {
              learning = false;
              nextCheckNanos = environment.nextCheckNanos();
              String message = "{}: cannot read segment {}";
              if (ResourceExhaustion.causedBy(cause)) {
                // It affects every log at once, and the next check tries again.
                LOG.debug(message, state.name(), segment.baseOffset(), cause);
              } else {
                LOG.warn(message, state.name(), segment.baseOffset(), cause);
              }
            }));
  }
}
