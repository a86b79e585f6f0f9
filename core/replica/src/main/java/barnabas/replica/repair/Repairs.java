package barnabas.replica.repair;

import barnabas.log.PartitionLog;
import barnabas.log.file.Damage;
import barnabas.log.repair.LogRepair;
import barnabas.replica.common.ClusterLinks;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.LocalReplica.RepairState;
import barnabas.replica.common.ReplicationContext;
import barnabas.world.Loop;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Repairs one loop's corrupt leader and follower logs from other replicas, one at a time. Owned by
/// that loop.
public final class Repairs {
  private static final Logger LOG = LoggerFactory.getLogger(Repairs.class);
  private static final long PAUSE_MS_MIN = 250;
  private static final long PAUSE_MS_MAX = 30_000;

  /// Failures are logged from this backoff on. The first ones are normal after a start.
  private static final long LOGGED_FROM_MS = 8_000;

  /// A donor that has just started may not have opened its log yet.
  private static final int COMPLETE_ATTEMPTS_MIN = 2;

  private static final long LOG_PAUSE_NANOS = 600_000_000_000L;

  private final ReplicationContext context;
  private final ClusterLinks cluster;
  private final Loop loop;

  /// The replicas that are being repaired, queued or backing off.
  private final Map<LocalReplica, Job> damaged = new LinkedHashMap<>();

  /// The first one is in progress.
  private final ArrayDeque<Job> due = new ArrayDeque<>();

  public Repairs(ReplicationContext context) {
    this.context = context;
    this.cluster = context.cluster();
    this.loop = context.loop();
  }

  /// Repairs a replica until no damage is known in it. Begins after this call has returned.
  public void add(LocalReplica replica, Damage first) {
    if (!has(replica)) {
      LOG.warn("{}: {}; repairing from other replicas", replica.name(), first);
      enqueue(new Job(replica));
    }
  }

  public boolean has(LocalReplica replica) {
    return damaged.containsKey(replica);
  }

  public RepairState state(LocalReplica replica) {
    Job job = damaged.get(replica);
    if (job != null && job.backoffMs < LOGGED_FROM_MS) {
      return RepairState.EXPECTED;
    }
    return job != null && job.completeAttempts < COMPLETE_ATTEMPTS_MIN
        ? RepairState.AWAITS_DONOR
        : RepairState.NONE;
  }

  private void enqueue(Job job) {
    damaged.put(job.replica, job);
    due.addLast(job);
    if (due.size() == 1) {
      loop.post(this::attempt);
    }
  }

  private void attempt() {
    Job job = due.getFirst();
    PartitionLog log = job.replica.log();
    if (log == null || log.damages().isEmpty()) {
      damaged.remove(job.replica);
      nextTurn();
      return;
    }
    Damage damage = log.damages().getFirst();
    List<RemoteDonor> donors = donors(job.replica);
    new LogRepair(
            log,
            List.copyOf(donors),
            reason -> {
              job.completeAttempts =
                  donors.stream().anyMatch(RemoteDonor::isUnreachable)
                      ? 0
                      : job.completeAttempts + 1;
              donors.forEach(RemoteDonor::hangUp);
              nextTurn();
              ended(job, damage, reason);
            })
        .start();
  }

  private void nextTurn() {
    due.removeFirst();
    if (!due.isEmpty()) {
      loop.post(this::attempt);
    }
  }

  /// In-sync replicas come first.
  private List<RemoteDonor> donors(LocalReplica replica) {
    Set<Integer> brokers = new LinkedHashSet<>(replica.leadership().inSync());
    brokers.addAll(replica.leadership().replicas());
    brokers.remove(cluster.links().nodeId());
    return brokers.stream()
        .map(
            id ->
                new RemoteDonor(
                    replica,
                    id,
                    context.image().isActive(id) ? cluster.peer(id) : null,
                    cluster.links()))
        .toList();
  }

  private void ended(Job job, Damage damage, @Nullable String reason) {
    if (job.replica.log() == null) {
      damaged.remove(job.replica);
      return;
    }
    // Its role may have waited while the log took no appends.
    job.replica.proceed();
    if (reason == null) {
      enqueue(new Job(job.replica));
      return;
    }
    job.replica.requestHealthCheck();
    job.backoffMs = Math.clamp(2 * job.backoffMs, PAUSE_MS_MIN, PAUSE_MS_MAX);
    if (job.backoffMs >= LOGGED_FROM_MS
        && (job.loggedNanos == null || loop.nanos() - job.loggedNanos >= LOG_PAUSE_NANOS)) {
      job.loggedNanos = loop.nanos();
      LOG.error("{}: {}; repair failed: {}", job.replica.name(), damage, reason);
    }
    loop.after(job.backoffMs, () -> enqueue(job));
  }

  /// A replica to repair, with its number of consecutive failures.
  private static final class Job {
    private final LocalReplica replica;
    private long backoffMs;

    /// The consecutive attempts in which no donor was unreachable.
    private int completeAttempts;

    private @Nullable Long loggedNanos;

    Job(LocalReplica replica) {
      this.replica = replica;
    }
  }
}
