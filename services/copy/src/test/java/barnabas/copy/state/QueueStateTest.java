package barnabas.copy.state;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.coordinator.schema.SharePage;
import barnabas.coordinator.schema.ShareProgress;
import barnabas.coordinator.state.ShareEvent;
import barnabas.metadata.image.PartitionId;
import barnabas.wire.Uuid;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/// The state of a queue whose records compaction has thinned out.
class QueueStateTest {
  private static final ShareProgress ONE_READY =
      ShareProgress.DEFAULT.withNextOffset(3).withReady(1).withResetEpoch(5);

  private final QueueState state = new QueueState();

  @Test
  void pagesFromBeforeAResetAreLeftOut() {
    addPage(0, 4);
    addPage(1, 5);
    state.apply(ONE_READY);

    assertThat(state.upTo(3).pages()).hasSize(1);
  }

  @Test
  void aProgressWithoutItsOwnPagesIsNotRestored() {
    state.apply(ONE_READY);
    assertThat(state.upTo(3)).isNull();

    addPage(0, 5);
    assertThat(state.upTo(3)).isNull();
  }

  /// In it, offset 1 waits.
  private void addPage(int slot, long stateEpoch) {
    state.apply(
        new ShareEvent.Page(
            new PartitionId(Uuid.ZERO, 0),
            slot,
            new SharePage(stateEpoch, ByteBuffer.wrap(new byte[] {0, 2, 0}))));
  }
}
