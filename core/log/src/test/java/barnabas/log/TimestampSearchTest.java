package barnabas.log;

import static barnabas.log.LogSettingsBuilder.changing;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.directory.LogWorld;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogFiles;
import barnabas.record.RecordBatch;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimTuning;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Proves that a search by timestamp is neither ended by damaged batches nor disturbed by batches
/// that are still on their way to the file.
class TimestampSearchTest {

  private static final String LARGE = "x".repeat(20_000);
  private static final int RECORDS_AT = 70;
  private static final long NOW_MS = SimNode.WALL_START_MS;

  @Test
  void aRecordBehindADamagedBatchIsFound() throws IOException {
    LogWorld w = LogWorld.calm();
    for (int i = 0; i < 3; i++) {
      w.append(100 + i, LARGE);
    }
    w.until(() -> w.log.syncedOffset() == 3);
    long size = LogWorld.batch(0, 0, 100, LARGE).sizeInBytes();

    w.medium().flipBit(LogFiles.segment(LogWorld.LOG, 0), size + RECORDS_AT, 3);

    assertThat(search(w, 101)).containsExactly(new PartitionLog.Found(102, 2, 0));
    assertThat(search(w, 103)).containsExactly(new PartitionLog.Found(-1, -1, EpochHistory.NONE));
  }

  @Test
  void aReadErrorThatPassesHidesNoRecords() {
    LogWorld w = LogWorld.calm();
    w.settings =
        changing(LogSettings.DEFAULT).segmentMs(5_000).retention(Long.MAX_VALUE, -1).build();
    w.restart();
    w.append(NOW_MS + 1_000, "old");
    w.until(() -> w.log.syncedOffset() == 1);
    w.append(NOW_MS + 7_000, "young");
    w.until(() -> w.log.syncedOffset() == 2);
    w.stopAndStart();

    w.medium().faults(DiskFaults.always(DiskFaults.Fault.broken(), DiskFaults.Kind.READ));
    w.onLoop(() -> w.log.settings(w.settings));
    w.onLoop(() -> w.log.sweep(2, Long.MAX_VALUE));
    w.world.runFor(1_000);
    w.medium().faults(DiskFaults.NONE);

    assertThat(search(w, NOW_MS)).containsExactly(new PartitionLog.Found(NOW_MS + 1_000, 0, 0));
    assertThat(w.records(0, 1_000)).hasSize(2);
    assertThat(search(w, NOW_MS + 2_000))
        .containsExactly(new PartitionLog.Found(NOW_MS + 7_000, 1, 0));
  }

  /// It waits for the file to be opened.
  @Test
  void whatIsNotInTheFileYetIsNotLookedAt() {
    for (int seed = 0; seed < 40; seed++) {
      LogWorld w = new LogWorld(seed, SimTuning.ROUGH);
      w.start();
      w.create(LogWorld.LOG);
      w.append(100, LARGE);
      w.until(() -> w.log.syncedOffset() == 1);
      w.restart();
      List<Object> found = new ArrayList<>();
      RecordBatch next = LogWorld.batch(1, 0, 100, LARGE);

      w.onLoop(
          () -> {
            w.log.append(next.bytes());
            w.log.findTimestamp(101, Long.MAX_VALUE, Outcome.of(found::add, found::add));
          });
      w.until(() -> !found.isEmpty());

      assertThat(found).containsExactly(new PartitionLog.Found(-1, -1, EpochHistory.NONE));
    }
  }

  private static List<Object> search(LogWorld w, long timestampMs) {
    List<Object> found = new ArrayList<>();
    w.onLoop(
        () -> w.log.findTimestamp(timestampMs, Long.MAX_VALUE, Outcome.of(found::add, found::add)));
    w.until(() -> !found.isEmpty());
    return found;
  }
}
