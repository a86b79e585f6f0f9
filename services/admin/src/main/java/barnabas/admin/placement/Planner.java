package barnabas.admin.placement;

import barnabas.admin.placement.LayoutDraft.Placement;
import barnabas.admin.text.Sizes;
import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/// Plans reassignments, as pure functions from a [Layout] to a [Plan]. They throw [ToolFailure] if
/// no broker can host a replica.
///
/// Only `fill` copies data just to improve balance. The other plans copy no more than they must.
public final class Planner {
  private static final int ESTIMATE_STEPS = 200;

  private final LayoutDraft draft;
  private final Set<Integer> leaving;
  private final List<Integer> open;
  private final Balancer balancer;
  private final List<TopicPartition> offline = new ArrayList<>();

  private Planner(Layout layout, Set<Integer> leaving) {
    this.draft = new LayoutDraft(layout);
    this.leaving = leaving;
    this.open =
        draft.brokers().stream()
            .filter(broker -> broker.open() && !leaving.contains(broker.id()))
            .map(Layout.Broker::id)
            .toList();
    this.balancer = new Balancer(draft, open);
  }

  /// Takes all replicas off some brokers.
  ///
  /// @param lower whether a replica is dropped if every broker that stays has one already
  public static Plan drain(Layout layout, Set<Integer> leaving, boolean lower) {
    var planner = new Planner(layout, leaving);
    planner.evacuate(Set.of(), lower);
    planner.evenAtNoCost();
    return planner.plan();
  }

  /// Moves one broker's replicas to another, or to a third where racks, free space or existing
  /// replicas require it.
  public static Plan replace(Layout layout, int oldId, int newId) {
    var planner = new Planner(layout, Set.of(oldId));
    planner.evacuate(Set.of(newId), false);
    return planner.plan();
  }

  /// Sets each partition's replication factor.
  public static Plan replicate(Layout layout, ToIntFunction<Layout.Partition> factor) {
    var planner = new Planner(layout, Set.of());
    for (Placement one :
        planner.select(each -> each.replicas().size() != factor.applyAsInt(each.given()))) {
      planner.resize(one, factor.applyAsInt(one.given()));
    }
    planner.evenAtNoCost();
    return planner.plan();
  }

  /// Gives some brokers their share, and copies to no others.
  ///
  /// @param receivers none to even out all brokers
  public static Plan fill(Layout layout, Set<Integer> receivers) {
    var planner = new Planner(layout, Set.of());
    // Replicas for the emptier brokers must be copied in any case, so they are placed first.
    List<Integer> first = receivers.isEmpty() ? planner.belowAverage() : List.copyOf(receivers);
    planner.balancer.evenReplicas(
        (one, _, to) -> isSettled(one) && (first.contains(to) || one.wasOn(to)));
    if (receivers.isEmpty()) {
      planner.balancer.evenReplicas((one, _, _) -> isSettled(one));
    }
    planner.balancer.evenLeaders(Placement::isChanged);
    planner.balancer.evenLeaders(Planner::isSettled);
    return planner.plan();
  }

  /// Runs only the first balancing steps, as a quick estimate of which brokers would gain.
  public static Plan estimate(Layout layout) {
    var planner = new Planner(layout, Set.of());
    planner.balancer.stopAfter(ESTIMATE_STEPS);
    planner.balancer.evenReplicas((one, _, _) -> isSettled(one));
    planner.balancer.stopAfter(ESTIMATE_STEPS);
    planner.balancer.evenLeaders(Planner::isSettled);
    return planner.plan();
  }

  private Plan plan() {
    return draft.plan(offline);
  }

  private void evacuate(Set<Integer> favoured, boolean lower) {
    for (Placement one : select(each -> leaving.stream().anyMatch(each::isOn))) {
      for (int id : one.replicas().stream().filter(leaving::contains).toList()) {
        if (!isOnAllThatStay(one)) {
          one.shift(id, bestPlace(one, favoured));
        } else if (lower && one.replicas().size() > 1) {
          one.drop(id);
        } else {
          throw new ToolFailure(
              ("too few brokers would be left for the replicas %s of %s; add a broker first, or use"
                      + " './barnabas cluster remove' with --lower-replication-factor. A node that will"
                      + " return needs neither: stop it with SIGTERM")
                  .formatted(one.given().replicas(), one.given().name()));
        }
      }
    }
  }

  /// A broker that is only down, cordoned or full is no reason to have fewer replicas.
  private boolean isOnAllThatStay(Placement one) {
    return draft.brokers().stream()
        .allMatch(broker -> leaving.contains(broker.id()) || one.isOn(broker.id()));
  }

  private void resize(Placement one, int factor) {
    while (one.replicas().size() < factor) {
      one.add(bestPlace(one, Set.of()));
    }
    while (one.replicas().size() > factor) {
      one.drop(leastNeeded(one));
    }
  }

  private void evenAtNoCost() {
    balancer.evenReplicas(
        (one, from, to) ->
            one.isChanged() && (!one.wasOn(from) || one.given().inSync().contains(to)));
    balancer.evenLeaders(Placement::isChanged);
  }

  /// The matching partitions, largest first since those are hardest to place. Offline ones are
  /// recorded and left out.
  private List<Placement> select(Predicate<Placement> which) {
    List<Placement> selected = new ArrayList<>();
    for (Placement one : draft.whole().partitions().stream().filter(which).toList()) {
      if (one.given().isOffline()) {
        offline.add(one.given().name());
      } else {
        selected.add(one);
      }
    }
    // Exempt replicas count against a broker's limit, and may be moved before the others.
    selected.sort(
        Comparator.comparing(Placement::isExempt).thenComparingLong(Placement::bytes).reversed());
    return selected;
  }

  private int bestPlace(Placement one, Set<Integer> favoured) {
    List<Integer> others = open.stream().filter(id -> !one.isOn(id)).toList();
    if (others.isEmpty()) {
      throw new ToolFailure(
          ("no broker can take a replica of %s: those that have none are down, cordoned or"
                  + " unreachable; './barnabas cluster' says what to do")
              .formatted(one.given().name()));
    }
    return others.stream()
        .filter(id -> one.isExempt() ? one.hasSpaceOn(id) : one.fitsOn(id))
        .min(
            Comparator.<Integer>comparingInt(id -> one.inRackOf(id, leaving))
                .thenComparing(id -> !favoured.contains(id))
                .thenComparing(byLoad(one)))
        .orElseThrow(
            () ->
                new ToolFailure(
                    ("the brokers %s would have no space left for %s (%s), or more replicas than their max.broker.partitions;"
                            + " see './barnabas cluster disks'")
                        .formatted(others, one.given().name(), Sizes.format(one.bytes()))));
  }

  private int leastNeeded(Placement one) {
    return one.replicas().stream()
        .max(
            Comparator.<Integer, Boolean>comparing(id -> !one.given().inSync().contains(id))
                .thenComparing(id -> !open.contains(id))
                .thenComparingInt(id -> one.inRackOf(id, List.of(id)))
                .thenComparing(id -> !id.equals(one.replicas().getFirst()))
                .thenComparing(byLoad(one)))
        .orElseThrow();
  }

  private Comparator<Integer> byLoad(Placement one) {
    return Comparator.<Integer>comparingInt(id -> one.topic().of(id).replicas())
        .thenComparingInt(this::replicasOn)
        .thenComparingLong(id -> draft.whole().of(id).bytes());
  }

  private List<Integer> belowAverage() {
    double average = open.stream().mapToInt(this::replicasOn).average().orElse(0);
    return open.stream().filter(id -> replicasOn(id) < average).toList();
  }

  private int replicasOn(int brokerId) {
    return draft.whole().of(brokerId).replicas();
  }

  private static boolean isSettled(Placement one) {
    return !one.given().moving() && !one.given().isOffline();
  }
}
