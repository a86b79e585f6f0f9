package barnabas.sql.function;

import static java.util.Objects.requireNonNull;

import barnabas.sql.type.Casts;
import barnabas.sql.type.SqlType.Decimal;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Aggregates that add.
final class Sums {
  private Sums() {}

  /// The state is the count.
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

  /// The state is the sum. Whole numbers wrap around, as in ksqlDB.
  static final class Sum extends Fold implements Aggregate.Reversible {
    private final Object zero;

    Sum(Binding binding) {
      super(binding);
      zero = Casts.parse("0", binding.type());
    }

    @Override
    public @Nullable Object add(
        @Nullable Object state, @Nullable Object[] arguments, long sequence) {
      return plus(state, arguments[0], 1);
    }

    @Override
    public @Nullable Object remove(@Nullable Object state, @Nullable Object[] arguments) {
      return plus(state, arguments[0], -1);
    }

    @Override
    public @Nullable Object merge(@Nullable Object state, @Nullable Object other) {
      return plus(state, other, 1);
    }

    @Override
    public Object result(@Nullable Object state) {
      return state == null ? zero : state;
    }

    private @Nullable Object plus(@Nullable Object state, @Nullable Object value, int sign) {
      Object sum = result(state);
      if (value instanceof Double x) {
        return (Double) sum + sign * x;
      } else if (value instanceof Long x) {
        return (Long) sum + sign * x;
      } else if (value instanceof Integer x) {
        return (Integer) sum + sign * x;
      } else if (value instanceof BigDecimal x) {
        return Casts.fit(((BigDecimal) sum).add(sign < 0 ? x.negate() : x), (Decimal) type());
      }
      return state;
    }
  }

  /// The state is the count and the sum.
  static final class Mean extends Fold implements Aggregate.Reversible {
    Mean(Binding binding) {
      super(binding);
    }

    @Override
    public @Nullable Object add(
        @Nullable Object state, @Nullable Object[] arguments, long sequence) {
      return arguments[0] instanceof Double x ? plus(state, 1, x) : state;
    }

    @Override
    public @Nullable Object remove(@Nullable Object state, @Nullable Object[] arguments) {
      return arguments[0] instanceof Double x ? plus(state, -1, -x) : state;
    }

    @Override
    public @Nullable Object merge(@Nullable Object state, @Nullable Object other) {
      return plus(state, part(other, 0), part(other, 1));
    }

    @Override
    public Object result(@Nullable Object state) {
      return state == null ? 0.0 : part(state, 1) / part(state, 0);
    }

    private static @Nullable Object plus(@Nullable Object state, double count, double sum) {
      double total = part(state, 0) + count;
      return total <= 0 ? null : List.of(total, part(state, 1) + sum);
    }
  }

  /// One number of a state that is a list of them.
  static double part(@Nullable Object state, int index) {
    return state == null ? 0 : (Double) requireNonNull(((List<?>) state).get(index));
  }
}
