package barnabas.broker.balance;

import barnabas.broker.activity.OffLoop;
import barnabas.broker.balance.BalancePlan.Decision;
import barnabas.broker.measure.NodeMonitors;
import barnabas.broker.peer.LoadMeasured;
import barnabas.broker.peer.MeasureLoad;
import barnabas.broker.shard.BrokerCalls;
import barnabas.broker.shard.ControllerClient;
import barnabas.broker.shard.ResultCollector;
import barnabas.broker.shard.Shard;
import barnabas.link.Service;
import barnabas.metadata.command.ElectLeaders;
import barnabas.metadata.command.MovePartitions;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.world.Loop;
import barnabas.world.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Balances the cluster in rounds while `balance.enable` is set: has all brokers measure, plans on
/// a worker thread, and starts the reassignments. Owned by the node's first loop.
///
/// Only the registered broker with the lowest id does so. It needs no successor, since nothing
/// moves while a broker is down.
public final class AutoBalancer {

  private static final Logger LOG = LoggerFactory.getLogger(AutoBalancer.class);

  private static final int TIMEOUT_MS = 30_000;

  /// For each receiving broker in one round, as the commands allow at a time.
  private static final int LARGE_COPIES_MAX = 4;

  /// Decisions that are logged in one turn of the loop.
  private static final int LINES_PER_TURN = 20;

  private final Shard shard;
  private final Configs configs;
  private final Work work;
  private final LoadMeter meter;
  private final ControllerClient controller;
  private final NodeMonitors monitors;
  private final int intervalMs;
  private final BrokerCalls calls;

  /// The brokers that the previous round would have relieved.
  private Set<Integer> overloaded = Set.of();

  private Loop.@Nullable Timer next;
  private long round;
  private String status = "";

  /// @param shard the first one
  /// @param monitors tell when the node stops
  public AutoBalancer(
      Shard shard,
      Configs configs,
      Work work,
      LoadMeter meter,
      ControllerClient controller,
      NodeMonitors monitors) {
    this.shard = shard;
    this.configs = configs;
    this.work = work;
    this.meter = meter;
    this.controller = controller;
    this.monitors = monitors;
    this.intervalMs = (int) configs.brokerNumber(ClusterImage.EMPTY, "balance.interval.ms");
    this.calls = new BrokerCalls(shard, Service.BALANCE, (long) intervalMs + TIMEOUT_MS);
  }

  /// Follows the setting from now on. To be called before the node's start.
  public void start() {
    shard.onChange(
        _ -> {
          if (next == null && isInCharge()) {
            scheduleRound(0);
          }
        });
  }

  private boolean isInCharge() {
    ClusterImage image = shard.image();
    return image.brokers().size() > 1
        && image.brokers().firstKey() == configs.nodeId()
        && !monitors.isStopped()
        && Boolean.parseBoolean(configs.broker(image, "balance.enable"));
  }

  private void scheduleRound(long delayMs) {
    if (next != null) {
      next.cancel();
    }
    next = shard.loop().after(delayMs, () -> shard.query(shard, this::beginRound));
  }

  private void beginRound() {
    long begun = ++round;
    if (!isInCharge()) {
      next = null;
      overloaded = Set.of();
      status = "";
      return;
    }
    // A round that a bug has ended is followed by another.
    scheduleRound(intervalMs + 4L * TIMEOUT_MS);
    String obstacle = obstacle();
    if (obstacle != null) {
      postpone(obstacle, intervalMs);
      return;
    }
    List<Integer> ids = List.copyOf(shard.image().brokers().keySet());
    long beganNanos = shard.loop().nanos();
    ResultCollector.<Integer, LoadMeasured>all(
        ids,
        this::measure,
        loads ->
            OffLoop.compute(
                shard,
                work,
                () -> BalancePlanner.plan(byId(ids, loads), LARGE_COPIES_MAX),
                plan -> {
                  if (round == begun) {
                    consider(plan, (shard.loop().nanos() - beganNanos) / 1_000_000);
                  }
                }));
  }

  private @Nullable String obstacle() {
    Verdict level = Features.check(shard.image(), Features.BALANCE_LEVEL, "balance.enable");
    if (level.refused()) {
      return level.message();
    }
    for (Broker broker : shard.image().brokers().values()) {
      if (broker.fenced()) {
        return "broker " + broker.id() + " is down";
      }
    }
    return null;
  }

  private void measure(int brokerId, Consumer<LoadMeasured> answer) {
    if (brokerId == configs.nodeId()) {
      meter.measure(shard, intervalMs, answer);
    } else {
      calls.call(
          brokerId,
          new MeasureLoad(intervalMs),
          LoadMeasured.class,
          answer,
          () -> answer.accept(LoadMeasured.DEFAULT.withObstacle("it can't be reached")));
    }
  }

  private static SortedMap<Integer, LoadMeasured> byId(
      List<Integer> ids, List<LoadMeasured> loads) {
    SortedMap<Integer, LoadMeasured> byId = new TreeMap<>();
    for (int i = 0; i < ids.size(); i++) {
      byId.put(ids.get(i), loads.get(i));
    }
    return byId;
  }

  /// A broker is relieved only if it had too much in two measurements in a row, so that a burst
  /// moves nothing.
  private void consider(BalancePlan plan, long tookMs) {
    String obstacle = plan.obstacle().isEmpty() ? obstacle() : plan.obstacle();
    if (obstacle != null) {
      postpone(obstacle, Math.max(0, intervalMs - tookMs));
      return;
    }
    Set<Integer> before = overloaded;
    overloaded = plan.decisions().stream().map(Decision::relieved).collect(Collectors.toSet());
    if (plan.decisions().isEmpty()) {
      report("finds no move that is worthwhile");
      scheduleRound(0);
    } else if (before.contains(plan.decisions().getFirst().relieved()) && isInCharge()) {
      execute(plan.decisions());
    } else {
      scheduleRound(0);
    }
  }

  private void execute(List<Decision> decisions) {
    List<MovePartitions.Wanted> wanted = new ArrayList<>();
    List<PartitionId> elections = new ArrayList<>();
    for (Decision each : decisions) {
      PartitionId id = idIfAsPlanned(each);
      if (id == null) {
        postpone(each.topic() + "-" + each.index() + " has changed since it was measured", 0);
        return;
      }
      wanted.add(new MovePartitions.Wanted(each.topic(), each.index(), each.to()));
      if (each.needsElection()) {
        elections.add(id);
      }
    }
    overloaded = Set.of();
    status = "";
    controller.submit(
        new MovePartitions(wanted, false, "balancing by broker " + configs.nodeId()),
        TIMEOUT_MS,
        answer -> {
          log(decisions, answer.partitions(), 0);
          elect(elections);
        });
  }

  /// The controller repeats an election that is refused here, as for any preferred leader.
  private void elect(List<PartitionId> partitions) {
    if (partitions.isEmpty()) {
      scheduleRound(0);
    } else {
      controller.submit(new ElectLeaders(false, partitions), TIMEOUT_MS, _ -> scheduleRound(0));
    }
  }

  private @Nullable PartitionId idIfAsPlanned(Decision decision) {
    Topic topic = shard.image().topic(decision.topic());
    PartitionId id = topic == null ? null : new PartitionId(topic.id(), decision.index());
    PartitionState state = id == null ? null : shard.image().partition(id);
    return state != null
            && state.move() == null
            && state.replicas().equals(decision.from())
            && state.isr().size() == state.replicas().size()
        ? id
        : null;
  }

  private void log(List<Decision> decisions, List<Verdict> verdicts, int first) {
    int end = Math.min(decisions.size(), first + LINES_PER_TURN);
    for (int i = first; i < end; i++) {
      Decision each = decisions.get(i);
      Verdict verdict = verdicts.get(i);
      LOG.info(
          "balancing moves {}-{} from {} to {}: {}{}",
          each.topic(),
          each.index(),
          each.from(),
          each.to(),
          each.reason(),
          verdict.refused() ? "; the request has failed: " + verdict.message() : "");
    }
    if (end < decisions.size()) {
      shard.loop().post(() -> log(decisions, verdicts, end));
    }
  }

  private void postpone(String obstacle, long delayMs) {
    overloaded = Set.of();
    report("waits: " + obstacle);
    scheduleRound(delayMs);
  }

  private void report(String now) {
    if (!now.equals(status)) {
      status = now;
      LOG.info("balancing {}", now);
    }
  }
}
