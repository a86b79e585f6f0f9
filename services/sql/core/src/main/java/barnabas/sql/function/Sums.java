package barnabas.sql.function;

import static java.util.Objects.requireNonNull;

import barnabas.sql.type.Casts;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType.Decimal;
import barnabas.sql.type.SqlType.Simple;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The aggregates that add: COUNT, SUM, SUM_LIST and AVG.
final class Sums {
  private Sums() {}

  static Aggregate.Reversible sum(Binding binding) {
    return binding.type() == Simple.DOUBLE ? new OfDoubles(binding, false) : new Exact(binding);
  }

  static Aggregate.Reversible mean(Binding binding) {
    return new OfDoubles(binding, true);
  }

  /// COUNT. The state is the count.
  static final class Count extends Fold implements Aggregate.Reversible {
    Count(Binding binding) {
      super(binding);
    }

    @Override
    public Object add(@Nullable Object state, @Nullable Object[] arguments, long sequence) {
      return count(state) + weight(arguments);
    }

    @Override
    public Object remove(@Nullable Object state, @Nullable Object[] arguments) {
      return count(state) - weight(arguments);
    }

    @Override
    public Object merge(@Nullable Object state, @Nullable Object other) {
      return count(state) + count(other);
    }

    @Override
    public Object result(@Nullable Object state) {
      return count(state);
    }

    private static long count(@Nullable Object state) {
      return state == null ? 0 : (Long) state;
    }

    private static int weight(@Nullable Object[] arguments) {
      return arguments.length == 0 || arguments[0] != null ? 1 : 0;
    }
  }

  /// SUM_LIST, which adds the elements of arrays. The state is the same as for SUM.
  static final class OfElements extends Fold implements Aggregate.Reversible {
    private final Aggregate.Reversible sum;

    OfElements(Binding binding) {
      super(binding);
      sum = sum(binding);
    }

    @Override
    public @Nullable Object add(
        @Nullable Object state, @Nullable Object[] arguments, long sequence) {
      Object next = state;
      for (Object element : list(arguments[0])) {
        next = sum.add(next, new @Nullable Object[] {element}, sequence);
      }
      return next;
    }

    @Override
    public @Nullable Object remove(@Nullable Object state, @Nullable Object[] arguments) {
      Object next = state;
      for (Object element : list(arguments[0])) {
        next = sum.remove(next, new @Nullable Object[] {element});
      }
      return next;
    }

    @Override
    public @Nullable Object merge(@Nullable Object state, @Nullable Object other) {
      return sum.merge(state, other);
    }

    @Override
    public @Nullable Object result(@Nullable Object state) {
      return sum.result(state);
    }
  }

  /// SUM of integers or decimals. The state is a long or an unbounded decimal, so only the result
  /// can overflow, and it recovers when later rows bring the sum back into range.
  private static final class Exact extends Fold implements Aggregate.Reversible {
    Exact(Binding binding) {
      super(binding);
    }

    @Override
    public @Nullable Object add(
        @Nullable Object state, @Nullable Object[] arguments, long sequence) {
      return merge(state, arguments[0]);
    }

    @Override
    public @Nullable Object remove(@Nullable Object state, @Nullable Object[] arguments) {
      return arguments[0] == null ? state : decimal(state).subtract(decimal(arguments[0]));
    }

    @Override
    public @Nullable Object merge(@Nullable Object state, @Nullable Object other) {
      if (other == null) {
        return state;
      } else if (state instanceof BigDecimal || other instanceof BigDecimal) {
        return decimal(state).add(decimal(other));
      }
      try {
        return Math.addExact(state == null ? 0 : (Long) state, ((Number) other).longValue());
      } catch (ArithmeticException _) {
        return decimal(state).add(decimal(other));
      }
    }

    @Override
    public Object result(@Nullable Object state) {
      BigDecimal sum = decimal(state);
      if (type() instanceof Decimal decimal) {
        return Casts.fit(sum, decimal);
      }
      try {
        if (type() == Simple.BIGINT) {
          return sum.longValueExact();
        }
        return sum.intValueExact();
      } catch (ArithmeticException _) {
        throw SqlRefusal.invalid(
            "Numeric field overflow: the SUM %s does not fit %s. Cast its argument to a wider type."
                .formatted(sum, type()));
      }
    }

    private static BigDecimal decimal(@Nullable Object number) {
      return number instanceof BigDecimal decimal
          ? decimal
          : BigDecimal.valueOf(number == null ? 0 : ((Number) number).longValue());
    }
  }

  /// SUM or AVG of doubles. The state is a [DoubleSum].
  private static final class OfDoubles extends Fold implements Aggregate.Reversible {
    private final boolean mean;

    OfDoubles(Binding binding, boolean mean) {
      super(binding);
      this.mean = mean;
    }

    @Override
    public @Nullable Object add(
        @Nullable Object state, @Nullable Object[] arguments, long sequence) {
      return arguments[0] instanceof Double x ? DoubleSum.of(state).add(x).state() : state;
    }

    @Override
    public @Nullable Object remove(@Nullable Object state, @Nullable Object[] arguments) {
      return arguments[0] instanceof Double x ? DoubleSum.of(state).remove(x).state() : state;
    }

    @Override
    public @Nullable Object merge(@Nullable Object state, @Nullable Object other) {
      return DoubleSum.of(state).merge(DoubleSum.of(other)).state();
    }

    @Override
    public Object result(@Nullable Object state) {
      return mean ? DoubleSum.of(state).mean() : DoubleSum.of(state).sum();
    }
  }

  /// One number of a state that is a list of them.
  static double part(@Nullable Object state, int index) {
    return state == null ? 0 : (Double) requireNonNull(((List<?>) state).get(index));
  }
}
