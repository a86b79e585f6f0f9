package barnabas.log.directory;

import static barnabas.log.readiness.Readiness.LONG_WAIT;
import static barnabas.log.readiness.Readiness.READY;
import static barnabas.log.readiness.Readiness.SHORT_WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.producer.ProducerSnapshot;
import barnabas.log.readiness.Need;
import barnabas.log.readiness.Readiness;
import barnabas.world.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests the readiness of each form of a log, and the cuts that load it.
class ReadinessTest extends UnloadFixture {
  private final List<Object> results = new ArrayList<>();
  private final Outcome<Long> noted =
      Outcome.of(results::add, cause -> results.add(cause.getMessage()));
  private boolean wanted = true;

  @Test
  void onlyAWaitForFilesIsLong() {
    crowdedWith("a");
    assertThat(readiness()).containsExactly(READY, READY, READY, LONG_WAIT, LONG_WAIT);
    unload();
    assertThat(readiness()).containsExactly(READY, SHORT_WAIT, SHORT_WAIT, LONG_WAIT, LONG_WAIT);
    append(LARGE);
    assertThat(readiness()).containsOnly(READY);
    unload();
    assertThat(readiness()).containsExactly(READY, LONG_WAIT, LONG_WAIT, LONG_WAIT, LONG_WAIT);
  }

  @Test
  void truncationsOfASmallLogKeepTheirOrder() {
    crowdedWith("a", "b");

    w.onLoop(
        () -> {
          w.log.truncate(1, () -> wanted, noted);
          w.log.truncate(2, () -> wanted, noted);
        });
    w.until(() -> results.size() == 2);
    w.restart();

    assertThat(results).containsExactly(1L, 1L);
    assertThat(w.records(0, 1 << 20)).containsExactly("0=a");
  }

  @Test
  void aRestartLoadsAnUnloadedLog() {
    crowdedWith(LARGE);
    unload();

    w.onLoop(() -> w.log.restartAt(7, ProducerSnapshot.NONE, () -> wanted, noted));
    w.until(() -> !results.isEmpty());
    w.restart();

    assertThat(List.of(w.log.startOffset(), w.log.endOffset())).containsOnly(7L);
  }

  @Test
  void cutsThatAreCancelledDuringTheLoadChangeNothing() {
    crowdedWith("a");
    unload();

    w.onLoop(
        () -> {
          w.log.truncate(0, () -> wanted, noted);
          w.log.restartAt(7, ProducerSnapshot.NONE, () -> wanted, noted);
          wanted = false;
        });
    w.until(() -> results.size() == 2);
    append("b");

    assertThat(results).containsOnly("cancelled");
    assertThat(w.records(0, 1 << 20)).containsExactly("0=a", "1=b");
  }

  private List<Readiness> readiness() {
    return Stream.of(new Need.Epoch(0), Need.READ, appendOf("b"), appendOf(LARGE), Need.FILES)
        .map(w.log::readiness)
        .toList();
  }

  private Need appendOf(String value) {
    return new Need.Append(LogWorld.batch(w.log.endOffset(), 0, w.node.wallMs(), value).bytes());
  }
}
