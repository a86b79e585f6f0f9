package barnabas.replica.tier;

import barnabas.metadata.command.AlterRemoteLogs;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.Ownership;
import barnabas.metadata.image.Predecessors;
import barnabas.metadata.image.RecoveredImage;
import barnabas.metadata.image.RemotePointer;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.model.Leadership;
import barnabas.replica.remote.DamagedObject;
import barnabas.replica.remote.RemoteLog;
import barnabas.replica.remote.RemotePrefix;
import barnabas.replica.remote.RemoteSweep;
import barnabas.wire.Uuid;
import barnabas.world.MemoryQueue;
import barnabas.world.Outcome;
import barnabas.world.RemoteStorage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Schedules the [RemoteSweep]s of one loop. A failed one is repeated after the next periodic
/// check. Owned by that loop.
///
/// A deletion waits for two things. The delay gives readers, late writes and operators time. Then a
/// renewal of the ownership that began after the decision must succeed: any cluster that takes the
/// store later finds that decision there, and any older disk is outdated (ADR 43).
final class Sweeper {
  private static final Logger LOG = LoggerFactory.getLogger(Sweeper.class);
  private static final int RUNNING_MAX = 2;
  private static final long RENEWAL_CHECK_MS = 1_000;

  /// The last part of a delay, which a timer counts. The rest is counted in the metadata, so that a
  /// restart or an election does not begin a day's wait again.
  private static final long TIMER_MS_MAX = 60_000;

  private final TierContext context;
  private final MemoryQueue turns = new MemoryQueue(RUNNING_MAX);
  private final Set<LocalReplica> sweeping = new HashSet<>();
  private final Set<Uuid> purging = new HashSet<>();
  private final Map<LocalReplica, String> problems = new HashMap<>();

  Sweeper(TierContext context) {
    this.context = context;
  }

  void check(LocalReplica replica) {
    RemotePointer pointer = replica.leadership().remote();
    long delayMs = replica.settings().tier().deleteDelayMs();
    RemotePointer.Sweep next =
        delayMs > TIMER_MS_MAX && pointer.sweep() instanceof RemotePointer.Sweep waiting
            ? waiting
            : RemotePointer.Sweep.of(pointer.manifest(), 0);
    if (isWanted(replica, next) && !isEarly(next.sinceMs(), delayMs) && sweeping.add(replica)) {
      later(delayMs, () -> sweep(replica, next));
    }
  }

  /// Deletes the objects of a deleted topic, until a listing after the delay finds none.
  ///
  /// @param sinceMs the [Ownership#ownedMs] of the deletion
  void purge(Uuid topicId, long sinceMs) {
    long delayMs = context.host().deleteDelayMs();
    if (!isEarly(sinceMs, delayMs) && purging.add(topicId)) {
      later(delayMs, () -> purgeNow(topicId));
    }
  }

  @Nullable String problem(LocalReplica replica) {
    return problems.get(replica);
  }

  void forget(LocalReplica replica) {
    problems.remove(replica);
  }

  private boolean isEarly(long sinceMs, long delayMs) {
    return hasOwner()
        && (claim().isRefused() || claim().ownedMs() - sinceMs < delayMs - TIMER_MS_MAX);
  }

  private void later(long delayMs, Runnable task) {
    long number = claim().unbegunNumber();
    context
        .loop()
        .after(
            Math.min(delayMs, hasOwner() ? TIMER_MS_MAX : Integer.MAX_VALUE),
            () -> afterRenewal(number, task));
  }

  /// After a refusal the task runs too, and the store rejects it.
  private void afterRenewal(long number, Runnable task) {
    if (awaitsRenewal(number)) {
      context.loop().after(RENEWAL_CHECK_MS, () -> afterRenewal(number, task));
    } else {
      turns.hold(1, task);
    }
  }

  private boolean awaitsRenewal(long number) {
    return hasOwner() && !claim().isRefused() && claim().token().number() < number;
  }

  private boolean hasOwner() {
    return Features.reached(context.host().image(), Features.OWNERSHIP_LEVEL);
  }

  private Ownership claim() {
    return context.host().image().remoteLogs().tiers();
  }

  /// Another leader may have swept meanwhile, and deleted this manifest. After a take-over, the
  /// partition may continue from a manifest that does not build on this one.
  private static boolean isWanted(LocalReplica replica, RemotePointer.Sweep sweep) {
    Leadership leadership = replica.leadership();
    return replica.isLeading()
        && leadership.remote().sweptNumber() < sweep.number()
        && !(replica.settings().tier().enabled()
            && RecoveredImage.isRecoveryBetween(sweep.leaderEpoch(), leadership.leaderEpoch()));
  }

  private void sweep(LocalReplica replica, RemotePointer.Sweep next) {
    if (!isWanted(replica, next)) {
      sweeping.remove(replica);
      turns.release(1);
      return;
    }
    RemotePrefix prefix = context.prefix(replica);
    List<String> owned = Predecessors.owned(context.host().image());
    var swept =
        new AlterRemoteLogs.Change(
            replica.id(), replica.leadership().leaderEpoch(), null, 0, 0, next.number());
    long sweptNumber = replica.leadership().remote().sweptNumber();
    context.run(
        RemoteStorage.Pool.COPIER,
        store -> {
          RemoteLog log = RemoteLog.read(store, prefix, next);
          new RemoteSweep(store).sweep(log, sweptNumber);
          new RemoteSweep(store).sweepInherited(log, sweptNumber, owned);
          return swept;
        },
        Outcome.of(
            _ -> {
              turns.release(1);
              problems.remove(replica);
              context.requests().submit(swept, _ -> sweeping.remove(replica));
            },
            cause -> {
              turns.release(1);
              if (cause instanceof DamagedObject
                  && next.number() < replica.leadership().remote().number()) {
                sweepByNewest(replica);
              } else {
                sweeping.remove(replica);
              }
              failed(replica, "obsolete objects can't be deleted: " + cause.getMessage());
            }));
  }

  /// The manifest that was waited for is unreadable, so the wait begins again with the newest one.
  private void sweepByNewest(LocalReplica replica) {
    var next = RemotePointer.Sweep.of(replica.leadership().remote().manifest(), 0);
    long delayMs = replica.settings().tier().deleteDelayMs();
    context
        .loop()
        .after(
            Math.clamp(delayMs - TIMER_MS_MAX, 0, Integer.MAX_VALUE),
            () -> later(delayMs, () -> sweep(replica, next)));
  }

  private void failed(LocalReplica replica, String problem) {
    if (replica.isLeading() && problems.put(replica, problem) == null && problems.size() == 1) {
      LOG.warn("{}: {}", replica.name(), problem);
    }
  }

  private void purgeNow(Uuid topicId) {
    String clusterId = context.host().image().clusterId();
    List<String> owned = Predecessors.owned(context.host().image());
    context.run(
        RemoteStorage.Pool.COPIER,
        store -> {
          for (String predecessor : owned) {
            new RemoteSweep(store).purge(predecessor, topicId);
          }
          return new RemoteSweep(store).purge(clusterId, topicId);
        },
        Outcome.of(
            found -> {
              turns.release(1);
              if (found) {
                LOG.info("deleted the remote objects of the deleted topic {}", topicId);
                purging.remove(topicId);
              } else {
                context
                    .host()
                    .submit(
                        new AlterRemoteLogs.Purged(topicId),
                        PointerRequests.TIMEOUT_MS,
                        _ -> purging.remove(topicId));
              }
            },
            cause -> {
              turns.release(1);
              purging.remove(topicId);
              LOG.warn(
                  "cannot delete the remote objects of the deleted topic {}: {}",
                  topicId,
                  cause.getMessage());
            }));
  }
}
