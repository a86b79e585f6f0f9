package barnabas.metadata.command;

import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Cordons;
import barnabas.world.Randomness;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/// Assigns the replicas of new partitions to brokers. Leaders are assigned round-robin from a
/// random start. Followers are placed at an offset that grows with every round, so that partitions
/// with the same leader do not all share a follower too. If brokers have racks, each replica goes
/// to a rack with the fewest replicas so far. Fenced brokers are used only if there are too few
/// others, cordoned brokers never.
final class ReplicaPlacement {
  private final List<Broker> ring;
  private final List<Broker> fenced;
  private final int first;

  private ReplicaPlacement(List<Broker> ring, List<Broker> fenced, int first) {
    this.ring = ring;
    this.fenced = fenced;
    this.first = first;
  }

  /// @param image has a broker that is neither fenced nor cordoned
  static ReplicaPlacement over(ClusterImage image, Randomness randomness) {
    List<Broker> brokers = Cordons.uncordoned(image);
    List<Broker> ring = ring(brokers.stream().filter(each -> !each.fenced()).toList());
    List<Broker> fenced = ring(brokers.stream().filter(Broker::fenced).toList());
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
    List<Broker> reserve = new ArrayList<>(fenced);
    Collections.rotate(reserve, -index);
    fill(chosen, reserve, replicas);
    return chosen.stream().map(Broker::id).toList();
  }

  private static void fill(List<Broker> chosen, List<Broker> candidates, int replicas) {
    while (chosen.size() < replicas && !candidates.isEmpty()) {
      chosen.add(candidates.remove(firstInEmptiestRack(candidates, chosen)));
    }
  }

  private static int firstInEmptiestRack(List<Broker> candidates, List<Broker> chosen) {
    List<String> racks = chosen.stream().map(ReplicaPlacement::rack).toList();
    List<Integer> counts =
        candidates.stream().map(each -> Collections.frequency(racks, rack(each))).toList();
    return counts.indexOf(Collections.min(counts));
  }

  private static String rack(Broker broker) {
    return Objects.requireNonNullElse(broker.rack(), "");
  }

  private static List<Broker> ring(List<Broker> brokers) {
    SortedMap<String, List<Broker>> racks = new TreeMap<>();
    for (Broker broker : brokers) {
      racks.computeIfAbsent(rack(broker), r -> new ArrayList<>()).add(broker);
    }
    List<Broker> ring = new ArrayList<>();
    for (int i = 0; ring.size() < brokers.size(); i++) {
      for (List<Broker> rack : racks.values()) {
        if (i < rack.size()) {
          ring.add(rack.get(i));
        }
      }
    }
    return ring;
  }
}
