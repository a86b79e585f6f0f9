package barnabas.replica.tier;

import barnabas.log.PartitionLog;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.Tiers;
import barnabas.replica.model.ReplicaStarts;
import barnabas.world.Backoff;
import barnabas.world.RemoteStorage;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the [TierJob]s of one loop's leaders: a few at a time, one for each partition, with a
/// backoff after failures. Owned by that loop.
final class TierJobs {
  private static final Logger LOG = LoggerFactory.getLogger(TierJobs.class);
  private static final int RUNNING_MAX = 8;
  private static final Backoff BACKOFF = new Backoff(200, 10_000);
  private static final long WARNING_PAUSE_NANOS = 60_000_000_000L;

  /// Uploads may have been switched off because the store never accepted one.
  private static final int CLEAN_UP_FAILURES_MAX = 10;

  private final TierContext context;
  private final int brokerId;

  /// The partitions that are queued, running or backing off.
  private final Map<LocalReplica, Backlog> backlogs = new HashMap<>();

  private final ArrayDeque<Backlog> queue = new ArrayDeque<>();
  private final Map<LocalReplica, WholeUpload> wholeUploads = new LinkedHashMap<>();

  /// The state before each partition's last upload, until no further step is due.
  private final Map<LocalReplica, UploadBase> uploadBases = new HashMap<>();

  private final Compactions compactions;
  private int running;

  /// Of all partitions. While the store is down, it bounds the rate of attempts.
  private int failuresInARow;

  private long nextWarningNanos;

  TierJobs(TierContext context, int brokerId) {
    this.context = context;
    this.brokerId = brokerId;
    this.compactions = new Compactions(context, replica -> check(replica, false));
    this.nextWarningNanos = context.loop().nanos();
  }

  /// Queues the replica if it is elected and a step is due; see [TierPolicy#next].
  void check(LocalReplica replica, boolean periodic) {
    if (periodic) {
      compactions.check(replica);
    }
    if (!backlogs.containsKey(replica)
        && policy(replica) instanceof TierPolicy policy
        && (next(replica, policy, periodic) != TierPolicy.Step.NONE
            || compactions.isRunning(replica))) {
      var backlog = new Backlog(replica, periodic, context.loop().nanos());
      backlogs.put(replica, backlog);
      enqueue(backlog);
    }
  }

  boolean hasBacklog(LocalReplica replica) {
    return backlogs.containsKey(replica);
  }

  long overdueMs(LocalReplica replica) {
    return backlogs.get(replica) instanceof Backlog backlog
        ? (context.loop().nanos() - backlog.sinceNanos) / 1_000_000
        : 0;
  }

  @Nullable String problem(LocalReplica replica) {
    return backlogs.get(replica) instanceof Backlog backlog && backlog.problem != null
        ? backlog.problem
        : compactions.problem(replica);
  }

  /// Frees the memory of the work that can't go on.
  void dropOutdated() {
    List.copyOf(wholeUploads.keySet()).forEach(each -> check(each, false));
    uploadBases.keySet().removeIf(each -> !each.isLeading());
    wholeUploads.values().removeIf(each -> !each.isValid());
    compactions.proceed();
  }

  void forget(LocalReplica replica) {
    compactions.forget(replica);
  }

  private TierPolicy.Step next(LocalReplica replica, TierPolicy policy, boolean periodic) {
    TierPolicy.Step step = due(replica, policy, periodic);
    return step == TierPolicy.Step.CLEAR && needsObjects(replica, policy.tiers())
        ? TierPolicy.Step.NONE
        : step;
  }

  /// A replica counts as complete only if it, or the store, has all of the partition's records. The
  /// leader's copy alone may have damage that no follower has found yet.
  private boolean needsObjects(LocalReplica leader, Tiers tiers) {
    int copiesMin = Math.min(2, tiers.leadership().settledReplicas());
    return tiers.isEnding()
        && !(context.table().reviewStarts(leader) instanceof ReplicaStarts starts
            && tiers.leadership().inSync().size() >= copiesMin
            && starts.completeMaxOffset() <= tiers.startOffset()
            && tiers.uploadedDamageEndOffset() <= tiers.startOffset());
  }

  /// A whole upload goes on as long as there are stable records, since none of it is in force yet.
  private TierPolicy.Step due(LocalReplica replica, TierPolicy policy, boolean periodic) {
    wholeUploads.computeIfPresent(replica, (_, each) -> each.isValid() ? each : null);
    if (wholeUploads.get(replica) instanceof WholeUpload whole) {
      return whole.offset() < policy.stableOffset() ? TierPolicy.Step.UPLOAD : TierPolicy.Step.NONE;
    }
    // The periodic check misses a partition that is busy with a pass.
    TierPolicy.Step step =
        policy.next(replica.isLeading(), periodic || compactions.isRunning(replica));
    if (step == TierPolicy.Step.NONE
        && replica.isLeading()
        && uploadBases.get(replica) instanceof UploadBase base) {
      if (base.number != replica.leadership().remote().number()) {
        uploadBases.remove(replica);
      } else {
        return replica.settings().tier().enabled() ? TierPolicy.Step.TRIM : TierPolicy.Step.CLEAR;
      }
    }
    return step;
  }

  private @Nullable TierPolicy policy(LocalReplica replica) {
    return replica.leadership().leaderId() == brokerId
            && replica.log() instanceof PartitionLog log
            && (replica.isLeading() || replica.awaitsRemoteLog())
        ? new TierPolicy(Tiers.of(replica, log), context.nowMs())
        : null;
  }

  /// A partition that has no leader meanwhile goes first.
  private void enqueue(Backlog backlog) {
    if (backlog.replica.isLeading()) {
      queue.addLast(backlog);
    } else {
      queue.addFirst(backlog);
    }
    context.loop().post(this::startNext);
  }

  private void startNext() {
    // Throttled uploads can hold all usual slots.
    if (queue.isEmpty()
        || running >= (queue.getFirst().replica.isLeading() ? RUNNING_MAX : 2 * RUNNING_MAX)) {
      return;
    }
    Backlog next = queue.removeFirst();
    running++;
    if (policy(next.replica) instanceof TierPolicy policy) {
      TierPolicy.Step step = next(next.replica, policy, next.periodic);
      // Retention goes on although the local records can't be uploaded.
      TierPolicy.Step deletion =
          step == TierPolicy.Step.UPLOAD && next.failures > 0 && !next.postponesUpload
              ? policy.deletion()
              : TierPolicy.Step.NONE;
      next.postponesUpload = deletion != TierPolicy.Step.NONE;
      start(next, policy, next.postponesUpload ? deletion : step);
    } else {
      next.postponesUpload = false;
      ended(next, null);
    }
  }

  private void start(Backlog backlog, TierPolicy policy, TierPolicy.Step step) {
    LocalReplica replica = backlog.replica;
    RemoteStorage.Pool pool = RemoteStorage.Pool.COPIER;
    if (step == TierPolicy.Step.UPLOAD) {
      boolean late = isLate(uploadBases.get(replica), policy);
      uploadBases.put(
          replica,
          new UploadBase(replica.leadership().remote().number(), policy.pendingBytes(), late));
      pool = late ? RemoteStorage.Pool.LATE_COPIER : pool;
    }
    var setup =
        new TierJob.Setup(context, replica, policy, pool, failure -> ended(backlog, failure));
    if (compactions.claim(replica, step) instanceof Compactions.Pass pass) {
      new CompactionJob(setup, pass).run();
      return;
    }
    switch (step) {
      case NONE -> ended(backlog, null);
      case ADOPT -> new AdoptionJob(setup).run();
      case RESTART -> new RestartJob(setup).run();
      case UPLOAD -> upload(setup).run();
      case CLEAR -> new ManifestJob(setup, ManifestJob.Kind.CLEAR).run();
      case TRIM -> new ManifestJob(setup, ManifestJob.Kind.TRIM).run();
      case EXPIRE -> new ManifestJob(setup, ManifestJob.Kind.EXPIRE).run();
      case FILL -> new ManifestJob(setup, ManifestJob.Kind.FILL).run();
    }
  }

  private UploadJob upload(TierJob.Setup setup) {
    LocalReplica replica = setup.replica();
    Tiers tiers = setup.policy().tiers();
    if (!wholeUploads.containsKey(replica) && !WholeUpload.isNeeded(context, replica, tiers)) {
      return new UploadJob(setup);
    }
    compactions.proceed();
    return new WholeUploadJob(
        setup,
        wholeUploads.computeIfAbsent(
            replica,
            _ ->
                new WholeUpload(
                    replica, tiers.log(), (int) context.host().randomness().nextLong())));
  }

  /// Uploads are late once the backlog has grown during one of them, until less than two objects
  /// wait. A backlog that shrinks anyway, as when tiering is switched on, delays no producer.
  private static boolean isLate(@Nullable UploadBase last, TierPolicy policy) {
    long pendingBytes = policy.pendingBytes();
    return last != null
        && pendingBytes >= 2L * policy.tiers().settings().objectBytes()
        && (last.late || pendingBytes > last.pendingBytes);
  }

  private void ended(Backlog backlog, @Nullable IOException failure) {
    if (failure != null) {
      failed(backlog, failure);
      return;
    } else if (backlog.postponesUpload) {
      // The upload keeps its problem and its backoff.
      enqueue(backlog);
      freeSlot();
      return;
    }
    failuresInARow = 0;
    backlogs.remove(backlog.replica);
    if (backlog.replica.awaitsRemoteLog()) {
      backlog.replica.proceed();
    }
    check(backlog.replica, false);
    freeSlot();
  }

  private void failed(Backlog backlog, IOException failure) {
    backlog.problem = String.valueOf(failure.getMessage());
    if (!backlog.replica.settings().tier().copying() && backlog.failures >= CLEAN_UP_FAILURES_MAX) {
      uploadBases.remove(backlog.replica);
    }
    long nowNanos = context.loop().nanos();
    if (++backlog.failures > 1 && nowNanos - nextWarningNanos >= 0) {
      nextWarningNanos = nowNanos + WARNING_PAUSE_NANOS;
      LOG.warn(
          "{}: remote storage can't be updated, and {} partitions of {} wait: {}",
          backlog.replica.name(),
          backlogs.size(),
          context.loop().name(),
          backlog.problem);
    }
    context.loop().after(BACKOFF.afterMs(backlog.failures), () -> enqueue(backlog));
    context.loop().after(++failuresInARow < RUNNING_MAX ? 0 : BACKOFF.firstMs(), this::freeSlot);
  }

  private void freeSlot() {
    running--;
    context.loop().post(this::startNext);
  }

  /// @param number the manifest's. If the upload is given up, another change must take the next
  ///   number, or no sweep deletes its objects
  private record UploadBase(long number, long pendingBytes, boolean late) {}

  private static final class Backlog {
    private final LocalReplica replica;
    private final boolean periodic;
    private final long sinceNanos;
    private int failures;
    private @Nullable String problem;

    /// Whether the last job deletes objects in place of an upload that has failed.
    private boolean postponesUpload;

    Backlog(LocalReplica replica, boolean periodic, long sinceNanos) {
      this.replica = replica;
      this.periodic = periodic;
      this.sinceNanos = sinceNanos;
    }
  }
}
