package barnabas.admin.placement;

import barnabas.admin.placement.LayoutDraft.Group;
import barnabas.admin.placement.LayoutDraft.Placement;
import barnabas.admin.placement.Plan.Share;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Balances a [LayoutDraft] across brokers by local search. Owned by one [Planner].
///
/// Its goals, by priority: rack diversity, replica count per topic, total replica count, bytes.
/// Topics come before totals because traffic is unknown but most uniform within a topic. Each step
/// improves one goal without harming a higher one, so the search terminates, and changes nothing
/// when run on its own result.
public final class Balancer {
  /// Logs grow and shrink all the time: brokers that differ by less than this count as even.
  public static final long TOLERATED_BYTES = 16 << 20;

  private static final int TOLERATED_PERCENT = 10;

  /// An exchange may copy at most this many bytes per byte of imbalance that it removes.
  private static final int COPIED_PER_EVENED_MAX = 3;

  /// Counts that differ by less are even.
  private static final long UNEVEN_GAP = 2;

  private static final long ANY_GAP = Long.MIN_VALUE;

  private final LayoutDraft draft;
  private final Group whole;
  private final List<Integer> brokerIds;
  private long stepsLeft = Long.MAX_VALUE;

  Balancer(LayoutDraft draft, List<Integer> brokerIds) {
    this.draft = draft;
    this.whole = draft.whole();
    this.brokerIds = brokerIds;
  }

  /// Ends the search early.
  void stopAfter(int steps) {
    stepsLeft = steps;
  }

  /// Shifts replicas as long as a permitted shift helps.
  void evenReplicas(Permit permit) {
    boolean changed = true;
    while (changed) {
      changed =
          whole.partitions().stream().anyMatch(Balancer::sharesRack)
              && level(whole, Share::replicas, ANY_GAP, pair -> separate(pair, permit));
      for (Group topic : draft.topics()) {
        changed |=
            level(topic, Share::replicas, UNEVEN_GAP, pair -> shiftReplica(topic, pair, permit));
      }
      changed |=
          level(whole, Share::replicas, UNEVEN_GAP, pair -> shiftReplica(whole, pair, permit));
      changed |= level(whole, Share::bytes, TOLERATED_BYTES, pair -> exchange(pair, permit));
    }
  }

  /// Changes the preferred leaders of some partitions, which copies nothing.
  void evenLeaders(Predicate<Placement> which) {
    boolean changed = true;
    while (changed) {
      changed = false;
      for (Group topic : draft.topics()) {
        changed |=
            level(topic, Share::leaders, UNEVEN_GAP, pair -> shiftLeader(topic, pair, which));
      }
      changed |= level(whole, Share::leaders, UNEVEN_GAP, pair -> shiftLeader(whole, pair, which));
    }
  }

  /// Repeats a step, from the most loaded broker to the least loaded, until it has failed for each
  /// pair that differs by `gapMin` or more.
  ///
  /// @return whether any step succeeded
  private boolean level(
      Group group, ToLongFunction<Share> measure, long gapMin, Predicate<Pair> step) {
    var loads = brokerIds.stream().map(group::of).mapToLong(measure).summaryStatistics();
    if (loads.getMax() - loads.getMin() < gapMin) {
      return false;
    }
    Comparator<Integer> byLoad =
        Comparator.<Integer>comparingLong(id -> measure.applyAsLong(group.of(id)))
            .thenComparingLong(id -> measure.applyAsLong(whole.of(id)))
            .thenComparingLong(id -> whole.of(id).bytes());
    Predicate<Pair> uneven = pair -> pair.gap(group, measure) >= gapMin;
    Set<Pair> failed = new HashSet<>();
    boolean changed = false;
    while (stepsLeft > 0
        && stepOnce(brokerIds.stream().sorted(byLoad).toList(), uneven, step, failed)) {
      stepsLeft--;
      changed = true;
    }
    return changed;
  }

  private static boolean stepOnce(
      List<Integer> leastFirst, Predicate<Pair> uneven, Predicate<Pair> step, Set<Pair> failed) {
    for (int to : leastFirst) {
      for (int from : leastFirst.reversed()) {
        var pair = new Pair(from, to);
        if (!uneven.test(pair)) {
          break;
        }
        if (from != to && !failed.contains(pair) && step.test(pair)) {
          return true;
        }
        failed.add(pair);
      }
    }
    return false;
  }

  /// Takes a replica out of a rack that has too many of its partition.
  private boolean separate(Pair pair, Permit permit) {
    Optional<Placement> found =
        whole
            .index()
            .candidates(pair.from, pair.to)
            .filter(one -> rackGain(one, pair) > 0 && mayShift(one, pair, permit))
            .findFirst();
    found.ifPresent(one -> one.shift(pair.from, pair.to));
    return found.isPresent();
  }

  /// Shifts a replica of the size with which replicas and bytes become even at the same time.
  private static boolean shiftReplica(Group group, Pair pair, Permit permit) {
    long gap = pair.gap(group, Share::replicas);
    long idealBytes = Math.max(0, pair.gap(group, Share::bytes) / gap);
    Optional<Placement> found =
        group
            .index()
            .nearest(
                pair.from,
                pair.to,
                idealBytes,
                one -> keepsTopicEven(one, pair) && mayShift(one, pair, permit));
    found.ifPresent(one -> one.shift(pair.from, pair.to));
    return found.isPresent();
  }

  /// Exchanges a large replica for a small one.
  private boolean exchange(Pair pair, Permit permit) {
    long gap = pair.gap(whole, Share::bytes);
    if (gap <= whole.of(pair.from).bytes() / 100 * TOLERATED_PERCENT) {
      return false;
    }
    Optional<Exchange> best =
        exchanges(pair, permit).stream()
            .filter(one -> one.evenedBytes(gap) > 0)
            .filter(one -> one.copiedBytes() <= COPIED_PER_EVENED_MAX * one.evenedBytes(gap))
            .max(Comparator.comparingLong(one -> one.evenedBytes(gap)));
    best.ifPresent(Exchange::make);
    return best.isPresent();
  }

  /// Each replica that may move, paired with the smallest that must move back to keep counts even.
  private List<Exchange> exchanges(Pair pair, Permit permit) {
    Pair back = pair.reversed();
    Map<Group, Placement> smallestOfTopic = new HashMap<>();
    Placement smallest = null;
    for (Placement one : whole.index().candidates(back.from, back.to).toList()) {
      if (mayShift(one, back, permit)) {
        smallestOfTopic.merge(one.topic(), one, Balancer::smaller);
        smallest = keepsTopicEven(one, back) ? smaller(smallest, one) : smallest;
      }
    }
    boolean spare = pair.gap(whole, Share::replicas) > 0;
    List<Exchange> exchanges = new ArrayList<>();
    for (Placement one : whole.index().candidates(pair.from, pair.to).toList()) {
      if (mayShift(one, pair, permit)) {
        if (keepsTopicEven(one, pair) && (spare || smallest != null)) {
          exchanges.add(new Exchange(pair, one, spare ? null : smallest));
        }
        if (smallestOfTopic.containsKey(one.topic())) {
          exchanges.add(new Exchange(pair, one, smallestOfTopic.get(one.topic())));
        }
      }
    }
    return exchanges;
  }

  private static boolean shiftLeader(Group group, Pair pair, Predicate<Placement> which) {
    Optional<Placement> found =
        group.partitions().stream()
            .filter(one -> one.replicas().getFirst() == pair.from && one.isOn(pair.to))
            .filter(one -> pair.gap(one.topic(), Share::leaders) > 0 && which.test(one))
            .findFirst();
    found.ifPresent(one -> one.prefer(pair.to));
    return found.isPresent();
  }

  private static boolean mayShift(Placement one, Pair pair, Permit permit) {
    return permit.allows(one, pair.from, pair.to)
        && one.fitsOn(pair.to)
        && rackGain(one, pair) >= 0;
  }

  private static boolean keepsTopicEven(Placement one, Pair pair) {
    return pair.gap(one.topic(), Share::replicas) > 0;
  }

  private static boolean sharesRack(Placement one) {
    return one.replicas().stream().anyMatch(id -> one.inRackOf(id, List.of(id)) > 0);
  }

  /// The reduction in the number of sibling replicas in a replica's rack after a shift.
  private static int rackGain(Placement one, Pair pair) {
    List<Integer> itself = List.of(pair.from);
    return one.inRackOf(pair.from, itself) - one.inRackOf(pair.to, itself);
  }

  private static Placement smaller(@Nullable Placement known, Placement other) {
    return known == null || other.bytes() < known.bytes() ? other : known;
  }

  /// Decides which replica moves are allowed.
  interface Permit {
    boolean allows(Placement partition, int from, int to);
  }

  /// A source broker and a destination broker.
  private record Pair(int from, int to) {
    long gap(Group group, ToLongFunction<Share> measure) {
      return measure.applyAsLong(group.of(from)) - measure.applyAsLong(group.of(to));
    }

    Pair reversed() {
      return new Pair(to, from);
    }

    /// What a shift adds to the bytes that the plan copies.
    long copiedBytes(Placement one) {
      return (one.wasOn(to) ? 0 : one.bytes()) - (one.wasOn(from) ? 0 : one.bytes());
    }
  }

  private record Exchange(Pair pair, Placement going, @Nullable Placement coming) {
    long evenedBytes(long gapBytes) {
      long netBytes = going.bytes() - (coming == null ? 0 : coming.bytes());
      return Math.min(netBytes, gapBytes - netBytes);
    }

    long copiedBytes() {
      return pair.copiedBytes(going) + (coming == null ? 0 : pair.reversed().copiedBytes(coming));
    }

    void make() {
      going.shift(pair.from, pair.to);
      if (coming != null) {
        coming.shift(pair.to, pair.from);
      }
    }
  }
}
