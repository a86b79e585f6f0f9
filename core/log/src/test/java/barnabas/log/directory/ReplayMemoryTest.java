package barnabas.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.ReadResult;
import barnabas.log.cache.CacheSettings;
import barnabas.log.file.ReadPlan.Purpose;
import barnabas.sim.ports.SimTuning;
import barnabas.wire.Payload;
import barnabas.world.FileSlice;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Consumers hold their responses, of a log that is not sorted.
final class ReplayMemoryTest {
  private static final int RECORDS = 400;
  private static final int VALUE_BYTES = 4_000;

  private final LogWorld w = new LogWorld(1, SimTuning.CALM);

  ReplayMemoryTest() {
    w.finalized = true;
    w.journal = w.journal.withBusyShare(0);
    w.cache = new CacheSettings(512 << 10, 16 << 10, 64 << 10);
    w.withLog(1 << 30);
    for (int i = 0; i < RECORDS; i++) {
      w.appendSynced(LogWorld.value(i, VALUE_BYTES));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFollowerGetsANewRecordAtOnce(boolean consumersReplay) {
    for (int i = 0; i < RECORDS / 4; i++) {
      if (!consumersReplay) {
        w.appendSynced(LogWorld.value(i, VALUE_BYTES));
      }
      fetch(consumersReplay ? i : w.log.endOffset() - 1);
    }

    assertAFollowerGetsANewRecordAtOnce();
  }

  @Test
  void aFollowerGetsANewRecordAtOnceAfterOneFetchHasPinnedMostOfTheCache() {
    fetch(RECORDS - 1);
    for (int i = 0; i < 100; i++) {
      w.appendSynced(LogWorld.value(i, VALUE_BYTES));
    }
    w.onLoop(
        () -> w.log.fetch(RECORDS, 1 << 20, Long.MAX_VALUE, false, Purpose.FETCH, (_, _) -> {}));

    assertAFollowerGetsANewRecordAtOnce();
  }

  private void assertAFollowerGetsANewRecordAtOnce() {
    w.appendSynced("new");
    long offset = w.log.endOffset() - 1;
    List<ReadResult> results = new ArrayList<>();

    w.onLoop(
        () -> {
          w.log.replicate(offset, 1, offset + 1, results::add);
          assertIsCached(results, offset);
        });
  }

  @Test
  void aConsumerGetsANewRecordAtOnceBesideReplays() {
    for (int i = 0; i < RECORDS / 4; i++) {
      fetch(i);
    }
    w.appendSynced("new");
    List<ReadResult> results = new ArrayList<>();

    w.onLoop(
        () -> {
          w.log.fetch(
              RECORDS, 1, RECORDS + 1, false, Purpose.FETCH, (result, _) -> results.add(result));
          assertIsCached(results, RECORDS);
        });
  }

  private void fetch(long offset) {
    for (Purpose purpose : List.of(Purpose.FETCH, Purpose.REPEATED_FETCH, Purpose.OTHER)) {
      w.onLoop(() -> w.log.fetch(offset, 1, offset + 1, false, purpose, (_, _) -> {}));
    }
    w.world.runFor(5);
  }

  private static void assertIsCached(List<ReadResult> results, long offset) {
    assertThat(results).hasSize(1);
    Payload bytes = ((ReadResult.Batches) results.getFirst()).payload();
    assertThat(bytes.parts()).noneMatch(FileSlice.class::isInstance);
    assertThat(LogWorld.records(LogWorld.bytes(bytes))).containsExactly(offset + "=new");
  }
}
