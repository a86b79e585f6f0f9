package barnabas.sql.function;

import barnabas.sql.type.SqlRefusal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The aggregate functions that collect values, such as COLLECT_LIST. Each keeps at most `keptMax`
/// values and ignores the rest. A state with more than [Fold#VALUES_MAX] is incomplete, so it has
/// no result and never changes again.
final class CollectingAggregates {
  private CollectingAggregates() {}

  private static void requireComplete(int size) {
    if (size > Fold.VALUES_MAX) {
      throw SqlRefusal.invalid("A group has more than " + Fold.VALUES_MAX + " values to collect.");
    }
  }

  /// Collects values in arrival order.
  static sealed class Listed extends Fold {
    private final boolean distinct;
    private final int keptMax;

    Listed(Binding binding, boolean distinct, int keptMax) {
      super(binding);
      this.keptMax = keptMax;
      this.distinct = distinct;
    }

    @Override
    public Object add(@Nullable Object state, @Nullable Object[] arguments, long sequence) {
      return merge(state, Arrays.asList(arguments));
    }

    @Override
    public Object merge(@Nullable Object state, @Nullable Object other) {
      List<@Nullable Object> values = list(state);
      for (Object value : list(other)) {
        if (values.size() < keptMax && !(distinct && values.contains(value))) {
          values.add(value);
        }
      }
      return values;
    }

    @Override
    public Object result(@Nullable Object state) {
      requireComplete(list(state).size());
      return new ArrayList<>(list(state));
    }
  }

  /// COLLECT_LIST, which keeps duplicates and can therefore retract a value.
  static final class All extends Listed implements Aggregate.Reversible {
    All(Binding binding, int keptMax) {
      super(binding, false, keptMax);
    }

    @Override
    public Object remove(@Nullable Object state, @Nullable Object[] arguments) {
      List<@Nullable Object> values = list(state);
      if (values.size() <= VALUES_MAX) {
        values.reversed().remove(arguments[0]);
      }
      return values;
    }
  }

  /// HISTOGRAM: a count for each non-null value.
  static final class Histogram extends Fold implements Aggregate.Reversible {
    private final int keptMax;

    Histogram(Binding binding, int keptMax) {
      super(binding);
      this.keptMax = keptMax;
    }

    @Override
    public Object add(@Nullable Object state, @Nullable Object[] arguments, long sequence) {
      return change(counts(state), arguments[0], 1);
    }

    @Override
    public Object remove(@Nullable Object state, @Nullable Object[] arguments) {
      return change(counts(state), arguments[0], -1);
    }

    @Override
    public Object merge(@Nullable Object state, @Nullable Object other) {
      Map<Object, Long> counts = counts(state);
      counts(other).forEach((value, count) -> change(counts, value, count));
      return counts;
    }

    @Override
    public Object result(@Nullable Object state) {
      requireComplete(counts(state).size());
      return new LinkedHashMap<>(counts(state));
    }

    private Object change(Map<Object, Long> counts, @Nullable Object value, long by) {
      if (value != null && counts.size() <= VALUES_MAX) {
        long count = counts.getOrDefault(value, 0L) + by;
        if (count <= 0) {
          counts.remove(value);
        } else if (counts.size() < keptMax || counts.containsKey(value)) {
          counts.put(value, count);
        }
      }
      return counts;
    }

    @SuppressWarnings("unchecked")
    private static Map<Object, Long> counts(@Nullable Object state) {
      return state == null ? new LinkedHashMap<>() : (Map<Object, Long>) state;
    }
  }
}
