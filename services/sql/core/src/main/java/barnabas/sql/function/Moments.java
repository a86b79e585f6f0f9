package barnabas.sql.function;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The standard deviation of one column, or the correlation of two. The state starts with the
/// count, both means, and the sums of products of deviations (Chan, Golub and LeVeque, 1979), which
/// avoid the cancellation in sums of squares. A row is retracted as a sample of size -1. That
/// leaves rounding errors, so after a retraction the result comes from the [ExactMoments] that
/// follow in the state.
final class Moments extends Fold implements Aggregate.Reversible {
  static final int COUNT = 0;
  static final int MEAN_X = 1;
  static final int MEAN_Y = 2;
  static final int XX = 3;
  static final int YY = 4;
  static final int XY = 5;
  private static final int PLAIN_PARTS = 6;

  Moments(Binding binding) {
    super(binding);
  }

  @Override
  public @Nullable Object add(@Nullable Object state, @Nullable Object[] arguments, long sequence) {
    return merge(state, sample(1, arguments));
  }

  @Override
  public @Nullable Object remove(@Nullable Object state, @Nullable Object[] arguments) {
    return merge(state, sample(-1, arguments));
  }

  @Override
  public @Nullable Object merge(@Nullable Object state, @Nullable Object other) {
    double count = Sums.part(state, COUNT) + Sums.part(other, COUNT);
    if (count <= 0) {
      return null;
    } else if (state == null || other == null) {
      return state == null ? other : state;
    }
    double share = Sums.part(other, COUNT) / count;
    double weight = Sums.part(state, COUNT) * share;
    double x = Sums.part(other, MEAN_X) - Sums.part(state, MEAN_X);
    double y = Sums.part(other, MEAN_Y) - Sums.part(state, MEAN_Y);
    List<Object> merged =
        new ArrayList<>(
            List.of(
                count,
                Sums.part(state, MEAN_X) + x * share,
                Sums.part(state, MEAN_Y) + y * share,
                Math.max(0, Sums.part(state, XX) + Sums.part(other, XX) + x * x * weight),
                Math.max(0, Sums.part(state, YY) + Sums.part(other, YY) + y * y * weight),
                Sums.part(state, XY) + Sums.part(other, XY) + x * y * weight));
    merged.addAll(exact(state).plus(exact(other)).values());
    return merged;
  }

  @Override
  public Object result(@Nullable Object state) {
    double count = Sums.part(state, COUNT);
    boolean single = parameters().size() == 1;
    if (state == null || count < 2) {
      return single ? 0.0 : Double.NaN;
    }
    ExactMoments exact = exact(state);
    if (exact.takenBack()) {
      return single ? exact.deviation(count) : exact.correlation(count);
    } else if (single) {
      return Math.sqrt(Sums.part(state, XX) / (count - 1));
    }
    double spread = Math.sqrt(Sums.part(state, XX) * Sums.part(state, YY));
    return spread == 0 ? Double.NaN : Math.clamp(Sums.part(state, XY) / spread, -1, 1);
  }

  /// A single row has only the plain numbers, and so may a stored state.
  private ExactMoments exact(Object state) {
    List<?> parts = (List<?>) state;
    return parts.size() > PLAIN_PARTS
        ? ExactMoments.read(parts.subList(PLAIN_PARTS, parts.size()))
        : ExactMoments.of(
            parts.stream().mapToDouble(Double.class::cast).toArray(), parameters().size());
  }

  private static @Nullable Object sample(double count, @Nullable Object[] arguments) {
    return arguments[0] instanceof Double x && arguments[arguments.length - 1] instanceof Double y
        ? List.of(count, x, y, 0.0, 0.0, 0.0)
        : null;
  }
}
