package barnabas.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.PartitionLog;
import barnabas.log.file.LogId;
import barnabas.sim.ports.SimTuning;
import barnabas.world.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests after how many appended bytes a checkpoint is written, and that it lists no deleted log.
final class LogRegistryTest {
  private static final int CHECKPOINT_BYTES = 100_000;

  @Test
  void logsThatHaveNotChangedDelayNoCheckpoint() {
    assertThat(timesUntilCheckpoint(300, 49)).isEqualTo(1);
  }

  @Test
  void aCheckpointWaitsOnceForEach25ChangedLogs() {
    assertThat(timesUntilCheckpoint(75, 75)).isEqualTo(3);
  }

  @Test
  void aCheckpointWaitsFourTimesAtMost() {
    assertThat(timesUntilCheckpoint(125, 125)).isEqualTo(4);
  }

  @Test
  void theAppendsOfAllLoopsCountTogether() {
    LogWorld w = new LogWorld(1, SimTuning.CALM);
    w.checkpointBytes = CHECKPOINT_BYTES;
    w.start();
    w.create(LogWorld.LOG);
    var batch = LogWorld.batch(0, 0, 1_000, "x".repeat(CHECKPOINT_BYTES * 2 / 3));
    w.appendSynced("x".repeat(CHECKPOINT_BYTES * 2 / 3));
    w.world.runFor(1_000);
    assertThat(w.log.segmented().snapshots().isDirty()).isTrue();

    w.node
        .loop("journal")
        .post(
            () ->
                w.directory.createRegistry(
                    w.node.loop("l1"),
                    other ->
                        other.create(
                            new LogId(LogWorld.LOG.topicId(), 9),
                            w.settings,
                            w.hearing(),
                            Outcome.of(log -> log.append(batch.bytes()), LogWorld::fail))));
    w.world.runFor(1_000);

    assertThat(w.log.segmented().snapshots().isDirty()).isFalse();
  }

  @Test
  void aLogThatIsMadeAnewInheritsNothingFromCheckpointOrJournal() {
    LogWorld w = LogWorld.calm();
    w.appendSynced("old", "old", "old");
    w.checkpoint();
    w.appendSynced("in the journal");
    List<LogId> deleted = new ArrayList<>();
    w.onLoop(() -> w.registry.delete(LogWorld.LOG, Outcome.of(deleted::add, LogWorld::fail)));
    w.until(() -> !deleted.isEmpty());

    w.create(LogWorld.LOG);
    w.appendSynced("new");
    w.restart();

    assertThat(w.log.damages()).isEmpty();
    assertThat(w.records(0, 1 << 20)).containsExactly("0=new");
  }

  /// How many times the setting's bytes are appended until the first log is captured.
  private static int timesUntilCheckpoint(int logs, int changed) {
    LogWorld w = new LogWorld(1, SimTuning.CALM);
    w.checkpointBytes = CHECKPOINT_BYTES;
    w.start();
    PartitionLog[] all = new PartitionLog[logs];
    for (int i = 0; i < logs; i++) {
      w.create(new LogId(LogWorld.LOG.topicId(), i));
      all[i] = w.log;
    }
    w.checkpoint();
    for (int i = 0; i < changed; i++) {
      w.log = all[i];
      w.appendSynced("a");
    }
    int times = 0;
    while (all[0].segmented().snapshots().isDirty() && times < 20) {
      w.appendSynced("x".repeat(CHECKPOINT_BYTES));
      w.world.runFor(1_000);
      times++;
    }
    return times;
  }
}
