package barnabas.sql.function;

import barnabas.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A scalar or table function bound to the argument types of one call. Used by one thread at a
/// time.
///
/// @param parameters the types to which the caller casts the arguments
/// @param type the result type. A table function returns a `List` of such values, one per row
public record Scalar(List<SqlType> parameters, SqlType type, Body body) {

  /// The function's implementation. Throws a `RuntimeException` for invalid values; the caller
  /// reports its message.
  public interface Body {
    @Nullable Object apply(@Nullable Object[] arguments);
  }
}
