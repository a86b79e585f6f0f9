package barnabas.replica.tier;

import barnabas.log.PartitionLog;
import barnabas.log.TierAccess;
import barnabas.log.file.Damage;
import barnabas.log.retention.TrustedClock;
import barnabas.metadata.command.AlterRemoteLogs;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.RemotePointer;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.RemoteReads;
import barnabas.replica.common.Tiers;
import barnabas.replica.model.ReplicaStarts;
import barnabas.replica.model.TierStatus;
import barnabas.replica.remote.RemoteLog;
import barnabas.replica.remote.RemotePrefix;
import barnabas.replica.remote.RemoteSearch;
import barnabas.replica.schema.Manifest;
import barnabas.wire.ErrorCode;
import barnabas.world.Invariant;
import barnabas.world.Loop;
import barnabas.world.MemoryQueue;
import barnabas.world.Outcome;
import barnabas.world.RemoteStorage;
import barnabas.world.SlicedWork;
import java.io.IOException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One loop's tiered storage: checks its partitions for due work, and holds the leaders' readers.
/// Owned by that loop, and created with its first tiered partition.
public final class Tiering {
  private static final Logger LOG = LoggerFactory.getLogger(Tiering.class);

  /// The interval at which loaded logs are checked for a full object.
  private static final long TICK_MS = 500;

  private static final long READER_IDLE_NANOS = 300_000_000_000L;
  private static final int CHECKS_PER_SLICE = 500;
  private static final int SEARCHES_MAX = 4;
  private static final long RESTORE_RETRY_MS = 2_000;

  private final TierContext context;
  private final Table table;
  private final TierJobs jobs;
  private final Sweeper sweeper;
  private final TieringEnd ending;
  private final DownloadMemory memory;
  private final MemoryQueue searches = new MemoryQueue(SEARCHES_MAX);
  private final Map<LocalReplica, RemoteReader> readers = new LinkedHashMap<>();

  private final LookupOutages lookupOutages;

  /// The running operation of each replica. A replica without a running operation has no entry.
  private final Map<LocalReplica, Operation> operations = new HashMap<>();

  private final long intervalMs;
  private long msUntilPeriodic;

  /// The replicas of the loop.
  public interface Table {
    /// A copy of all replicas, or of the tiered ones whose files are loaded.
    Iterator<? extends LocalReplica> replicas(boolean all);

    /// Applies the loop's newest metadata to a partition.
    void refresh(PartitionId id);

    /// Whether this loop deletes the objects of the cluster's deleted topics.
    boolean purgesTopics();

    /// See `Followers.mayPurge`.
    boolean followersMayPurge(LocalReplica leader);

    /// See `Followers.reviewStarts`; null if the leader's followers are not tracked yet.
    @Nullable ReplicaStarts reviewStarts(LocalReplica leader);

    boolean isStopped();
  }

  public Tiering(int brokerId, Loop loop, TierHost host, TrustedClock clock, Table table) {
    this.lookupOutages = new LookupOutages(loop);
    this.context =
        new TierContext(
            loop,
            host,
            table,
            clock,
            new IndexCache(loop, host.storage(), host.indexHeap()),
            new PointerRequests(loop, host, table::refresh));
    this.table = table;
    this.jobs = new TierJobs(context, brokerId);
    this.sweeper = new Sweeper(context);
    this.ending = new TieringEnd(context);
    this.memory = new DownloadMemory(loop, host);
    this.intervalMs = host.setting("remote.log.manager.task.interval.ms");
    this.msUntilPeriodic = intervalMs;
    tickLater();
  }

  /// Starts what a replica's new role, settings or pointer have made due.
  public void changed(LocalReplica replica) {
    if (!replica.settings().tier().enabled()
        || (readers.get(replica) instanceof RemoteReader reader && reader.isOutdated())) {
      closeReader(replica);
    }
    check(replica, false);
  }

  /// Applies local retention after an upload.
  public void uploaded(LocalReplica replica) {
    if (replica.log() instanceof PartitionLog log) {
      new TierAccess(log).checkRetentionSoon();
      context.loop().post(replica::sweep);
    }
  }

  /// Forgets a leader whose epoch has ended.
  public void resigned(LocalReplica replica) {
    closeReader(replica);
    lookupOutages.forget(replica);
    sweeper.forget(replica);
    jobs.forget(replica);
    ending.forget(replica);
  }

  /// @param notify wakes the fetches that wait at the partition
  public RemoteReads reader(LocalReplica leader, Runnable notify) {
    return readers.computeIfAbsent(leader, _ -> new RemoteReader(context, memory, leader, notify));
  }

  /// Reads a leader's manifest; possibly before this call returns.
  public void manifest(LocalReplica leader, Outcome<RemoteLog> outcome) {
    readManifest(leader, lookupOutages.start(leader).watch(outcome));
  }

  /// Finds a remote record by its timestamp.
  ///
  /// @param timedOut runs instead of the outcome after `remote.list.offsets.request.timeout.ms`
  public void search(
      LocalReplica leader,
      RemoteSearch.Query query,
      Outcome<PartitionLog.Found> outcome,
      Runnable timedOut) {
    boolean[] open = {true};
    LookupOutages.Lookup lookup = lookupOutages.start(leader);
    Loop.Timer timer =
        context
            .loop()
            .after(
                Math.min(
                    Integer.MAX_VALUE,
                    context.host().setting("remote.list.offsets.request.timeout.ms")),
                () -> {
                  open[0] = false;
                  lookup.failed(
                      new IOException(
                          "a lookup took longer than remote.list.offsets.request.timeout.ms"));
                  timedOut.run();
                });
    Consumer<Runnable> end =
        answer -> {
          timer.cancel();
          searches.release(1);
          if (open[0]) {
            answer.run();
          }
        };
    Outcome<PartitionLog.Found> watched = lookup.watch(outcome);
    Outcome<PartitionLog.Found> ended =
        Outcome.of(
            found -> end.accept(() -> watched.done(found)),
            cause -> end.accept(() -> watched.failed(cause)));
    searches.hold(
        1,
        () -> {
          if (open[0]) {
            readManifest(
                leader, Outcome.of(log -> search(log, query, lookup, ended), ended::failed));
          } else {
            searches.release(1);
          }
        });
  }

  /// Raises the log start offset in a leader's pointer, without the store.
  public void deleteBefore(LocalReplica leader, long offset, Consumer<ErrorCode> answer) {
    context
        .requests()
        .submit(
            new AlterRemoteLogs.Change(
                leader.id(), leader.leadership().leaderEpoch(), null, 0, offset, 0),
            code ->
                answer.accept(
                    code == ErrorCode.NONE
                        ? code
                        : PointerRequests.isFinal(code)
                            ? ErrorCode.NOT_LEADER_OR_FOLLOWER
                            : ErrorCode.REQUEST_TIMED_OUT));
  }

  public TierStatus status(LocalReplica replica, PartitionLog log) {
    Tiers tiers = Tiers.of(replica, log);
    String problem =
        jobs.problem(replica) instanceof String failure ? failure : ending.problem(replica, tiers);
    RemoteReader reader = readers.get(replica);
    return new TierStatus(
        tiers.pointer().manifest().bytes(),
        tiers.pendingOffset(),
        tiers.settings().copying()
            ? new TierAccess(log).sizeFrom(tiers.pendingOffset()).bytes()
            : 0,
        jobs.overdueMs(replica),
        problem != null ? problem : sweeper.problem(replica),
        reader == null ? null : reader.damage(),
        lookupOutages.lastingFailure(replica) instanceof String failure
            ? failure
            : reader == null ? null : reader.lastingFailure());
  }

  private void readManifest(LocalReplica leader, Outcome<RemoteLog> outcome) {
    context.indexes().log(context.prefix(leader), leader.leadership().remote(), outcome);
  }

  private void search(
      RemoteLog log,
      RemoteSearch.Query query,
      LookupOutages.Lookup lookup,
      Outcome<PartitionLog.Found> outcome) {
    if (query.firstEntry(log).orElse(null) instanceof Manifest.Entry first) {
      lookup.beginsAt(first.baseOffset());
      context.run(
          RemoteStorage.Pool.READER, store -> new RemoteSearch(store, log, query).run(), outcome);
    } else {
      context.loop().post(() -> outcome.done(new PartitionLog.Found(-1, -1, -1)));
    }
  }

  private void tickLater() {
    context.loop().after(Math.min(TICK_MS, intervalMs), this::tick);
  }

  private void tick() {
    if (table.isStopped()) {
      return;
    }
    jobs.dropOutdated();
    msUntilPeriodic -= TICK_MS;
    boolean periodic = msUntilPeriodic <= 0;
    if (periodic) {
      msUntilPeriodic = intervalMs;
      long idleNanos = context.loop().nanos() - READER_IDLE_NANOS;
      readers.entrySet().stream()
          .filter(each -> each.getValue().isUnusedSince(idleNanos))
          .map(Map.Entry::getKey)
          .toList()
          .forEach(this::closeReader);
      memory.dropUnused();
      lookupOutages.dropForgotten();
      if (table.purgesTopics()) {
        context.host().image().remoteLogs().deletedSinceMs().forEach(sweeper::purge);
      }
    }
    var checks = new SlicedWork(context.loop(), CHECKS_PER_SLICE);
    checks.add(table.replicas(periodic), each -> check(each, periodic));
    checks.add(this::tickLater);
    checks.start();
  }

  private void check(LocalReplica replica, boolean periodic) {
    if (replica.isTiered() && replica.log() instanceof PartitionLog log) {
      jobs.check(replica, periodic);
      if (operations.get(replica) != Operation.DELETING_LOCAL_RECORDS) {
        ending.check(replica, Tiers.of(replica, log));
      }
      trimLocal(replica, Tiers.of(replica, log));
      if (periodic) {
        sweeper.check(replica);
        expireBacklog(replica, Tiers.of(replica, log));
      }
    }
  }

  /// Applies the total retention without the store, so that it limits the disks while uploads fail
  /// or are too slow.
  private void expireBacklog(LocalReplica replica, Tiers tiers) {
    if (jobs.overdueMs(replica) == 0
        || !replica.isLeading()
        || !tiers.settings().copying()
        || tiers.mustAdopt()) {
      return;
    }
    long start = tiers.startOffset();
    long end = new TierPolicy(tiers, context.nowMs()).expiredOffset();
    if (end > start && tryBegin(replica, Operation.EXPIRING_BACKLOG)) {
      Runnable endRemoval = replica.beginRemoval();
      deleteBefore(
          replica,
          end,
          code -> {
            end(replica, Operation.EXPIRING_BACKLOG);
            endRemoval.run();
            if (code == ErrorCode.NONE) {
              LOG.info(
                  "{}: retention deletes offsets {} to {} before all are uploaded",
                  replica.name(),
                  start,
                  end - 1);
              check(replica, false);
            }
          });
    }
  }

  /// Deletes a leader's local records before the start offset; followers get it from the leader.
  /// Any replica deletes uploaded records that are damaged, since the store has a checked copy, and
  /// those that are compacted there.
  private void trimLocal(LocalReplica replica, Tiers tiers) {
    PartitionLog log = tiers.log();
    if (tiers.lacksProducers()) {
      restoreProducers(replica);
      return;
    }
    long damageEnd = deletableDamageEnd(replica, tiers);
    boolean damaged = damageEnd > tiers.startOffset();
    long offset =
        damaged
            ? damageEnd
            : Math.max(
                replica.isLeading() ? tiers.startOffset() : 0,
                Math.min(tiers.rewrittenOffset(), tiers.uploadedOffset()));
    if (offset <= log.startOffset()
        || offset > log.committedHint()
        || !log.acceptsAppends()
        || !tryBegin(replica, Operation.DELETING_LOCAL_RECORDS)) {
      return;
    }
    if (damaged) {
      LOG.warn(
          "{}: {}; offsets before {} are now read from remote storage",
          replica.name(),
          tiers.lowestDamage(),
          offset);
    }
    // TieringEnd would take the new start for retention, and delete the store's copy too.
    ending.forget(replica);
    log.deleteRecordsBefore(
        offset,
        Outcome.of(
            _ -> {
              end(replica, Operation.DELETING_LOCAL_RECORDS);
              replica.startMoved();
            },
            cause -> {
              end(replica, Operation.DELETING_LOCAL_RECORDS);
              LOG.debug("{}: local records are not deleted yet", replica.name(), cause);
            }));
  }

  /// The offset before which a replica deletes its records because of damage; else -1.
  ///
  /// While tiering ends, only a leader does so, since its followers can't copy past the damage. It
  /// waits for a repair, for a job that may be dropping the objects, and for the one deletion of
  /// [TieringEnd], which would otherwise include these records.
  private long deletableDamageEnd(LocalReplica replica, Tiers tiers) {
    if (!(tiers.lowestDamage() instanceof Damage lowest)) {
      return -1;
    } else if (lowest.fromOffset() < tiers.uploadedOffset()) {
      return tiers.uploadedOffset();
    }
    return replica.isLeading()
            && !replica.expectsRepair()
            && !jobs.hasBacklog(replica)
            && tiers.pointer().trimmedToReplicas()
        ? tiers.uploadedDamageEndOffset()
        : -1;
  }

  private void restoreProducers(LocalReplica replica) {
    if (!tryBegin(replica, Operation.RESTORING_PRODUCERS)) {
      return;
    }
    RemotePrefix prefix = context.prefix(replica);
    RemotePointer pointer = replica.leadership().remote();
    context.run(
        RemoteStorage.Pool.READER,
        store -> RemoteLog.read(store, prefix, pointer).producers(),
        Outcome.of(
            producers -> {
              end(replica, Operation.RESTORING_PRODUCERS);
              if (replica.log() instanceof PartitionLog log
                  && Tiers.of(replica, log).lacksProducers()) {
                log.producers()
                    .restoreMissed(producers.before(log.endOffset()), context.loop().nanos());
              }
            },
            cause -> {
              context
                  .loop()
                  .after(RESTORE_RETRY_MS, () -> end(replica, Operation.RESTORING_PRODUCERS));
              LOG.debug("{}: the producers are not restored yet", replica.name(), cause);
            }));
  }

  /// @return false if the replica has an operation already; a later check tries again
  private boolean tryBegin(LocalReplica replica, Operation operation) {
    return operations.putIfAbsent(replica, operation) == null;
  }

  private void end(LocalReplica replica, Operation operation) {
    Operation running = operations.remove(replica);
    Invariant.check(running == operation, "only the running operation can end", replica.id());
  }

  private void closeReader(LocalReplica replica) {
    if (readers.remove(replica) instanceof RemoteReader reader) {
      reader.close();
    }
  }

  /// Asynchronous work that a check of a replica begins. Until the result arrives, each further
  /// check would begin the same work again. So a replica has at most one operation at a time.
  private enum Operation {
    /// Waits for the controller to raise the start offset past records that were never uploaded.
    EXPIRING_BACKLOG,
    /// Waits for the log to delete its first records.
    DELETING_LOCAL_RECORDS,
    /// Waits for the producer state from the manifest. After a failed read, waits for the next
    /// attempt.
    RESTORING_PRODUCERS
  }
}
