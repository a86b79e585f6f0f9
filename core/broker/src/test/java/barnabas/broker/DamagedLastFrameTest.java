package barnabas.broker;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.record.BatchHeader;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A single node whose journal has the only copy of a log's last batch, and that copy is damaged.
class DamagedLastFrameTest {
  private static final String JOURNAL = "journal.ring";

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
      int value = ISO_8859_1.decode(node.disk(1).bytes(JOURNAL)).toString().indexOf("lost-1");
      node.disk(1).flipBit(JOURNAL, value - VALUE + flipped, flipped == 60 ? 1 : 0);

      node.nodes.start(1);
      node.nodes.kill(1);
      node.nodes.start(1);

      assertThat(node.highWatermark("t")).isBetween(3L, isExact ? 3L : 100L);
    }
  }
}
