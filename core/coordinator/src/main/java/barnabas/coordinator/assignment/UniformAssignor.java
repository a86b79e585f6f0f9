package barnabas.coordinator.assignment;

import barnabas.metadata.image.PartitionId;
import barnabas.wire.Uuid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The uniform assignor: balanced and sticky. A partition moves only to a member that subscribes to
/// its topic and has at least two partitions fewer.
///
/// First, members keep the partitions that they still subscribe to. Then unassigned partitions go
/// to the least loaded subscribers, and finally the most loaded members hand partitions to the
/// least loaded. So members with the same subscription differ by at most one partition, and the
/// number of moves is minimal.
final class UniformAssignor implements Assignor {

  @Override
  public String name() {
    return "uniform";
  }

  @Override
  public SortedMap<String, SortedSet<PartitionId>> assign(Input task) {
    Work work = new Work(task);
    work.keep();
    List<Pool> pools = work.pools();
    pools.forEach(work::hand);
    boolean moved = true;
    while (moved) {
      moved = false;
      for (Pool pool : pools) {
        moved |= work.level(pool);
      }
    }
    return work.assigned();
  }

  /// A set of topics with the same subscribers.
  ///
  /// @param open their unassigned partitions
  private record Pool(List<String> readers, SortedSet<Uuid> topics, ArrayDeque<PartitionId> open) {}

  /// A member's partition count.
  private record Load(int count, String id) implements Comparable<Load> {
    @Override
    public int compareTo(Load other) {
      int byCount = Integer.compare(count, other.count);
      return byCount != 0 ? byCount : id.compareTo(other.id);
    }
  }

  /// The state of one run of the assignor.
  private static final class Work {
    private final Input task;
    private final SortedMap<String, TreeSet<PartitionId>> assigned = new TreeMap<>();
    private final SortedSet<PartitionId> taken = new TreeSet<>();

    Work(Input task) {
      this.task = task;
    }

    SortedMap<String, SortedSet<PartitionId>> assigned() {
      return new TreeMap<>(assigned);
    }

    private TreeSet<PartitionId> of(String id) {
      return assigned.computeIfAbsent(id, member -> new TreeSet<>());
    }

    void keep() {
      task.readers()
          .forEach(
              (id, reader) -> {
                SortedSet<PartitionId> kept = of(id);
                for (PartitionId partition : reader.before()) {
                  if (reader.reads(partition) && exists(partition) && taken.add(partition)) {
                    kept.add(partition);
                  }
                }
              });
    }

    /// After an upgrade, a previous target has whatever a classic leader has assigned.
    private boolean exists(PartitionId partition) {
      return partition.index() >= 0
          && partition.index() < task.partitions().getOrDefault(partition.topicId(), 0);
    }

    /// The topics, grouped by their list of subscribers.
    List<Pool> pools() {
      List<Pool> pools = new ArrayList<>();
      for (var each : task.topicsByReaders().entrySet()) {
        Pool pool = new Pool(each.getKey(), each.getValue(), new ArrayDeque<>());
        pool.topics().forEach(topic -> open(topic, pool.open()));
        pools.add(pool);
      }
      return pools;
    }

    private void open(Uuid topic, Collection<PartitionId> open) {
      int count = task.partitions().getOrDefault(topic, 0);
      for (int i = 0; i < count; i++) {
        PartitionId partition = new PartitionId(topic, i);
        if (!taken.contains(partition)) {
          open.add(partition);
        }
      }
    }

    /// Gives unassigned partitions to the members with the fewest.
    void hand(Pool pool) {
      TreeSet<Load> loads = loads(pool);
      for (PartitionId next = pool.open().poll(); next != null; next = pool.open().poll()) {
        give(next, loads);
      }
    }

    /// Moves partitions from the members with the most to those with the fewest, until their
    /// numbers differ by at most one.
    boolean level(Pool pool) {
      TreeSet<Load> loads = loads(pool);
      boolean moved = false;
      while (!loads.isEmpty()) {
        Load most = loads.last();
        if (most.count() - loads.first().count() < 2) {
          return moved;
        }
        loads.remove(most);
        PartitionId surplus = last(of(most.id()), pool);
        if (surplus != null) {
          of(most.id()).remove(surplus);
          give(surplus, loads);
          loads.add(new Load(most.count() - 1, most.id()));
          moved = true;
        }
      }
      return moved;
    }

    private TreeSet<Load> loads(Pool pool) {
      TreeSet<Load> loads = new TreeSet<>();
      pool.readers().forEach(id -> loads.add(new Load(of(id).size(), id)));
      return loads;
    }

    private void give(PartitionId partition, TreeSet<Load> loads) {
      Load least = loads.first();
      loads.remove(least);
      of(least.id()).add(partition);
      loads.add(new Load(least.count() + 1, least.id()));
    }

    /// The last of the partitions that belongs to a pool.
    private static @Nullable PartitionId last(TreeSet<PartitionId> partitions, Pool pool) {
      for (PartitionId partition : partitions.descendingSet()) {
        if (pool.topics().contains(partition.topicId())) {
          return partition;
        }
      }
      return null;
    }
  }
}
