package barnabas.coordinator.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.coordinator.state.ConsumerEvent;
import barnabas.coordinator.state.ConsumerGroup;
import barnabas.coordinator.state.CurrentAssignment;
import barnabas.metadata.image.PartitionId;
import barnabas.wire.Uuid;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Tests that the cost of revoking partitions grows linearly with a member's partition count. The
/// cost is measured in allocated bytes, which are the same on every machine.
class GroupCostTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final Uuid TOPIC = new Uuid(1, 1);
  private static final int FEW = 200;

  /// Trees get deeper as they grow, by less than half here.
  private static final int GROWTH_MAX = 15;

  @Test
  void toldToGiveUp() {
    assertThat(toldToGiveUp(10 * FEW)).isLessThan(GROWTH_MAX * toldToGiveUp(FEW));
  }

  @Test
  void commitsWhileGivingUp() {
    assertThat(commits(10 * FEW)).isLessThan(GROWTH_MAX * commits(FEW));
  }

  private static long toldToGiveUp(int partitions) {
    ConsumerGroup group = reading(partitions);
    ConsumerEvent event = new ConsumerEvent.CurrentAssignmentStored("m", givingUpHalf(partitions));
    return allocated(() -> group.after(event));
  }

  private static long commits(int partitions) {
    ConsumerGroup group =
        reading(partitions)
            .after(new ConsumerEvent.CurrentAssignmentStored("m", givingUpHalf(partitions)));
    return allocated(
        () -> {
          for (int i = 0; i < partitions; i++) {
            assertThat(group.mayCommit("m", 1, new PartitionId(TOPIC, i))).isTrue();
          }
        });
  }

  private static ConsumerGroup reading(int partitions) {
    CurrentAssignment all =
        new CurrentAssignment(
            1, 0, CurrentAssignment.State.STABLE, since(0, partitions), new TreeMap<>());
    return ConsumerGroup.NOTHING.after(new ConsumerEvent.CurrentAssignmentStored("m", all));
  }

  private static CurrentAssignment givingUpHalf(int partitions) {
    int half = partitions / 2;
    return new CurrentAssignment(
        1, 0, CurrentAssignment.State.UNREVOKED, since(0, half), since(half, partitions));
  }

  private static SortedMap<PartitionId, Integer> since(int from, int to) {
    SortedMap<PartitionId, Integer> since = new TreeMap<>();
    for (int i = from; i < to; i++) {
      since.put(new PartitionId(TOPIC, i), 1);
    }
    return since;
  }

  /// The bytes that some work allocates, once its classes are there.
  private static long allocated(Runnable work) {
    work.run();
    long before = THREADS.getCurrentThreadAllocatedBytes();
    work.run();
    return THREADS.getCurrentThreadAllocatedBytes() - before;
  }
}
