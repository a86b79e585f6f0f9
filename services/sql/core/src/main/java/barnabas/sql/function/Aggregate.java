package barnabas.sql.function;

import barnabas.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An aggregate function that is bound to the types of one call. Its state is a value that
/// [barnabas.sql.type.Packed] can store, and is null at first. A method may change the state that
/// it is given, and return it.
public interface Aggregate {
  /// What the caller casts the arguments to, one for each. `COUNT(*)` has none.
  List<SqlType> parameters();

  SqlType type();

  /// @param sequence rises with each row of a group, and tells earliest from latest in a merge
  @Nullable Object add(@Nullable Object state, @Nullable Object[] arguments, long sequence);

  /// Joins the states of two sessions.
  @Nullable Object merge(@Nullable Object state, @Nullable Object other);

  /// Shares nothing that later calls change with the state.
  @Nullable Object result(@Nullable Object state);

  /// One that can take a row back, as the aggregation of a table needs.
  interface Reversible extends Aggregate {
    @Nullable Object remove(@Nullable Object state, @Nullable Object[] arguments);
  }
}
