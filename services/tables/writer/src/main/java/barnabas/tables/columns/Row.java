package barnabas.tables.columns;

import org.apache.iceberg.StructLike;
import org.jspecify.annotations.Nullable;

/// A struct with Iceberg's internal values, such as microseconds for a timestamp. Fields beyond its
/// values are null.
public final class Row implements StructLike {
  private final @Nullable Object[] values;

  public Row(@Nullable Object... values) {
    this.values = values;
  }

  @Override
  public int size() {
    return values.length;
  }

  @Override
  public <T> @Nullable T get(int position, Class<T> type) {
    return position < values.length ? type.cast(values[position]) : null;
  }

  @Override
  public <T> void set(int position, @Nullable T value) {
    values[position] = value;
  }
}
