package barnabas.sql.flink;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Proves that the cache behaves as the store alone would.
class CachedStateTest {
  private final Memory store = new Memory();
  private final CachedState state = new CachedState(store);

  @AfterEach
  void release() {
    state.release();
  }

  @Test
  void randomChangesToMoreThanFitsReachTheStore() {
    var random = new Random(1);
    var expected = new Memory();
    byte[][] values = {new byte[0], new byte[1], new byte[CachedState.SHARE_BYTES]};

    for (int step = 0; step < 20_000; step++) {
      String key = "key" + random.nextInt(200);
      byte[] slot = {(byte) (126 + random.nextInt(4))};
      String name = StageOperator.text(slot);
      state.turnTo(key);
      switch (random.nextInt(step % 1_000 == 0 ? 6 : 5)) {
        case 0 -> assertThat(state.get(slot) == expected.get(key, name)).isTrue();
        case 1 -> assertThat(entries().equals(expected.slots(key))).isTrue();
        case 2 -> {
          state.remove(slot);
          expected.set(key, name, null);
        }
        case 3, 4 -> {
          byte[] value = values[random.nextInt(values.length)];
          state.put(slot, value);
          expected.set(key, name, value);
        }
        default -> state.flush();
      }
    }
    state.flush();

    expected.keys.forEach((key, slots) -> assertThat(store.slots(key).equals(slots)).isTrue());
  }

  @Test
  void timeIsRegisteredOnceUntilItHasCome() {
    state.turnTo("key");

    state.wakeAt(5);
    state.wakeAt(5);
    state.woken();
    state.wakeAt(5);

    assertThat(store.wakes).containsExactly(5L, 5L);
  }

  @Test
  void watermarkDoesNotFallAndMakesEarlierTimesOverdue() {
    state.raiseWatermark(10);
    state.raiseWatermark(3);
    state.turnTo("key");

    state.wakeAt(10);

    assertThat(state.takeOverdue()).isTrue();
    assertThat(state.takeOverdue()).isFalse();
  }

  private Map<String, byte[]> entries() {
    Map<String, byte[]> entries = new HashMap<>();
    state
        .entries()
        .forEach(each -> entries.put(StageOperator.text(each.getKey()), each.getValue()));
    return entries;
  }

  private static final class Memory implements CachedState.Store {
    final Map<String, Map<String, byte[]>> keys = new HashMap<>();
    final List<Long> wakes = new ArrayList<>();

    Map<String, byte[]> slots(String key) {
      return keys.computeIfAbsent(key, _ -> new HashMap<>());
    }

    @Override
    public byte[] get(String key, String slot) {
      return slots(key).get(slot);
    }

    @Override
    public Iterable<Map.Entry<String, byte[]>> all(String key) {
      return slots(key).entrySet();
    }

    @Override
    public void set(String key, String slot, byte[] value) {
      slots(key).compute(slot, (_, _) -> value);
    }

    @Override
    public void wakeAt(String key, long timeMs) {
      wakes.add(timeMs);
    }
  }
}
