package barnabas.tables.columns;

import java.util.function.UnaryOperator;
import org.apache.iceberg.types.Type;
import org.jspecify.annotations.Nullable;

/// An Iceberg type, and the conversion of a Connect schema's values to it.
record Column(Type type, UnaryOperator<Object> converter) {
  @Nullable Object convert(@Nullable Object value) {
    return value == null ? null : converter.apply(value);
  }
}
