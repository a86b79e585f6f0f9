package barnabas.log.directory;

import static barnabas.log.directory.LogWorld.LOG;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.file.LogId;
import barnabas.log.file.SummaryFile;
import barnabas.log.readiness.Need;
import barnabas.record.RecordBatch;
import barnabas.sim.ports.SimTuning;
import barnabas.world.Outcome;
import java.util.ArrayList;
import java.util.List;

/// Steps that the tests of unloaded and small logs share.
abstract class UnloadFixture {
  static final String LARGE = LogWorld.value(0, SummaryFile.SMALL_BYTES_MAX);
  static final int FIRST_BATCH = 256;

  final LogWorld w = new LogWorld(1, SimTuning.CALM);

  void crowdedWith(String... values) {
    w.start();
    w.crowd();
    w.create(LOG);
    for (String value : values) {
      append(value);
    }
  }

  void stoppedWith(String... values) {
    crowdedWith(values);
    w.stop();
    w.node.kill();
  }

  long append(String value) {
    return append(LogWorld.batch(w.log.endOffset(), 0, w.node.wallMs(), value));
  }

  /// Loads the log, appends and commits.
  long append(RecordBatch batch) {
    w.onLoop(() -> w.log.whenReady(new Need.Append(batch.bytes()), _ -> {}));
    w.until(() -> w.log.isReady(new Need.Append(batch.bytes())));
    long offset = LogWorld.appended(w.result(batch));
    w.until(() -> w.log.safeOffset() > offset);
    w.onLoop(() -> w.log.noteCommitted(offset + 1));
    return offset;
  }

  void unload() {
    w.onLoop(() -> w.log.noteCommitted(w.log.endOffset()));
    w.world.runFor(3_000);
    if (w.log.isReady(Need.READ)) {
      w.world.runFor(w.unload.idleMs());
    }
    assertThat(w.log.isReady(Need.READ)).isFalse();
  }

  void delete() {
    List<LogId> deleted = new ArrayList<>();
    w.onLoop(() -> w.registry.delete(LOG, Outcome.of(deleted::add, LogWorld::fail)));
    w.until(() -> !deleted.isEmpty());
  }
}
