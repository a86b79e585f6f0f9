package barnabas.admin.placement;

import barnabas.admin.placement.LayoutDraft.Placement;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Index of partitions by broker and size, which avoids scanning them all. Owned by one
/// [LayoutDraft].
final class ReplicaIndex {
  private final List<Placement> bySize;
  private final Map<Placement, Integer> positions = new HashMap<>();
  private final Map<Integer, BitSet> positionsByBroker = new HashMap<>();

  ReplicaIndex(List<Placement> partitions) {
    bySize = partitions.stream().sorted(Comparator.comparingLong(Placement::bytes)).toList();
    for (Placement one : bySize) {
      positions.put(one, positions.size());
      note(one, true);
    }
  }

  /// Adds or removes the replicas that a partition has now.
  void note(Placement one, boolean present) {
    int position = Objects.requireNonNull(positions.get(one));
    one.replicas().forEach(id -> on(id).set(position, present));
  }

  /// The partitions on `from` and not on `to`, smallest first.
  Stream<Placement> candidates(int from, int to) {
    return difference(from, to).stream().mapToObj(bySize::get);
  }

  /// The suitable one of the [#candidates] that is nearest to a size.
  Optional<Placement> nearest(int from, int to, long bytes, Predicate<Placement> suitable) {
    BitSet left = difference(from, to);
    int above = countSmallerThan(bytes);
    int below = left.previousSetBit(above - 1);
    above = left.nextSetBit(above);
    while (above >= 0 || below >= 0) {
      boolean upward = distance(above, bytes) <= distance(below, bytes);
      Placement one = bySize.get(upward ? above : below);
      if (suitable.test(one)) {
        return Optional.of(one);
      }
      if (upward) {
        above = left.nextSetBit(above + 1);
      } else {
        below = left.previousSetBit(below - 1);
      }
    }
    return Optional.empty();
  }

  private long distance(int position, long bytes) {
    return position < 0 ? Long.MAX_VALUE : Math.abs(bySize.get(position).bytes() - bytes);
  }

  private int countSmallerThan(long bytes) {
    int low = 0;
    int high = bySize.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (bySize.get(middle).bytes() < bytes) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private BitSet difference(int from, int to) {
    var difference = (BitSet) on(from).clone();
    difference.andNot(on(to));
    return difference;
  }

  private BitSet on(int brokerId) {
    return positionsByBroker.computeIfAbsent(brokerId, _ -> new BitSet());
  }
}
