package barnabas.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.directory.LogWorld;
import barnabas.log.file.Checkpoint;
import barnabas.log.file.LogFiles;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.sim.ports.DiskFaults.Fault;
import barnabas.sim.ports.DiskFaults.Kind;
import barnabas.sim.ports.SimTuning;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that recovery without a checkpoint distinguishes an interrupted [LogRestart] from a lost
/// first segment.
class InterruptedRestartTest {
  private static final String VALUE = "x".repeat(20_000);

  private final LogWorld w = new LogWorld(1, SimTuning.CALM).withLog(30_000);
  private final List<Object> results = new ArrayList<>();
  private final Outcome<Long> outcome = Outcome.of(results::add, results::add);

  @BeforeEach
  void writeTwoSegments() {
    w.onLoop(() -> w.log.restartAt(10, ProducerSnapshot.NONE, () -> true, outcome));
    w.until(() -> results.size() == 1);
    w.appendSynced(VALUE);
    w.appendSynced(VALUE);
    w.checkpoint();
  }

  @Test
  void anInterruptedRestartIsCompleted() throws IOException {
    String last = LogFiles.segment(LogWorld.LOG, 11);
    w.medium()
        .faults(
            op -> op.kind() == Kind.DELETE && op.path().equals(last) ? Fault.broken() : Fault.NONE);
    w.onLoop(() -> w.log.truncate(5, () -> true, outcome));
    w.until(() -> results.size() == 2);
    w.node.kill();
    w.medium().faults(_ -> Fault.NONE);

    startWithDamagedCheckpoint();

    assertThat(w.log.damages()).isEmpty();
    assertThat(w.appendSynced("next")).isEqualTo(5);
  }

  @Test
  void theSegmentAfterALostFirstSegmentIsKept() throws IOException {
    w.exit();
    w.medium().lose(LogFiles.segment(LogWorld.LOG, 10));

    startWithDamagedCheckpoint();

    assertThat(w.log.damages()).isNotEmpty();
    assertThat(w.records(11, 100_000)).containsExactly("11=" + VALUE);
  }

  private void startWithDamagedCheckpoint() throws IOException {
    w.medium().flipBit(Checkpoint.NAME, 30, 0);
    w.start();
    w.open(LogWorld.LOG);
  }
}
