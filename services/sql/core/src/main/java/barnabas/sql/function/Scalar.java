package barnabas.sql.function;

import barnabas.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A function that is bound to the types of one call. Used by one thread at a time.
///
/// @param parameters what the caller casts the arguments to, one for each
/// @param type of the result. A table function gives a `List` of such values, one for each row
public record Scalar(List<SqlType> parameters, SqlType type, Body body) {

  /// Throws a `RuntimeException` for values that it can't take. The caller reports its message.
  public interface Body {
    @Nullable Object apply(@Nullable Object[] arguments);
  }
}
