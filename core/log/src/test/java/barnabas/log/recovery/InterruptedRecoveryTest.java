package barnabas.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.directory.LogWorld;
import barnabas.log.file.ChecksummedFile;
import barnabas.log.file.LogFiles;
import barnabas.sim.ports.SimTuning;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests that a recovery makes the changes of an interrupted recovery durable.
class InterruptedRecoveryTest {

  /// The seed decides whether the power cut undoes an unsynced deletion.
  static LongStream seeds() {
    return LongStream.range(0, 10);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aDeletedSegmentDoesNotReturnAfterAPowerCut(long seed) {
    LogWorld w = new LogWorld(seed, SimTuning.CALM).withLog(30_000);
    w.appendSynced("a");
    w.checkpoint();
    deleteStaleSegmentWithoutSync(w, 2);
    w.restart();
    w.appendSynced("b");

    w.node.cutPower();
    w.node.powerOn();
    w.restart();

    assertThat(w.records(0, 1_000)).containsExactly("0=a", "1=b");
  }

  private static void deleteStaleSegmentWithoutSync(LogWorld w, long base) {
    String segment = LogFiles.segment(LogWorld.LOG, base);
    w.onDisk(
        folder -> {
          ChecksummedFile.write(folder, segment, LogWorld.batch(base, 0, 1_000, "stale").bytes());
          folder.sync(LogWorld.LOG.folderName());
          folder.delete(segment);
          return segment;
        });
  }
}
