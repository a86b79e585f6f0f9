package barnabas.sql.function;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.type.Language;
import barnabas.sql.type.Packed;
import barnabas.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AggregatesTest {
  private static final List<?> VALUES = Arrays.asList(2, 6, null, 6, 2, 4, null);

  @Test
  void sessionsThatAreMergedGiveWhatOneGives() {
    gives("5", "COUNT");
    gives("3", "COUNT_DISTINCT");
    gives("20", "SUM");
    gives("4.0", "AVG");
    gives("2", "MIN");
    gives("6", "MAX");
    gives("[6, 6]", "TOPK", 2);
    gives("[Struct{sort_col=6,col0=a}]", "TOPK", "a", 1);
    gives("[6, 4]", "TOPKDISTINCT", 2);
    gives("[2, 6, null, 6, 2, 4, null]", "COLLECT_LIST");
    gives("[2, 6, null, 4]", "COLLECT_SET");
    gives("2", "EARLIEST_BY_OFFSET");
    gives("[2, 6, null]", "EARLIEST_BY_OFFSET", 3, false);
    gives("4", "LATEST_BY_OFFSET");
    gives("null", "LATEST_BY_OFFSET", false);
    gives("[2, 4]", "LATEST_BY_OFFSET", 2);
  }

  @Test
  void theLatestOfAMergeIsToldBySequence() {
    Aggregate latest = bind("LATEST_BY_OFFSET", "a");
    Object newer = latest.add(null, new Object[] {"new"}, 9);
    Object older = latest.add(null, new Object[] {"old"}, 1);

    assertThat(latest.result(latest.merge(newer, older))).isEqualTo("new");
  }

  @Test
  void aRowOfATableIsTakenBack() {
    for (String name : List.of("COUNT", "SUM", "AVG", "STDDEV_SAMPLE", "COLLECT_LIST")) {
      var aggregate = (Aggregate.Reversible) bind(name, 1.0);
      Object state = fold(aggregate, List.of(1.0, 3.0, 5.0), 0, 3);

      state = aggregate.remove(state, new Object[] {5.0});

      assertThat(aggregate.result(state))
          .as(name)
          .isEqualTo(aggregate.result(fold(aggregate, List.of(1.0, 3.0), 0, 2)));
    }
  }

  @Test
  void aHistogramForgetsAValueThatIsTakenBack() {
    var histogram = (Aggregate.Reversible) bind("HISTOGRAM", "a");
    Object state = fold(histogram, List.of("a", "b", "a"), 0, 3);

    assertThat(histogram.result(histogram.remove(state, new Object[] {"b"})))
        .isEqualTo(Map.of("a", 2L));
  }

  @Test
  void statisticsStayExactFarFromZero() {
    Aggregate deviation = bind("STDDEV_SAMP", 1.0);
    Aggregate correlation = bind("CORRELATION", 1.0, 1.0);
    Object state = null;

    for (double x = 1; x <= 3; x++) {
      state = correlation.add(state, new Object[] {1e12 + x, -2 * x}, 0);
    }

    assertThat(correlation.result(state)).isEqualTo(-1.0);
    assertThat(deviation.result(fold(deviation, List.of(1e12, 1e12 + 2, 1e12 + 4), 0, 3)))
        .isEqualTo(2.0);
  }

  @Test
  void aNaNInAStateWithoutExactSumsStaysUntilTheGroupIsEmpty() {
    var deviation =
        (Aggregate.Reversible)
            Functions.aggregate("STDDEV_SAMP", Literals.arguments(1.0), Language.V5);
    double nan = Double.NaN;
    Object state = List.of(3.0, nan, nan, nan, nan, nan);

    state = deviation.remove(state, new Object[] {nan});
    assertThat((Double) deviation.result(state)).isNaN();
    state = deviation.remove(deviation.remove(state, new Object[] {1.0}), new Object[] {2.0});

    assertThat(state).isNull();
  }

  @Test
  void statesAreBounded() {
    List<Integer> many = IntStream.range(0, 100_000).boxed().toList();
    Aggregate distinct = bind("COUNT_DISTINCT", 1);
    Aggregate list = bind("COLLECT_LIST", 1);

    Object merged =
        distinct.merge(fold(distinct, many, 0, 60_000), fold(distinct, many, 40_000, 100_000));

    assertThat((Long) distinct.result(merged)).isBetween(98_000L, 102_000L);
    assertThat(distinct.result(fold(distinct, many, 0, 2_047))).isEqualTo(2_047L);
    assertThat((List<?>) fold(list, many, 0, 1_100)).hasSize(1_001);
    assertThatThrownBy(() -> bind("TOPK", 1, 1_001)).hasMessageContaining("from 1 to 1000");
  }

  @Test
  void sumListAddsTheElementsOfAllRows() {
    var sum = (Aggregate.Reversible) bind("SUM_LIST", List.of(1));
    List<?> rows = Arrays.asList(Arrays.asList(1, null, 2), null, List.of(), List.of(4));
    Aggregate reals = bind("SUM_LIST", List.of(1.0));

    Object state = sum.merge(fold(sum, rows, 0, 2), fold(sum, rows, 3, 4));

    assertThat(sum.result(state)).isEqualTo(7);
    assertThat(sum.result(sum.remove(state, new Object[] {List.of(4)}))).isEqualTo(3);
    assertThat(sum.result(sum.add(null, new Object[] {List.of()}, 0))).isEqualTo(0);
    assertThat(reals.result(fold(reals, List.of(List.of(0.5, 2.0)), 0, 1))).isEqualTo(2.5);
  }

  @Test
  void attrIsTheValueThatAllRowsHave() {
    var attr = (Aggregate.Reversible) bind("ATTR", 1);
    var random = new Random(1);
    List<@Nullable Integer> rows = new ArrayList<>();
    Object state = null;

    for (int step = 0; step < 2_000; step++) {
      if (rows.size() > random.nextInt(5)) {
        state = attr.remove(state, new Object[] {rows.remove(random.nextInt(rows.size()))});
      } else {
        rows.add(random.nextInt(9) == 0 ? null : random.nextInt(3));
        state = attr.merge(state, attr.add(null, new Object[] {rows.getLast()}, step));
      }
      state = Packed.values(Packed.of(state))[0];

      assertThat(attr.result(state))
          .as("%s", rows)
          .isEqualTo(rows.stream().distinct().count() == 1 ? rows.getFirst() : null);
    }
  }

  private static void gives(String expected, String name, Object... more) {
    Aggregate aggregate = bind(name, row(1, more));
    for (int cut = 0; cut <= VALUES.size(); cut++) {
      Object merged =
          aggregate.merge(
              fold(aggregate, VALUES, 0, cut, more),
              fold(aggregate, VALUES, cut, VALUES.size(), more));

      assertThat(Values.text(aggregate.result(merged), aggregate.type()))
          .as(name)
          .isEqualTo(expected);
    }
  }

  /// Stores the state after each row, as a query does.
  private static @Nullable Object fold(
      Aggregate aggregate, List<?> values, int from, int to, Object... more) {
    Object state = null;
    for (int i = from; i < to; i++) {
      state =
          aggregate.add(state, Literals.cast(aggregate.parameters(), row(values.get(i), more)), i);
      state = Packed.values(Packed.of(state))[0];
    }
    return state;
  }

  private static @Nullable Object[] row(@Nullable Object first, Object[] more) {
    @Nullable Object[] row = new Object[1 + more.length];
    row[0] = first;
    System.arraycopy(more, 0, row, 1, more.length);
    return row;
  }

  private static Aggregate bind(String name, @Nullable Object... values) {
    return Functions.aggregate(name, Literals.arguments(values), Language.NEWEST);
  }
}
