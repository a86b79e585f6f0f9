package barnabas.sql.function;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The standard deviation of one column, or the correlation of two. The state is the count, both
/// means, and the sums of products of distances from them (Chan, Golub and LeVeque, 1979), which
/// stay exact where sums of squares cancel out. A row is taken back as a sample of -1 rows.
final class Moments extends Fold implements Aggregate.Reversible {
  private static final int COUNT = 0;
  private static final int MEAN_X = 1;
  private static final int MEAN_Y = 2;
  private static final int XX = 3;
  private static final int YY = 4;
  private static final int XY = 5;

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
    return List.of(
        count,
        Sums.part(state, MEAN_X) + x * share,
        Sums.part(state, MEAN_Y) + y * share,
        Math.max(0, Sums.part(state, XX) + Sums.part(other, XX) + x * x * weight),
        Math.max(0, Sums.part(state, YY) + Sums.part(other, YY) + y * y * weight),
        Sums.part(state, XY) + Sums.part(other, XY) + x * y * weight);
  }

  @Override
  public Object result(@Nullable Object state) {
    double count = Sums.part(state, COUNT);
    if (parameters().size() == 1) {
      return count < 2 ? 0.0 : Math.sqrt(Sums.part(state, XX) / (count - 1));
    }
    double spread = Math.sqrt(Sums.part(state, XX) * Sums.part(state, YY));
    return count < 2 || spread == 0 ? Double.NaN : Math.clamp(Sums.part(state, XY) / spread, -1, 1);
  }

  private static @Nullable Object sample(double count, @Nullable Object[] arguments) {
    return arguments[0] instanceof Double x && arguments[arguments.length - 1] instanceof Double y
        ? List.of(count, x, y, 0.0, 0.0, 0.0)
        : null;
  }
}
