package barnabas.sql.function;

import barnabas.sql.type.Values;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A sort order for SQL values, with nulls last.
enum Order implements Comparator<@Nullable Object> {
  ASCENDING,
  DESCENDING;

  @Override
  public int compare(@Nullable Object one, @Nullable Object other) {
    if (one == null || other == null) {
      return Boolean.compare(one == null, other == null);
    }
    return this == ASCENDING ? Values.compare(one, other) : Values.compare(other, one);
  }

  /// Null if there is nothing else.
  @Nullable Object first(List<?> values) {
    Object first = null;
    for (Object value : values) {
      first = first(first, value);
    }
    return first;
  }

  @Nullable Object first(@Nullable Object one, @Nullable Object other) {
    return compare(one, other) <= 0 ? one : other;
  }
}
