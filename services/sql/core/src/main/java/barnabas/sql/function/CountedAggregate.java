package barnabas.sql.function;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An aggregate that is NULL while it has too few rows without a NULL, as in standard SQL. The
/// state is the count of such rows, and the state of the inner aggregate.
final class CountedAggregate extends Fold implements Aggregate.Reversible {
  private final Aggregate.Reversible inner;
  private final int countMin;

  CountedAggregate(Binding binding, Aggregate.Reversible inner, int countMin) {
    super(binding);
    this.inner = inner;
    this.countMin = countMin;
  }

  @Override
  public @Nullable Object add(@Nullable Object state, @Nullable Object[] arguments, long sequence) {
    return hasNull(arguments)
        ? state
        : Arrays.asList(count(state) + 1, inner.add(innerState(state), arguments, sequence));
  }

  @Override
  public @Nullable Object remove(@Nullable Object state, @Nullable Object[] arguments) {
    return hasNull(arguments)
        ? state
        : Arrays.asList(count(state) - 1, inner.remove(innerState(state), arguments));
  }

  @Override
  public Object merge(@Nullable Object state, @Nullable Object other) {
    return Arrays.asList(
        count(state) + count(other), inner.merge(innerState(state), innerState(other)));
  }

  @Override
  public @Nullable Object result(@Nullable Object state) {
    return count(state) < countMin ? null : inner.result(innerState(state));
  }

  private static boolean hasNull(@Nullable Object[] arguments) {
    return Arrays.asList(arguments).contains(null);
  }

  private static long count(@Nullable Object state) {
    return state instanceof List<?> parts && parts.getFirst() instanceof Long count ? count : 0;
  }

  private static @Nullable Object innerState(@Nullable Object state) {
    return state instanceof List<?> parts ? parts.getLast() : null;
  }
}
