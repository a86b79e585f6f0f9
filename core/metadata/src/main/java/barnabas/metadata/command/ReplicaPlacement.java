package barnabas.metadata.command;

import barnabas.metadata.command.Command.Situation;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Cordons;
import barnabas.wire.ErrorCode;
import barnabas.world.Randomness;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/// Assigns the replicas of new partitions to brokers. Leaders are assigned round-robin from a
/// random start. Followers are placed at an offset that grows with every round, so that partitions
/// with the same leader do not all share a follower too. If brokers have racks, each replica goes
/// to a rack with the fewest replicas so far. Fenced brokers are used only if there are too few
/// others, cordoned and full brokers never.
///
/// The ring of brokers alternates between racks. If racks differ in size, it cannot do so all the
/// way round, and some positions get more followers than others. Brokers then take new positions in
/// every round.
final class ReplicaPlacement {
  private final List<Broker> ring;
  private final List<Broker> fenced;
  private final int first;

  private ReplicaPlacement(List<Broker> ring, List<Broker> fenced, int first) {
    this.ring = ring;
    this.fenced = fenced;
    this.first = first;
  }

  /// Assigns the replicas of the partitions from index `from` to before `to`.
  ///
  /// @param factor one that [PartitionRules#factor] allows
  /// @param placed gets the replicas of each partition; incomplete after a refusal
  static Verdict place(
      Situation situation,
      ClusterImage image,
      ReplicaLimits limits,
      int from,
      int to,
      int factor,
      List<List<Integer>> placed) {
    List<Broker> open = new ArrayList<>(Cordons.uncordoned(image));
    while (from + placed.size() < to) {
      open.removeIf(broker -> limits.isFull(broker.id()));
      if (open.size() < factor || open.stream().allMatch(Broker::fenced)) {
        return Verdict.of(
            ErrorCode.POLICY_VIOLATION,
            "Only %d of %d new partitions fit, since the brokers reach their %s. Add brokers, or raise it.",
            placed.size(),
            to - from,
            ReplicaLimits.KEY);
      }
      ReplicaPlacement placement = over(open, situation.randomness());
      int start = from + placed.size();
      int end = isUneven(racks(placement.ring)) ? Math.min(to, start + placement.ring.size()) : to;
      for (int index = start; index < end; index++) {
        List<Integer> replicas = placement.replicas(index, factor);
        if (limits.add(replicas).refused()) {
          break;
        }
        placed.add(replicas);
      }
    }
    return Verdict.NONE;
  }

  private static ReplicaPlacement over(List<Broker> brokers, Randomness randomness) {
    List<Broker> ring = ring(brokers.stream().filter(each -> !each.fenced()).toList(), randomness);
    List<Broker> fenced = ring(brokers.stream().filter(Broker::fenced).toList(), randomness);
    return new ReplicaPlacement(ring, fenced, randomness.nextInt(ring.size()));
  }

  /// The replicas of the partition with that index.
  ///
  /// @param replicas 1 to the number of brokers
  List<Integer> replicas(int index, int replicas) {
    int size = ring.size();
    int leader = (int) ((first + (long) index) % size);
    List<Broker> chosen = new ArrayList<>(replicas);
    chosen.add(ring.get(leader));
    int round = index / size;
    List<Broker> others = new ArrayList<>(size);
    for (int i = 0; i < size - 1; i++) {
      others.add(ring.get((leader + 1 + (round + i) % (size - 1)) % size));
    }
    fill(chosen, others, replicas);
    if (chosen.size() < replicas) {
      List<Broker> reserve = new ArrayList<>(fenced);
      Collections.rotate(reserve, -index);
      fill(chosen, reserve, replicas);
    }
    Integer[] ids = new Integer[chosen.size()];
    Arrays.setAll(ids, i -> chosen.get(i).id());
    return List.of(ids);
  }

  private static void fill(List<Broker> chosen, List<Broker> candidates, int replicas) {
    while (chosen.size() < replicas && !candidates.isEmpty()) {
      chosen.add(candidates.remove(firstInEmptiestRack(candidates, chosen)));
    }
  }

  private static int firstInEmptiestRack(List<Broker> candidates, List<Broker> chosen) {
    int first = 0;
    int fewest = Integer.MAX_VALUE;
    for (int i = 0; i < candidates.size() && fewest > 0; i++) {
      int count = 0;
      for (Broker each : chosen) {
        count += rack(each).equals(rack(candidates.get(i))) ? 1 : 0;
      }
      if (count < fewest) {
        first = i;
        fewest = count;
      }
    }
    return first;
  }

  private static String rack(Broker broker) {
    return Objects.requireNonNullElse(broker.rack(), "");
  }

  private static Collection<List<Broker>> racks(List<Broker> brokers) {
    SortedMap<String, List<Broker>> racks = new TreeMap<>();
    for (Broker broker : brokers) {
      racks.computeIfAbsent(rack(broker), r -> new ArrayList<>()).add(broker);
    }
    return racks.values();
  }

  private static boolean isUneven(Collection<List<Broker>> racks) {
    return racks.size() > 1 && racks.stream().map(List::size).distinct().count() > 1;
  }

  private static List<Broker> ring(List<Broker> brokers, Randomness randomness) {
    Collection<List<Broker>> racks = racks(brokers);
    if (isUneven(racks)) {
      racks.forEach(rack -> Collections.rotate(rack, randomness.nextInt(rack.size())));
    }
    List<Broker> ring = new ArrayList<>();
    for (int i = 0; ring.size() < brokers.size(); i++) {
      for (List<Broker> rack : racks) {
        if (i < rack.size()) {
          ring.add(rack.get(i));
        }
      }
    }
    return ring;
  }
}
