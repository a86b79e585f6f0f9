package barnabas.sql.plan;

import barnabas.sql.type.Casts;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.Types;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// An expression that is checked and can be evaluated. Used by one thread at a time.
record Typed(SqlType type, Evaluator evaluator) {

  /// Throws a `RuntimeException` for a row that it has no value for.
  interface Evaluator {
    @Nullable Object of(@Nullable Object[] row);
  }

  @Nullable Object of(@Nullable Object[] row) {
    return evaluator.of(row);
  }

  /// NULL instead of a failure, which is told.
  @Nullable Object orNull(@Nullable Object[] row, Failures failures) {
    try {
      return evaluator.of(row);
    } catch (RuntimeException e) {
      failures.add(e.getMessage() == null ? e.toString() : e.getMessage());
      return null;
    }
  }

  boolean holds(@Nullable Object[] row, Failures failures) {
    return Boolean.TRUE.equals(orNull(row, failures));
  }

  Typed as(SqlType target) {
    if (!Casts.exists(type, target)) {
      throw SqlRefusal.invalid("Cast of " + type + " to " + target + " is not supported.");
    }
    return type.equals(target)
        ? this
        : new Typed(target, row -> Casts.cast(evaluator.of(row), type, target));
  }

  /// Applies a function to values that are not NULL.
  Typed then(SqlType result, Function<Object, @Nullable Object> function) {
    return new Typed(
        result,
        row -> {
          Object value = evaluator.of(row);
          return value == null ? null : function.apply(value);
        });
  }

  /// @param what needs this type, such as WHERE
  Typed require(SqlType wanted, String what) {
    if (!Types.widens(type, wanted)) {
      throw SqlRefusal.invalid(what + " needs " + wanted + ", not " + type + ".");
    }
    return as(wanted);
  }

  static @Nullable Object[] all(List<Typed> values, @Nullable Object[] row, Failures failures) {
    @Nullable Object[] result = new Object[values.size()];
    for (int i = 0; i < result.length; i++) {
      result[i] = values.get(i).orNull(row, failures);
    }
    return result;
  }

  /// Hears why an expression has failed.
  interface Failures {
    void add(String reason);
  }
}
