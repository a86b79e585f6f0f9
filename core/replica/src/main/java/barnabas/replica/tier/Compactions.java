package barnabas.replica.tier;

import barnabas.log.CompactionConfig;
import barnabas.log.retention.Hold;
import barnabas.metadata.image.RemotePointer;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.Tiers;
import barnabas.replica.remote.RemoteCompaction;
import barnabas.world.HeapAccount;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Schedules the [RemoteCompaction]s of one loop's leaders: one at a time, in the order in which
/// they became due. Owned by that loop.
final class Compactions {
  private static final Logger LOG = LoggerFactory.getLogger(Compactions.class);

  /// While uploads or deletions are due, a pass gets one step after this many of them.
  private static final int UPLOADS_PER_STEP = 4;

  /// Each failure in a row halves it.
  private static final int STEP_OBJECTS_MAX = 32;

  /// After this many in a row, a pass gives way to other partitions.
  private static final int FAILURES_MAX = 10;

  /// The pause after that, as a multiple of the pass's duration: the next downloads everything
  /// again.
  private static final int FAILED_PAUSE_FACTOR = 5;

  /// Each further failed pass doubles the pause, up to a day.
  private static final long DOUBLED_PAUSE_MS_MAX = 86_400_000;

  private static final int HEAP_BYTES_PER_KEY = 32;

  private final TierContext context;
  private final Consumer<LocalReplica> check;
  private final HeapAccount heap;
  private final LinkedHashSet<LocalReplica> waiting = new LinkedHashSet<>();
  private final Map<LocalReplica, Pause> pauses = new HashMap<>();
  private @Nullable Pass pass;

  /// @param check queues a job for a replica that has work
  Compactions(TierContext context, Consumer<LocalReplica> check) {
    this.context = context;
    this.check = check;
    this.heap = context.host().compactionHeap();
  }

  /// Queues a leader whose pass is due.
  void check(LocalReplica replica) {
    if (!isRunning(replica) && isDue(replica)) {
      waiting.add(replica);
    }
    proceed();
  }

  boolean isRunning(LocalReplica replica) {
    return pass != null && pass.replica.equals(replica) && pass.isValid();
  }

  /// The pass that gets a replica's next job instead of another step; null if none does.
  @Nullable Pass claim(LocalReplica replica, TierPolicy.Step other) {
    if (pass == null
        || !isRunning(replica)
        || !(other == TierPolicy.Step.NONE || ++pass.uploads > UPLOADS_PER_STEP)) {
      return null;
    }
    pass.uploads = 0;
    pass.busy = true;
    return pass;
  }

  /// Why the last pass was given up; null if it was not.
  @Nullable String problem(LocalReplica replica) {
    return pauses.get(replica) instanceof Pause pause && isCompacted(replica)
        ? pause.problem
        : null;
  }

  void forget(LocalReplica replica) {
    waiting.remove(replica);
    pauses.remove(replica);
  }

  /// Drops a pass that can't go on, and begins the next one.
  void proceed() {
    if (pass != null && !pass.busy && !pass.isValid()) {
      pass = null;
      heap.set(0);
    }
    while (pass == null && !waiting.isEmpty()) {
      LocalReplica replica = waiting.removeFirst();
      if (isDue(replica)) {
        pass = new Pass(replica);
        context.loop().post(() -> check.accept(replica));
      }
    }
  }

  private boolean isDue(LocalReplica replica) {
    return isCompacted(replica)
        && !(pauses.get(replica) instanceof Pause pause
            && context.nowMs() <= pause.untilMs
            && pause.config.equals(config(replica))
            && (pause.input == null || pause.input.equals(new Input(replica))))
        && RemoteCompaction.mayBeDue(
            config(replica), replica.leadership().remote().manifest(), context.nowMs())
        && context.host().mayCompact();
  }

  private static boolean isCompacted(LocalReplica replica) {
    if (!config(replica).enabled() || !replica.isLeading() || replica.log() == null) {
      return false;
    }
    Tiers tiers = Tiers.of(replica, replica.log());
    return tiers.settings().copying()
        && tiers.hasRemoteRecords()
        && !tiers.hasPurgedTail()
        && !tiers.mustAdopt();
  }

  private static CompactionConfig config(LocalReplica replica) {
    return replica.settings().log().compaction();
  }

  /// No pass begins until a time, unless the configs change.
  ///
  /// @param input a change of this ends the pause too; null if none does
  private record Pause(
      long untilMs,
      long lengthMs,
      CompactionConfig config,
      @Nullable String problem,
      @Nullable Input input) {}

  private record Input(long manifestNumber, Hold hold) {
    Input(LocalReplica replica) {
      this(replica.leadership().remote().number(), replica.hold());
    }
  }

  /// The running pass.
  final class Pass {
    final RemoteCompaction work;
    private final LocalReplica replica;
    private final int leaderEpoch;
    private final int holdRevocations;
    private final Hold hold;
    private final CompactionConfig config;
    private final RemotePointer.Summary began;
    private final long beganMs = context.nowMs();
    private int uploads;
    private int failures;
    private boolean busy;
    private boolean over;

    private Pass(LocalReplica replica) {
      this.replica = replica;
      this.leaderEpoch = replica.leadership().leaderEpoch();
      this.holdRevocations = replica.holdRevocations();
      this.hold = replica.hold();
      this.config = config(replica);
      this.began = replica.leadership().remote().manifest();
      var limits =
          new RemoteCompaction.Limits(
              heap.bytesMax(),
              context.host().setting("log.cleaner.dedupe.buffer.size"),
              replica.settings().tier().objectBytes(),
              replica.settings().tier().retentionMs());
      this.work = new RemoteCompaction(config, limits, began, hold);
      long keysMax =
          Math.min(Integer.MAX_VALUE, began.endOffset() - began.compaction().cleanOffset());
      heap.set(Math.min(limits.heapBytes(), HEAP_BYTES_PER_KEY * keysMax + 3 * began.bytes()));
    }

    int objectsMax() {
      return Math.max(1, STEP_OBJECTS_MAX >> failures);
    }

    /// @param done whether the step's result is in force
    void stepEnded(boolean done, @Nullable IOException failure) {
      busy = false;
      if (done && isValid()) {
        failures = 0;
        work.confirm();
        if (work.isOver()) {
          finish();
        }
      } else if (failure == null) {
        over = true;
      } else if (++failures == FAILURES_MAX) {
        over = true;
        String problem = "remote storage can't be compacted: " + failure.getMessage();
        LOG.warn("{}: {}", replica.name(), problem);
        long lastMs = pauses.get(replica) instanceof Pause last ? last.lengthMs : 0;
        long pauseMs =
            Math.max(
                FAILED_PAUSE_FACTOR * (context.nowMs() - beganMs),
                Math.min(2 * lastMs, DOUBLED_PAUSE_MS_MAX));
        pauses.put(replica, new Pause(context.nowMs() + pauseMs, pauseMs, config, problem, null));
      }
      proceed();
    }

    private void finish() {
      over = true;
      if (work.nextDueMs() > 0) {
        pauses.put(replica, new Pause(work.nextDueMs(), 0, config, null, null));
        return;
      }
      pauses.remove(replica);
      RemotePointer.Summary now = replica.leadership().remote().manifest();
      if (now.dirtyBytes() == 0 && work.idleUntilMs() > now.compaction().purgeDueMs()) {
        // Only the reader's progress would let a pass remove more.
        pauses.put(
            replica, new Pause(work.idleUntilMs(), 0, config, null, new Input(now.number(), hold)));
      }
      LOG.info(
          "{}: compacted remote storage up to offset {}: {} bytes before, {} now",
          replica.name(),
          now.compaction().cleanOffset(),
          began.bytes(),
          now.bytes());
    }

    private boolean isValid() {
      return !over
          && isCompacted(replica)
          && replica.leadership().leaderEpoch() == leaderEpoch
          && replica.holdRevocations() == holdRevocations
          && config.equals(config(replica));
    }
  }
}
