package barnabas.sql.function;

import barnabas.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An aggregate function bound to the argument types of one call. Its state is initially null, and
/// must be a value that [barnabas.sql.type.Packed] can encode. A method may mutate the state that
/// it receives and return it.
public interface Aggregate {
  /// The types to which the caller casts the arguments. `COUNT(*)` has none.
  List<SqlType> parameters();

  SqlType type();

  /// @param sequence increases with each row of a group, and orders the rows in a merge
  @Nullable Object add(@Nullable Object state, @Nullable Object[] arguments, long sequence);

  /// Joins the states of two sessions.
  @Nullable Object merge(@Nullable Object state, @Nullable Object other);

  /// The result, which shares no mutable data with the state.
  @Nullable Object result(@Nullable Object state);

  /// An aggregate that can retract a row, as table aggregations require.
  interface Reversible extends Aggregate {
    @Nullable Object remove(@Nullable Object state, @Nullable Object[] arguments);
  }
}
