package barnabas.log.compaction;

import static barnabas.log.compaction.CompactionRig.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Tests that the key map agrees with a simple map while it has capacity, and reports when it is
/// full.
final class OffsetMapTest {

  @Test
  void itKnowsTheLatestOffsetOfEachKey() {
    OffsetMap map = new OffsetMap(1 << 20, 0.9, 5_000);
    TreeMap<String, Long> plain = new TreeMap<>();
    for (long offset = 0; offset < 5_000; offset++) {
      String key = "key" + offset * 31 % 1_700;
      plain.put(key, offset);
      assertThat(put(map, key, offset)).isTrue();
    }

    assertThat(map.keys()).isEqualTo(plain.size());
    plain.forEach((key, offset) -> assertThat(latest(map, key)).isEqualTo(offset));
    assertThat(latest(map, "another")).isEqualTo(-1);
    assertThat(latest(map, "")).isEqualTo(-1);
  }

  @Test
  void aFullMapTakesNoNewKeyButMovesKnownOnes() {
    OffsetMap map = new OffsetMap(10 * OffsetMap.SLOT_BYTES, 0.5, 1_000_000);
    int taken = 0;
    while (put(map, "k" + taken, taken)) {
      taken++;
    }

    assertThat(taken).isEqualTo(5);
    assertThat(put(map, "k3", 99)).isTrue();
    assertThat(latest(map, "k3")).isEqualTo(99);
    assertThat(latest(map, "k" + taken)).isEqualTo(-1);
  }

  @Test
  void aMapGrowsUpToItsLimitAndLosesNoKey() {
    OffsetMap map = new OffsetMap(20_000 * OffsetMap.SLOT_BYTES, 0.9, 1_000_000);
    int taken = 0;
    while (put(map, "k" + taken, taken)) {
      taken++;
    }

    assertThat(taken).isEqualTo(18_000);
    for (int i = 0; i < taken; i++) {
      assertThat(latest(map, "k" + i)).isEqualTo(i);
    }
    BitSet offsets = new BitSet();
    map.forEachOffset(offset -> offsets.set((int) offset));
    assertThat(offsets.nextClearBit(0)).isEqualTo(taken).isEqualTo(offsets.length());
  }

  private static boolean put(OffsetMap map, String key, long offset) {
    KeyHash hash = new KeyHash();
    hash.piece(bytes(key));
    hash.end();
    return map.put(hash.high(), hash.low(), offset);
  }

  /// Asks with the key in two pieces, as a long one comes.
  private static long latest(OffsetMap map, String key) {
    KeyHash hash = new KeyHash();
    int half = key.length() / 2;
    hash.piece(bytes(key.substring(0, half)));
    hash.piece(bytes(key.substring(half)));
    hash.end();
    return map.latest(hash.high(), hash.low());
  }
}
