package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.record.BatchHeader;
import barnabas.wire.ErrorCode;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.FindCoordinatorResponse;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A single node whose journal has the only copy of a log's last batch, and that copy is damaged.
class DamagedLastFrameTest {
  /// From the start of the batch to its first value.
  private static final int VALUE = BatchHeader.HEADER_BYTES + 6;

  /// The flipped byte is in the base offset, the length, the last offset delta, the record count,
  /// or a record. Without the length, the next offset can only be estimated.
  @ParameterizedTest
  @CsvSource({"7, true", "11, false", "26, true", "60, true", "70, true"})
  void itsOffsetsAreNotAssignedAgain(int flipped, boolean isExact) throws IOException {
    for (String unloading : new String[] {"0", "1000000"}) {
      var node = new LostQuorum(1, 1, Map.of("log.unload.replicas.threshold", unloading));
      node.create("t", 1);
      node.create("other", 1);
      node.commit("t", "first");
      node.nodes.produce("t", 0, "lost-1", "lost-2");
      node.commit("other", "a later group shows that the frame was synced");
      node.nodes.kill(1);
      JournalText value = JournalText.find(node.disk(1), "lost-1");
      node.disk(1).flipBit(value.path(), value.position() - VALUE + flipped, flipped == 60 ? 1 : 0);

      node.nodes.start(1);
      node.nodes.kill(1);
      node.nodes.start(1);

      assertThat(node.highWatermark("t")).isBetween(3L, isExact ? 3L : 100L);
    }
  }

  /// No client stores the offsets of that topic, and a gap would stop the partition's replay.
  @Test
  void aCoordinatorLosesOnlyItsLastChange() throws IOException {
    var node = new LostQuorum(1, 1, Map.of("offsets.topic.num.partitions", "1"));
    node.create("t", 1);
    assertThat(commit(node, "kept")).isEqualTo(ErrorCode.NONE);
    commit(node, "damaged-group");
    node.commit("t", "a later group shows that the frame was synced");
    node.nodes.kill(1);
    JournalText name = JournalText.find(node.disk(1), "damaged-group");
    node.disk(1).flipBit(name.path(), name.position(), 0);

    node.nodes.start(1);

    assertThat(commit(node, "kept")).isEqualTo(ErrorCode.NONE);
  }

  private static ErrorCode commit(LostQuorum node, String group) {
    Caller caller = node.nodes.caller(1);
    caller.call(FindCoordinatorRequest.DEFAULT.withKey(group), 3, FindCoordinatorResponse.class);
    node.world.runFor(2_000);
    return caller.commit(Requests.commit(group, "t", 0), 8);
  }
}
