package barnabas.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.coordinator.state.ClassicGroup;
import barnabas.coordinator.state.CommittedOffset;
import barnabas.coordinator.state.GroupEvent;
import barnabas.coordinator.state.GroupMemory;
import barnabas.coordinator.state.StoredGroups;
import barnabas.wire.Uuid;
import barnabas.world.HeapAccount;
import barnabas.world.HeapBudget.Share;
import org.junit.jupiter.api.Test;

/// The heap that stored groups are counted with.
class StoredSizeTest {
  @Test
  void aHundredThousandAbandonedGroupsFitIntoOneGibibyteAndFreeItAgain() {
    HeapAccount heap = HeapAccount.alone(Share.GROUP_STATE.of(1L << 30));
    var groups = new StoredGroups(new GroupMemory(HeapAccount.alone(0), heap));
    String id = "x".repeat(50);
    groups.apply(new GroupEvent.GroupStored(id, ClassicGroup.empty("consumer", 2, 0)));
    for (int i = 0; i < 24; i++) {
      var offset = new CommittedOffset(i, 0, "", 0, -1, Uuid.ZERO);
      groups.apply(new GroupEvent.OffsetStored(id, "orders", i * 5 % 12, offset));
    }
    assertThat(100_000 * heap.bytes()).isLessThan(heap.bytesMax());

    for (int i = 0; i < 12; i++) {
      groups.apply(new GroupEvent.OffsetRemoved(id, "orders", i));
    }
    groups.apply(new GroupEvent.GroupRemoved(id));

    assertThat(heap.bytes()).isZero();
  }
}
