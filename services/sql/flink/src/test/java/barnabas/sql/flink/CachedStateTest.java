package barnabas.sql.flink;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Proves that the cache behaves as the store alone would.
@Tag("slow")
class CachedStateTest {
  private final Memory store = new Memory();
  private final CachedState state = new CachedState(store, false);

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
      state.turnTo(bytes(key));
      switch (random.nextInt(step % 1_000 == 0 ? 6 : 5)) {
        case 0 -> assertThat(Arrays.equals(state.get(slot), expected.get(key, name))).isTrue();
        case 1 -> assertThat(isSame(entries(), expected.slots(key))).isTrue();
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

    expected.keys.forEach((key, slots) -> assertThat(isSame(store.slots(key), slots)).isTrue());
  }

  @Test
  void slotsThatGrowShrinkAndDisappearKeepTheirValues() {
    var random = new Random(2);
    var expected = new Memory();

    for (int step = 0; step < 200_000; step++) {
      int keyNumber = random.nextInt(40);
      String key = "key" + keyNumber;
      String name = "slot" + random.nextInt(1 + keyNumber * keyNumber / 4);
      state.prefetch(List.of(bytes(key), bytes("unknown")));
      state.turnTo(bytes(key));
      boolean filling = step / 20_000 % 2 == 0;
      int choice = random.nextInt(10);
      if (choice < 3) {
        assertThat(state.get(bytes(name))).isEqualTo(expected.get(key, name));
      } else if (choice < (filling ? 4 : 9)) {
        state.remove(bytes(name));
        expected.set(key, name, null);
      } else {
        byte[] value = new byte[random.nextInt(1 << random.nextInt(9))];
        random.nextBytes(value);
        state.put(bytes(name), value);
        expected.set(key, name, value);
      }
      if (random.nextInt(500) == 0) {
        assertThat(isSame(entries(), expected.slots(key))).isTrue();
      } else if (random.nextInt(3_000) == 0) {
        state.flush();
        expected.keys.forEach(
            (each, slots) -> assertThat(isSame(store.slots(each), slots)).isTrue());
        if (random.nextBoolean()) {
          state.release();
        }
      }
    }
  }

  @Test
  void timersFireOnceAndInOrderWhetherOrNotTheyHaveReachedTheStore() {
    List<String> fired = new ArrayList<>();
    LongConsumer wake = timeMs -> fired.add(StageOperator.text(state.key()) + timeMs);
    state.turnTo(bytes("a"));
    state.wakeAt(5);
    state.flush();
    state.wakeAt(3);
    state.wakeAt(5);
    state.wakeAt(9);
    state.turnTo(bytes("b"));
    state.wakeAt(7);
    state.wakeAt(7);

    state.fire("a", 5, wake);
    state.fireUpTo(8, wake);
    state.flush();

    assertThat(fired).containsExactly("a3", "a5", "b7");
    assertThat(store.wakes).containsExactly(5L, 9L);
  }

  @Test
  void timeCanBeSetAgainAfterItHasFired() {
    state.turnTo(bytes("key"));
    state.wakeAt(5);
    state.fireUpTo(5, _ -> {});

    state.wakeAt(5);
    state.flush();

    assertThat(store.wakes).containsExactly(5L);
  }

  @Test
  void slotsThatLiveBetweenTwoFlushesCostNoAccessToTheStore() {
    state.turnTo(bytes("key"));

    for (byte window = 0; window < 100; window++) {
      byte[] slot = {window};
      assertThat(state.get(slot)).isNull();
      state.put(slot, slot);
      state.remove(slot);
    }
    state.flush();

    assertThat(store.accesses).isLessThan(5);
  }

  @Test
  void watermarkDoesNotFallAndMakesEarlierTimesOverdue() {
    state.raiseWatermark(10);
    state.raiseWatermark(3);
    state.turnTo(bytes("key"));

    state.wakeAt(10);

    assertThat(state.takeOverdue()).isTrue();
    assertThat(state.takeOverdue()).isFalse();
  }

  @Test
  void emptyStoreIsReadOnlyAfterAKeyHasLeftTheCache() {
    var fresh = new CachedState(store, true);
    byte[] large = new byte[CachedState.SHARE_BYTES];
    fresh.turnTo(bytes("first"));
    assertThat(fresh.get(bytes("slot"))).isNull();
    assertThat(store.accesses).isZero();
    fresh.put(bytes("slot"), bytes("value"));

    for (int i = 0; i < 2 * CachedState.POOL_SHARES; i++) {
      fresh.turnTo(bytes("key" + i));
      fresh.put(bytes("slot"), large);
    }
    fresh.turnTo(bytes("first"));
    byte[] found = fresh.get(bytes("slot"));
    fresh.release();

    assertThat(found).isEqualTo(bytes("value"));
  }

  @Test
  void storeThatWasEmptyIsReadAfterAnIdleCacheWasReleased() {
    var fresh = new CachedState(store, true);
    fresh.turnTo(bytes("key"));
    fresh.put(bytes("slot"), bytes("value"));

    fresh.flush();
    fresh.flush();
    fresh.turnTo(bytes("key"));

    assertThat(fresh.get(bytes("slot"))).isEqualTo(bytes("value"));
  }

  @Test
  void busyCacheReturnsSharesToAnother() {
    byte[] large = new byte[CachedState.SHARE_BYTES];
    var otherStore = new Memory();
    var other = new CachedState(otherStore, false);
    for (int i = 0; i < 2 * CachedState.POOL_SHARES; i++) {
      state.turnTo(bytes("key" + i));
      state.put(new byte[0], large);
    }

    for (int i = 0; i < 20; i++) {
      other.turnTo(bytes("key" + i));
      other.put(new byte[0], large);
      state.turnTo(bytes("key"));
    }
    other.release();

    assertThat(otherStore.keys).hasSizeLessThan(3);
  }

  @Test
  void oneKeyWithMoreThanFitsReachesTheStoreWhileItIsInUse() {
    byte[] large = new byte[CachedState.SHARE_BYTES];
    int count = 2 * CachedState.POOL_SHARES;
    state.turnTo(bytes("key"));

    for (int i = 0; i < count; i++) {
      state.put(bytes("slot" + i), large);
    }

    assertThat(store.slots("key").size()).isGreaterThanOrEqualTo(count - CachedState.POOL_SHARES);
    assertThat(entries().size()).isEqualTo(count);
    store.slots("key").clear();
    assertThat(entries().size()).as("visited slots that were cached").isZero();
  }

  @Test
  void manyTimersReachTheStoreWithoutAFlush() {
    state.turnTo(bytes("key"));

    for (int timeMs = 0; timeMs < 10_000; timeMs++) {
      state.wakeAt(timeMs);
    }

    assertThat(store.wakes).hasSizeGreaterThan(7_000);
  }

  private Map<String, byte[]> entries() {
    Map<String, byte[]> entries = new HashMap<>();
    state.forEach((slot, value) -> entries.put(StageOperator.text(slot), value));
    return entries;
  }

  private static boolean isSame(Map<String, byte[]> one, Map<String, byte[]> other) {
    return one.size() == other.size()
        && one.keySet().stream().allMatch(name -> Arrays.equals(one.get(name), other.get(name)));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  private static final class Memory implements CachedState.Store {
    final Map<String, Map<String, byte[]>> keys = new HashMap<>();
    final List<Long> wakes = new ArrayList<>();

    int accesses;

    Map<String, byte[]> slots(String key) {
      accesses++;
      return keys.computeIfAbsent(key, _ -> new HashMap<>());
    }

    @Override
    public byte[] get(String key, String slot) {
      return slots(key).get(slot);
    }

    @Override
    public Iterator<Map.Entry<String, byte[]>> all(String key) {
      return slots(key).entrySet().iterator();
    }

    @Override
    public boolean isEmpty(String key) {
      return slots(key).isEmpty();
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
