package barnabas.replica;

import barnabas.link.LinkHandler;
import barnabas.log.PartitionLog;
import barnabas.metadata.image.PartitionId;
import barnabas.replica.common.IsrRequests;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.LoopRef;
import barnabas.replica.common.ReplicationContext;
import barnabas.replica.common.Throttle;
import barnabas.replica.follower.Fetchers;
import barnabas.replica.follower.Follower;
import barnabas.replica.follower.ReceiveMemory;
import barnabas.replica.repair.Repairs;
import barnabas.replica.sender.FollowerSession;
import barnabas.replica.sender.ReplicationSenders;
import barnabas.replica.sender.StreamAcceptor;
import barnabas.world.SlicedWork;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Holds one loop's replication services and drives their timer. Owned by that loop.
///
/// Time is counted in ticks that ran, so a paused process does not blame its peers for the pause.
/// Each tick checks all connections, but only the replicas that asked for it.
final class Replicator {
  private static final int CHECKS_PER_SLICE = 512;

  private final ReplicationContext context;
  private final ReplicationSenders senders;
  private final Fetchers fetchers;
  private final IsrRequests requests;
  private final Repairs repairs;
  private final LongSupplier logsOpened;
  private final Throttle leaderThrottle;
  private final Throttle followerThrottle;
  private final Set<FollowerSession> sessions = new LinkedHashSet<>();
  private final SlicedWork checks;
  private List<Runnable> watched = new ArrayList<>();
  private boolean ticking;

  /// @param leaders finds a partition of this loop that has followers
  /// @param logsOpened counts the finished attempts to open a log
  Replicator(
      ReplicationContext context,
      ReceiveMemory.Pool pool,
      Function<PartitionId, @Nullable StreamAcceptor> leaders,
      LongSupplier logsOpened) {
    this.context = context;
    this.senders = new ReplicationSenders(context, leaders);
    this.fetchers = new Fetchers(context, pool);
    this.requests = new IsrRequests(context);
    this.repairs = new Repairs(context);
    this.checks = new SlicedWork(context.loop(), CHECKS_PER_SLICE);
    this.logsOpened = logsOpened;
    this.leaderThrottle = new Throttle(context.loop());
    this.followerThrottle = new Throttle(context.loop());
  }

  ReplicationContext context() {
    return context;
  }

  ReplicationSenders senders() {
    return senders;
  }

  IsrRequests requests() {
    return requests;
  }

  Repairs repairs() {
    return repairs;
  }

  long logsOpened() {
    return logsOpened.getAsLong();
  }

  /// Only the first loop's throttles are used.
  Throttle leaderThrottle() {
    return leaderThrottle;
  }

  Throttle followerThrottle() {
    return followerThrottle;
  }

  Follower follower(LocalReplica replica, PartitionLog log) {
    tickLater();
    return fetchers.follower(replica, log);
  }

  /// See [Fetchers#expect].
  void expect(int leaderId) {
    tickLater();
    fetchers.expect(leaderId);
  }

  void redial() {
    fetchers.redial();
  }

  /// Creates the handler for a link from a follower.
  ///
  /// @param owner finds the senders of a partition's loop
  /// @param all the senders of every loop
  LinkHandler accept(
      Function<PartitionId, LoopRef<ReplicationSenders>> owner,
      List<LoopRef<ReplicationSenders>> all) {
    FollowerSession session = new FollowerSession(context.loop(), owner, all, sessions::remove);
    sessions.add(session);
    tickLater();
    return session;
  }

  /// Runs a task at the next tick.
  void watch(Runnable task) {
    watched.add(task);
    tickLater();
  }

  void stop() {
    checks.clear();
    fetchers.stop();
  }

  private void tickLater() {
    if (!ticking) {
      ticking = true;
      context.loop().after(ReplicationContext.TICK_MS, this::tick);
    }
  }

  private void tick() {
    if (context.isStopped()) {
      return;
    }
    ticking = false;
    context.tick();
    List.copyOf(sessions).forEach(FollowerSession::tick);
    fetchers.tick();
    checks.add(watched.iterator(), Runnable::run);
    watched = new ArrayList<>();
    checks.start();
    if (!sessions.isEmpty() || !fetchers.isEmpty()) {
      tickLater();
    }
  }
}
