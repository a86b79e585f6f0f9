package barnabas.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sql.engine.Stage;
import barnabas.sql.plan.Timeline.Mark;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One key with very many rows or sessions.
@Tag("slow")
class HotKeysTest {
  private static final String ONE = "{\"n\":1}";
  private static final int ROWS = 10_000;
  private static final long END_MS = 1_000_000_000;

  @Test
  void aJoinFindsThePartnersAmongManyRowsAndGivesTheRestAlone() {
    var engine =
        new MemoryEngine(
            "SELECT s.n, r.n FROM s LEFT JOIN r WITHIN 1 SECOND GRACE PERIOD 1 DAY ON s.k = r.k");
    for (int i = 0; i < ROWS; i++) {
      engine.send("s", "a", ONE, i / 2 * 10);
    }

    List<String> paired = engine.send("r", "a", ONE, 20_000).takeTexts();

    assertThat(paired).hasSize(402).containsOnly("[1, 1]");
    assertThat(engine.advance(END_MS).takeTexts()).hasSize(ROWS - 402).containsOnly("[1, null]");
    assertThat(engine.stateCount()).isZero();
  }

  @Test
  void manySessionsBecomeOneThatIsMuchLongerThanTheGap() {
    var engine =
        new MemoryEngine(
            "CREATE TABLE o AS SELECT k, COUNT(*) AS c FROM s WINDOW SESSION (1 SECOND, GRACE PERIOD 1 DAY) GROUP BY k EMIT FINAL");
    for (int i = 0; i < ROWS; i++) {
      engine.send("s", "a", ONE, i * 2_000L);
    }

    for (int i = 0; i < ROWS - 1; i++) {
      engine.send("s", "a", ONE, i * 7_919L % (ROWS - 1) * 2_000 + 1_000);
    }
    engine.send("s", "a", ONE, 5_000_500).advance(END_MS);

    assertThat(engine.takeTexts()).containsExactly("[a, 0, 19998000][20000]@19998000");
    assertThat(engine.stateCount()).isZero();
  }

  @Test
  void aTimelineIsASortedSetWhoseStepsTouchFewBytes() {
    var state = new Slots();
    var random = new Random(1);
    var model = new TreeSet<>(Comparator.comparingLong(Mark::timeMs).thenComparingLong(Mark::tag));
    List<Mark> marks = new ArrayList<>();

    for (int step = 0; step < 3 * ROWS || !marks.isEmpty(); step++) {
      state.touchedBytes = 0;
      var timeline = new Timeline(state, "t");
      if (marks.isEmpty() || random.nextInt(4) < (step < 3 * ROWS ? 3 : 1)) {
        marks.add(new Mark(random.nextInt(ROWS) - step / 4, timeline.nextNumber()));
        timeline.add(marks.getLast());
        model.add(marks.getLast());
      } else {
        Mark gone = marks.remove(random.nextInt(marks.size()));
        timeline.remove(gone);
        model.remove(gone);
      }
      long fromMs = random.nextInt(ROWS) - step / 4;

      assertThat(state.touchedBytes).isLessThan(10_000);
      assertThat(timeline.first()).isEqualTo(model.isEmpty() ? null : model.first());
      assertThat(new Timeline(state, "t").from(fromMs, mark -> mark.timeMs() < fromMs + 9))
          .isEqualTo(List.copyOf(model.subSet(new Mark(fromMs, 0), new Mark(fromMs + 9, 0))));
    }
    assertThat(state.slots).isEmpty();
  }

  private static final class Slots implements Stage.State {
    private final Map<byte[], byte[]> slots = new TreeMap<>(Arrays::compare);
    private long touchedBytes;

    @Override
    public byte[] key() {
      return new byte[0];
    }

    @Override
    public byte @Nullable [] get(byte[] slot) {
      byte[] value = slots.get(slot);
      touchedBytes += value == null ? 0 : value.length;
      return value;
    }

    @Override
    public void put(byte[] slot, byte[] value) {
      touchedBytes += value.length;
      slots.put(slot, value);
    }

    @Override
    public void remove(byte[] slot) {
      slots.remove(slot);
    }

    @Override
    public void forEach(BiConsumer<byte[], byte[]> visitor) {
      slots.forEach(visitor);
    }

    @Override
    public void wakeAt(long timeMs) {}

    @Override
    public long watermarkMs() {
      return Long.MIN_VALUE;
    }
  }
}
