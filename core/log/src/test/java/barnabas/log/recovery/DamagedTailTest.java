package barnabas.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.ReadResult;
import barnabas.log.directory.LogWorld;
import barnabas.log.file.Checkpoint;
import barnabas.log.file.LogFiles;
import barnabas.sim.ports.SimMedium;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that an unacknowledged batch after damage is not recovered once its offset is reused.
class DamagedTailTest {
  private static final String SEGMENT = LogFiles.segment(LogWorld.LOG, 0);

  private final LogWorld w = LogWorld.calm();
  private SimMedium.Image beforeRecovery;
  private long batchBytes;

  /// Offset 0 is acknowledged and damaged. Offset 1 is torn, and offset 2 is complete.
  @BeforeEach
  void reuseOffsets() throws IOException {
    w.appendSynced("damaged");
    w.exit();
    batchBytes = w.medium().size(SEGMENT);
    byte[] stale = new byte[(int) batchBytes];
    w.medium().bytes(SEGMENT).get(0, stale);
    stale[Long.BYTES - 1] = 2;
    w.medium().cut(SEGMENT, 3 * batchBytes);
    w.medium().overwrite(SEGMENT, 2 * batchBytes, stale);
    w.medium().flipBit(SEGMENT, batchBytes - 2, 0);
    beforeRecovery = w.medium().image();
    start();
    assertThat(w.appendSynced("a")).isEqualTo(1);
    w.appendSynced("b");
    w.appendSynced("c");
    w.exit();
  }

  /// Earlier releases left the batch in the file.
  @ParameterizedTest
  @ValueSource(bytes = {1, 2})
  void aStaleBatchDoesNotReplaceTheNextSegment(byte offset) throws IOException {
    w.medium().revert(SEGMENT, beforeRecovery);
    w.medium().overwrite(SEGMENT, 2 * batchBytes + Long.BYTES - 1, new byte[] {offset});
    w.medium().lose(Checkpoint.NAME);
    start();

    assertThat(w.records(1, 1_000)).containsExactly("1=a", "2=b", "3=c");
    assertThat(w.read(0, 1_000, Long.MAX_VALUE, true)).isInstanceOf(ReadResult.Refused.class);
  }

  @Test
  void aStaleBatchIsNotServedIfTheNextSegmentIsLost() throws IOException {
    w.medium().lose(LogFiles.segment(LogWorld.LOG, 1));
    start();
    w.appendSynced("d");
    w.exit();
    start();

    assertThat(w.read(2, 1_000, Long.MAX_VALUE, true)).isInstanceOf(ReadResult.Refused.class);
  }

  private void start() {
    w.start();
    w.open(LogWorld.LOG);
  }
}
