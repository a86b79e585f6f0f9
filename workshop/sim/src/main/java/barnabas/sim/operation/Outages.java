package barnabas.sim.operation;

import barnabas.metadata.image.PartitionState;
import barnabas.quorum.QuorumStatus;
import barnabas.sim.check.Violation;
import barnabas.sim.cluster.BrokerMachine;
import barnabas.sim.cluster.ClusterObserver;
import barnabas.sim.cluster.Convergence;
import barnabas.sim.scenario.CoveragePoint;
import barnabas.sim.scenario.Event;
import barnabas.sim.workload.ProbeClient;
import barnabas.sim.workload.WorkloadContext;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Takes nodes of a healthy cluster out of service, and checks that writes resume within a time
/// limit. Owned by the simulation.
public final class Outages {
  private static final String PROMISE = "writes continue without one node";

  /// The largest `replica.lag.time.max.ms` of any scenario.
  public static final long LAG_MS_MAX = 10_000;

  public static final long OUTAGE_MS = 30_000;

  /// For a node that stops cleanly and comes back.
  private static final long RESTART_MS_MAX = 1_000;

  /// For a process whose machine refuses connections.
  static final long DEAD_MS_MAX = 1_500;

  /// For the successor of a dead controller; less than the election timeout.
  private static final long ELECTION_MS_MAX = 700;

  /// For a node that is unreachable. Includes the client's own timeouts.
  private static final long SILENT_MS_MAX = 7_000;

  /// For a node that is reachable but degraded.
  private static final long DEGRADED_MS_MAX = LAG_MS_MAX + 15_000;

  private final WorkloadContext stage;
  private final ClusterObserver insight;
  private final String topic;

  public Outages(WorkloadContext stage, String topic) {
    this.stage = stage;
    this.insight = stage.cluster().insight();
    this.topic = topic;
  }

  /// Injects faults together, each into a node of its own while the cluster can spare one. Their
  /// time limits add up.
  public void check(List<Event.Aimed> outages) {
    BrokerMachine first = stage.cluster().aiming().victims(outages.getFirst()).getFirst();
    if (!canSpare(first.id())) {
      return;
    }
    ProbeClient probe = new ProbeClient(stage);
    write(probe, DEAD_MS_MAX, "before any outage");
    Set<Integer> out = new TreeSet<>();
    QuorumStatus quorum = insight.quorum();
    long boundMs = 0;
    for (Event.Aimed outage : outages) {
      BrokerMachine victim =
          out.isEmpty()
              ? first
              : insight.nodes().stream()
                  .filter(each -> canSpareToo(each.id(), out))
                  .findFirst()
                  .orElse(first);
      out.add(victim.id());
      stage.cluster().strike(outage.fault(), victim);
      boundMs += boundMs(outage.fault());
    }
    if (out.size() > 1) {
      stage.world().count(CoveragePoint.TWO_OUTAGES_BORNE.description());
    }
    boundMs = Math.min(boundMs, OUTAGE_MS - DEAD_MS_MAX);
    String during =
        "during %s of nodes %s".formatted(outages.stream().map(Event.Aimed::fault).toList(), out);
    long endNanos = stage.world().nanos() + OUTAGE_MS * 1_000_000;
    boolean controllerDied =
        outages.size() == 1
            && outages.getFirst().fault() instanceof Event.Kill
            && quorum.leaderId() == first.id();
    probe.write(topic, partitions().size());
    awaitWrites(probe, boundMs - (controllerDied ? awaitElection(quorum.term()) : 0), during);
    stage.world().runFor(SILENT_MS_MAX);
    write(probe, boundMs, "again " + during);
    stage.world().count(CoveragePoint.OUTAGE_BORNE.description());
    probe.kill();
    stage.world().runFor(Math.max(0, endNanos - stage.world().nanos()) / 1_000_000 + DEAD_MS_MAX);
    stage.cluster().heal();
  }

  /// Returns how long the election took.
  private long awaitElection(long term) {
    long beganNanos = stage.world().nanos();
    if (!stage.world().runUntil(() -> insight.quorum().term() > term, ELECTION_MS_MAX)) {
      throw new Violation(PROMISE, "the voters wait for the timeout of a dead controller");
    }
    return (stage.world().nanos() - beganNanos) / 1_000_000;
  }

  /// Restarts one node after the other, each when all are in sync again, while records are written.
  void roll() {
    ProbeClient probe = new ProbeClient(stage);
    Convergence convergence = new Convergence(stage.world(), insight);
    write(probe, DEAD_MS_MAX, "before a rolling restart");
    for (BrokerMachine node : insight.nodes()) {
      if (canSpare(node.id())) {
        node.stop(stage.world().random().nextInt(1_000));
        convergence.await(
            PROMISE,
            () -> {
              writeDuringRestart(probe, node);
              return convergence.lag();
            });
        stage.world().count(CoveragePoint.ROLLED.description());
      }
    }
    probe.kill();
  }

  /// Without a controlled shutdown, the fail-over begins only when the process has stopped.
  private void writeDuringRestart(ProbeClient probe, BrokerMachine node) {
    String when = "during the restart of " + node.machine().name();
    if (node.shape().keys().containsKey("controlled.shutdown.enable")) {
      probe.write(topic, partitions().size());
      stage.world().runUntil(() -> probe.waiting().isEmpty() || !node.isStopping(), RESTART_MS_MAX);
      awaitWrites(probe, DEAD_MS_MAX, when);
    } else {
      write(probe, RESTART_MS_MAX, when);
    }
  }

  private boolean canSpare(int nodeId) {
    boolean majority = insight.voters().size() >= 3 || !insight.voters().contains(nodeId);
    return majority
        && partitions().stream()
            .allMatch(each -> each.replicas().size() > insight.inSyncMin(topic, each));
  }

  private boolean canSpareToo(int nodeId, Set<Integer> out) {
    Predicate<Integer> stays = id -> id != nodeId && !out.contains(id);
    return !out.contains(nodeId)
        && 2 * insight.voters().stream().filter(stays).count() > insight.voters().size()
        && partitions().stream()
            .allMatch(
                each ->
                    each.replicas().stream().filter(stays).count()
                        >= insight.inSyncMin(topic, each));
  }

  private static long boundMs(Event.Fault fault) {
    return switch (fault) {
      case Event.Kill _, Event.Stop _ -> DEAD_MS_MAX;
      case Event.OfDisk _ -> DEGRADED_MS_MAX;
      case Event.CutPeers cut when cut.traffic() != Event.Traffic.ALL -> DEGRADED_MS_MAX;
      default -> SILENT_MS_MAX;
    };
  }

  /// Requires that each partition takes a record within that time.
  void write(ProbeClient probe, long ms, String when) {
    probe.write(topic, partitions().size());
    awaitWrites(probe, ms, when);
  }

  private void awaitWrites(ProbeClient probe, long ms, String when) {
    if (!stage.world().runUntil(probe.waiting()::isEmpty, ms)) {
      int index = probe.waiting().first();
      throw new Violation(
          PROMISE,
          "%s-%d accepted no write for %d ms %s: %s"
              .formatted(topic, index, ms, when, partitions().get(index)));
    }
  }

  private List<PartitionState> partitions() {
    return Objects.requireNonNull(insight.image().topic(topic)).partitions();
  }
}
