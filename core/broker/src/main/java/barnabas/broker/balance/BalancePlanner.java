package barnabas.broker.balance;

import static java.util.Objects.requireNonNullElse;

import barnabas.broker.balance.LoadDraft.Host;
import barnabas.broker.balance.LoadDraft.Placement;
import barnabas.broker.balance.LoadDraft.Shift;
import barnabas.broker.peer.LoadMeasured;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Plans reassignments that spread traffic and size, as a pure function of the brokers' loads.
///
/// Each step brings one [Measure] closer to its mean. It takes no earlier measure further out of
/// its tolerance, except by partitions that are too quiet to be copied back for their traffic.
public final class BalancePlanner {

  private static final int STEPS_MAX = 500;

  /// A copy goes to one of this many brokers with the least load.
  private static final int RECEIVERS_MAX = 32;

  /// The least weight of a step, as a share of the tolerance.
  private static final double WEIGHT_MIN = 0.0001;

  /// The same for a copy that spreads traffic, whose cost does not fall with its weight.
  private static final double COPIED_TRAFFIC_MIN = 0.02;

  /// The receiver must end below the giver's earlier load by this share of the weight, and by the
  /// tolerance. So a step is undone only after the loads have changed by twice that margin.
  private static final double MARGIN = 1.0 / 3;

  private final LoadDraft draft;
  private final boolean leadersMayMove;
  private final List<Goal> goals = new ArrayList<>();
  private int steps;

  private BalancePlanner(SortedMap<Integer, LoadMeasured> loads, int largeCopiesMax) {
    this.draft = new LoadDraft(loads, largeCopiesMax);
    this.leadersMayMove = loads.values().stream().allMatch(LoadMeasured::leadersMayMove);
    int percent = loads.values().stream().mapToInt(LoadMeasured::thresholdPercent).max().orElse(0);
    for (Measure measure : Measure.values()) {
      double mean =
          draft.hosts().stream().mapToLong(host -> host.load(measure)).average().orElse(0);
      goals.add(new Goal(measure, mean, Math.max(mean * percent / 100, measure.deviationMin())));
    }
  }

  /// @param loads of all registered brokers, by id
  /// @param largeCopiesMax how many replicas of 16 MiB or more one broker may receive
  public static BalancePlan plan(SortedMap<Integer, LoadMeasured> loads, int largeCopiesMax) {
    for (Map.Entry<Integer, LoadMeasured> each : loads.entrySet()) {
      if (!each.getValue().obstacle().isEmpty()) {
        return BalancePlan.postponed(
            "broker " + each.getKey() + " reports that " + each.getValue().obstacle());
      }
    }
    return new BalancePlanner(loads, largeCopiesMax).plan();
  }

  private BalancePlan plan() {
    if (leadersMayMove) {
      pursue(goals.getFirst(), false);
    }
    goals.forEach(goal -> pursue(goal, true));
    List<String> imbalances = goals.stream().filter(this::isMissed).map(this::imbalance).toList();
    return new BalancePlan("", leadersMayMove, draft.decisions(), draft.forecasts(), imbalances);
  }

  private boolean isMissed(Goal goal) {
    return draft.hosts().stream().anyMatch(goal::isExceededBy);
  }

  /// Relieves the most loaded broker that has something to give, until none has.
  private void pursue(Goal goal, boolean copies) {
    if (!isMissed(goal)) {
      return;
    }
    Comparator<Host> byLoad = Comparator.comparingLong(host -> host.load(goal.measure));
    List<Host> givers = new ArrayList<>(draft.hosts());
    List<Host> receivers = new ArrayList<>(draft.hosts());
    while (steps < STEPS_MAX && !givers.isEmpty()) {
      givers.sort(byLoad);
      receivers.sort(byLoad);
      Shift best =
          bestShift(
              goal,
              givers.getLast(),
              copies ? receivers.subList(0, Math.min(RECEIVERS_MAX, receivers.size())) : null);
      if (best == null) {
        givers.removeLast();
      } else {
        draft.apply(best, goal.reason(best));
        steps++;
      }
    }
  }

  /// @param receivers of a copy; null to move only leadership
  private @Nullable Shift bestShift(Goal goal, Host from, @Nullable List<Host> receivers) {
    Shift best = null;
    for (Placement placement : from.placements) {
      for (Host to : receivers == null ? draft.hostsOf(placement) : receivers) {
        Shift shift = new Shift(placement, from, to, receivers != null);
        if (goal.isServedBy(shift)
            && (best == null || shift.gain(goal.measure) > best.gain(goal.measure))
            && shift.isPossible()
            && hindrance(shift, goal) == null) {
          best = shift;
        }
      }
    }
    return best;
  }

  /// The obstacle to a step that serves a goal; null if there is none.
  private @Nullable Hindrance hindrance(Shift shift, Goal goal) {
    if (!leadersMayMove && shift.placement().isLedBy(shift.from())) {
      return Hindrance.LEADERS;
    }
    if (!shift.copies()) {
      return null;
    }
    if (shift.to().refusal(shift.placement()) instanceof Hindrance refusal) {
      return refusal;
    }
    if (!draft.keepsRacks(shift.placement(), shift.from(), shift.to())) {
      return Hindrance.RACKS;
    }
    return goals.subList(0, goals.indexOf(goal)).stream().allMatch(each -> each.tolerates(shift))
        ? null
        : Hindrance.EARLIER_GOAL;
  }

  /// Describes a goal that the plan misses, and why the most loaded broker gives no more.
  private String imbalance(Goal goal) {
    Measure measure = goal.measure;
    List<Host> hosts = new ArrayList<>(draft.hosts());
    hosts.sort(Comparator.comparingLong(host -> host.load(measure)));
    Host from = hosts.getLast();
    Set<Hindrance> found = EnumSet.noneOf(Hindrance.class);
    servingShifts(goal, from, from.placements, hosts)
        .forEach(
            shift -> found.add(requireNonNullElse(hindrance(shift, goal), Hindrance.LATER_PLAN)));
    if (servingShifts(goal, from, from.coolingDown, hosts).findAny().isPresent()) {
      found.add(Hindrance.COOL_DOWN);
    }
    if (found.isEmpty()) {
      found.add(Hindrance.WEIGHT);
    }
    return "%s stays uneven, from %s on broker %d to %s on broker %d: %s"
        .formatted(
            measure.label(),
            measure.format((double) hosts.getFirst().load(measure)),
            hosts.getFirst().id,
            measure.format((double) from.load(measure)),
            from.id,
            found.stream().map(Hindrance::text).collect(Collectors.joining("; ")));
  }

  /// @param hosts by ascending load
  private Stream<Shift> servingShifts(
      Goal goal, Host from, List<Placement> placements, List<Host> hosts) {
    return placements.stream()
        .flatMap(
            each ->
                Stream.concat(
                    draft.hostsOf(each).stream().map(to -> new Shift(each, from, to, false)),
                    hosts.stream().limit(RECEIVERS_MAX).map(to -> new Shift(each, from, to, true))))
        .filter(shift -> shift.isPossible() && goal.isServedBy(shift));
  }

  /// An even spread of one measure. Steps begin when a broker is further from the mean than the
  /// threshold, and continue until all are within the tolerance, which is half of that.
  private record Goal(Measure measure, double mean, double threshold) {

    boolean isExceededBy(Host host) {
      return Math.abs(host.load(measure) - mean) > threshold;
    }

    boolean isServedBy(Shift shift) {
      long weight = shift.weight(measure);
      double shareMin = shift.copies() && measure != Measure.SIZE ? COPIED_TRAFFIC_MIN : WEIGHT_MIN;
      return weight >= tolerance() * shareMin
          && shift.gap(measure) - weight >= Math.max(tolerance(), weight * MARGIN)
          && !staysWithin(shift.to().load(measure), shift.from().load(measure));
    }

    /// Whether a step for a later goal takes this one no further out of its tolerance. Traffic that
    /// would not justify a copy does not prevent one, or a trickle would pin every large partition.
    boolean tolerates(Shift shift) {
      long weight = shift.weight(measure);
      return weight < tolerance() * COPIED_TRAFFIC_MIN
          || shift.gain(measure) >= 0
          || staysWithin(shift.from().load(measure) - weight, shift.to().load(measure) + weight);
    }

    String reason(Shift shift) {
      return "%s of %s goes from broker %d (%s) to broker %d (%s), mean %s"
          .formatted(
              measure.label(),
              measure.format((double) shift.weight(measure)),
              shift.from().id,
              measure.format((double) shift.from().load(measure)),
              shift.to().id,
              measure.format((double) shift.to().load(measure)),
              measure.format(mean));
    }

    private boolean staysWithin(long low, long high) {
      return low >= mean - tolerance() && high <= mean + tolerance();
    }

    private double tolerance() {
      return threshold / 2;
    }
  }
}
