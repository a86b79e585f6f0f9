package barnabas.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The table of unfinished records against a plain model, and its stored pages.
class PendingRecordsTest {
  private final TreeMap<Long, Model> model = new TreeMap<>();
  private final Map<Integer, ByteBuffer> stored = new HashMap<>();
  private final ByteBuffer scratch = ByteBuffer.allocate(PageCodec.BYTES_MAX);
  private PendingRecords table = new PendingRecords();
  private long nextOffset;
  private long nowMs = 1_800_000_000_000L;

  private record Model(long key, long dueMs, int deliveries) {}

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void itDeliversWhatTheModelDeliversAlsoAfterALoad(int seed) {
    var random = new Random(seed);
    int keys = seed % 3 == 0 ? 0 : 1 << (3 * seed % 11);
    for (int step = 0; step < 1_500; step++) {
      for (int left = random.nextInt(4) == 0 && model.size() < 1_500 ? random.nextInt(60) : 0;
          left > 0;
          left--) {
        nextOffset += random.nextInt(500) == 0 ? 3L << 30 : random.nextInt(5) / 4;
        add(
            keys == 0 ? 0 : random.nextInt(keys),
            random.nextInt(8) == 0 ? nowMs + random.nextInt(2_000) : 0);
      }
      nowMs += random.nextInt(4);
      for (int left = random.nextInt(14); left > 0 && expectedFirstReady() >= 0; left--) {
        deliver(random.nextInt(5) == 0 ? nowMs + 1 + random.nextInt(300) : 0);
      }
      store();
      if (random.nextInt(100) == 0) {
        load();
      }
      assertThat(table.size()).isEqualTo(model.size());
      assertThat(table.first()).isEqualTo(model.isEmpty() ? -1 : model.firstKey());
    }
  }

  @Test
  void recordsThatWaitFarApartNeedFewPages() {
    for (int i = 0; i < 100_000; i++) {
      for (int passing = 0; passing < 3; passing++) {
        table.add(nextOffset++, Entry.of(RecordState.READY, 0, Failure.NONE, 0), 0);
      }
      table.add(nextOffset++, Entry.of(RecordState.DELAYED, 0, Failure.NONE, nowMs + i), 0);
      while (i % 100 == 99 && table.firstReady() >= 0) {
        table.set(table.firstReady(), Entry.NONE, null);
      }
      if (i % 100 == 99) {
        store();
      }
    }

    assertThat(stored).hasSizeLessThan(100_000 / 60);
    assertThat(stored.values().stream().mapToInt(ByteBuffer::remaining).sum())
        .isLessThan(100_000 * 4);
  }

  private void add(long key, long dueMs) {
    model.put(nextOffset, new Model(key, dueMs, 0));
    table.add(
        nextOffset++,
        Entry.of(dueMs == 0 ? RecordState.READY : RecordState.DELAYED, 0, Failure.NONE, dueMs),
        key);
  }

  private long expectedFirstReady() {
    Set<Long> seen = new HashSet<>();
    for (Map.Entry<Long, Model> each : model.entrySet()) {
      Model record = each.getValue();
      if ((record.key == 0 || seen.add(record.key)) && record.dueMs <= nowMs) {
        return each.getKey();
      }
    }
    return -1;
  }

  /// @param retryMs 0 to finish the record
  private void deliver(long retryMs) {
    for (boolean more = true; more; ) {
      more = table.promote(nowMs);
    }
    long offset = table.firstReady();
    assertThat(offset).isEqualTo(expectedFirstReady());
    Model before = model.remove(offset);
    assertThat(Entry.deliveries(table.entry(offset))).isEqualTo(before.deliveries);
    table.set(
        offset,
        retryMs == 0
            ? Entry.NONE
            : Entry.of(RecordState.DELAYED, before.deliveries + 1, Failure.RELEASED, retryMs),
        null);
    if (retryMs != 0) {
      model.put(offset, new Model(before.key, retryMs, before.deliveries + 1));
    }
  }

  private void store() {
    table.merge();
    table
        .takeChanges(scratch)
        .forEach(
            (slot, bytes) -> stored.compute(slot, (_, _) -> bytes.hasRemaining() ? bytes : null));
  }

  private void load() {
    table = new PendingRecords();
    stored.entrySet().stream()
        .sorted(Comparator.comparingLong(page -> PageCodec.firstOffset(page.getValue())))
        .forEach(page -> table.load(page.getKey(), page.getValue(), nextOffset, entry -> entry));
  }
}
