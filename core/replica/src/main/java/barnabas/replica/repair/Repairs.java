package barnabas.replica.repair;

import barnabas.log.PartitionLog;
import barnabas.log.RepairAccess;
import barnabas.log.file.Damage;
import barnabas.log.producer.ProducerStates;
import barnabas.log.repair.LogRepair;
import barnabas.replica.common.ClusterLinks;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.LocalReplica.RepairState;
import barnabas.replica.common.MissedProducers;
import barnabas.replica.common.ReplicationContext;
import barnabas.world.Loop;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Repairs one loop's corrupt leader and follower logs from other replicas, one at a time. Owned by
/// that loop.
public final class Repairs {
  private static final Logger LOG = LoggerFactory.getLogger(Repairs.class);
  private static final long PAUSE_MS_MIN = 250;
  private static final long PAUSE_MS_MAX = 30_000;
  private static final long POLL_MS = 1_000;

  /// Failures are logged from this backoff on. The first ones are normal after a start.
  private static final long LOGGED_FROM_MS = 8_000;

  /// A donor that has just started may not know the high watermark yet.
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

  /// The range that a replica must repair next; null if there is none.
  public static @Nullable Damage firstDamage(LocalReplica replica) {
    if (!(replica.log() instanceof PartitionLog log)) {
      return null;
    }
    Damage deleted = new MissedProducers(replica, log).deleted();
    return deleted != null || log.damages().isEmpty() ? deleted : log.damages().getFirst();
  }

  /// Repairs a replica until no damage is known in it. Begins after this call has returned.
  public void add(LocalReplica replica, Damage first) {
    if (!has(replica)) {
      LOG.warn("{}: {}; repairing from other replicas", replica.name(), first);
      enqueue(new Job(replica, loop.nanos()));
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
    Damage damage = firstDamage(job.replica);
    if (log == null || damage == null) {
      damaged.remove(job.replica);
      nextTurn();
      return;
    }
    List<BrokerDonor> donors = donors(job.replica);
    job.activeReplicas = activeReplicas(job.replica);
    if (job.fetchesProducers != lacksDeletedProducers(job.replica)) {
      job.fetchesProducers = !job.fetchesProducers;
      job.backoffMs = 0;
      job.completeAttempts = 0;
    }
    Consumer<@Nullable String> ended =
        reason -> {
          job.completeAttempts =
              donors.stream().anyMatch(BrokerDonor::isUnavailable) ? 0 : job.completeAttempts + 1;
          donors.forEach(BrokerDonor::hangUp);
          nextTurn();
          ended(job, damage, reason);
        };
    if (job.fetchesProducers) {
      new ProducerRepair(job.replica, donors, ended).run();
    } else {
      new LogRepair(log, List.copyOf(donors), ended).start();
    }
  }

  private static boolean lacksDeletedProducers(LocalReplica replica) {
    return replica.log() instanceof PartitionLog log
        && new MissedProducers(replica, log).deleted() != null;
  }

  private List<Integer> activeReplicas(LocalReplica replica) {
    return replica.leadership().replicas().stream().filter(context.image()::isActive).toList();
  }

  private void nextTurn() {
    due.removeFirst();
    if (!due.isEmpty()) {
      loop.post(this::attempt);
    }
  }

  /// In-sync replicas come first.
  private List<BrokerDonor> donors(LocalReplica replica) {
    Set<Integer> brokers = new LinkedHashSet<>(replica.leadership().inSync());
    brokers.addAll(replica.leadership().replicas());
    brokers.remove(cluster.links().nodeId());
    return brokers.stream()
        .map(
            id ->
                new BrokerDonor(
                    replica,
                    id,
                    context.image().isActive(id) ? cluster.peer(id) : null,
                    cluster.links()))
        .toList();
  }

  private void ended(Job job, Damage damage, @Nullable String reason) {
    if (!(job.replica.log() instanceof PartitionLog log)) {
      damaged.remove(job.replica);
      return;
    }
    // Its role may have waited while the log took no appends.
    job.replica.proceed();
    if (reason == null) {
      enqueue(new Job(job.replica, loop.nanos()));
      return;
    }
    job.replica.requestHealthCheck();
    job.backoffMs = Math.clamp(2 * job.backoffMs, PAUSE_MS_MIN, PAUSE_MS_MAX);
    if (job.fetchesProducers
        && lacksDeletedProducers(job.replica)
        && log.acceptsAppends()
        && isHopeless(job)) {
      LOG.error(
          "{}: {}; their retries would be stored again: {}", job.replica.name(), damage, reason);
      RepairAccess.of(log).restoreProducers(new ProducerStates());
      enqueue(new Job(job.replica, loop.nanos()));
      return;
    }
    if (job.backoffMs >= LOGGED_FROM_MS
        && (job.loggedNanos == null || loop.nanos() - job.loggedNanos >= LOG_PAUSE_NANOS)) {
      job.loggedNanos = loop.nanos();
      LOG.error("{}: {}; repair failed: {}", job.replica.name(), damage, reason);
    }
    backOff(job, job.backoffMs);
  }

  /// Whether no replica has the producers, or their clients have stopped retrying.
  private boolean isHopeless(Job job) {
    return switch (state(job.replica)) {
      case NONE -> true;
      case EXPECTED -> false;
      case AWAITS_DONOR -> loop.nanos() - job.startNanos >= ProducerStates.RETRY_WINDOW_NANOS;
    };
  }

  /// Ends early if a donor returns, or if the damaged batches are deleted.
  private void backOff(Job job, long leftMs) {
    if (!job.activeReplicas.containsAll(activeReplicas(job.replica))) {
      job.backoffMs = 0;
      enqueue(job);
    } else if (leftMs <= 0 || job.fetchesProducers != lacksDeletedProducers(job.replica)) {
      enqueue(job);
    } else {
      loop.after(Math.min(leftMs, POLL_MS), () -> backOff(job, leftMs - POLL_MS));
    }
  }

  /// A replica to repair, with its number of consecutive failures.
  private static final class Job {
    private final LocalReplica replica;
    private final long startNanos;
    private long backoffMs;

    // As of the last attempt.
    private List<Integer> activeReplicas = List.of();
    private boolean fetchesProducers;

    /// The consecutive attempts in which no donor was unavailable.
    private int completeAttempts;

    private @Nullable Long loggedNanos;

    Job(LocalReplica replica, long startNanos) {
      this.startNanos = startNanos;
      this.replica = replica;
    }
  }
}
