package barnabas.sql.expression;

import barnabas.sql.type.Casts;
import barnabas.sql.type.Evaluation;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.Types;
import barnabas.sql.type.Values;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A type-checked, compiled expression. Used by one thread at a time.
public record TypedExpression(SqlType type, Evaluator evaluator) {

  /// The condition of a query that has none.
  public static final TypedExpression ALWAYS =
      new TypedExpression(SqlType.Simple.BOOLEAN, _ -> true);

  /// Evaluates the expression on a row. Throws a `RuntimeException` if the evaluation fails.
  public interface Evaluator {
    @Nullable Object of(@Nullable Object[] row);
  }

  public @Nullable Object of(@Nullable Object[] row) {
    return evaluator.of(row);
  }

  /// NULL instead of a failure, which is reported.
  public @Nullable Object orNull(@Nullable Object[] row, Failures failures) {
    try (Evaluation evaluation = Evaluation.open()) {
      return orNull(row, evaluation, failures);
    }
  }

  private @Nullable Object orNull(
      @Nullable Object[] row, Evaluation evaluation, Failures failures) {
    long beforeBytes = evaluation.heldBytes();
    Object value;
    evaluation.takeFailure();
    try {
      value = evaluator.of(row);
      evaluation.hold(beforeBytes + Values.size(value));
    } catch (CancellationException e) {
      throw e;
    } catch (RuntimeException | StackOverflowError e) {
      // RE2/J recurses once for each optional part of a pattern.
      evaluation.hold(beforeBytes);
      failures.add(reason(e));
      return null;
    }
    String reason = evaluation.takeFailure();
    if (reason != null && value == null) {
      failures.add(reason);
    } else if (reason != null) {
      failures.addPartial(reason);
    }
    return value;
  }

  /// NULL instead of a failure, while the expression around it continues. A limit ends the whole
  /// expression.
  @Nullable Object asPart(@Nullable Object[] row) {
    try {
      return evaluator.of(row);
    } catch (RuntimeException e) {
      if (endsExpression(e)) {
        throw e;
      }
      Evaluation.current().fail(reason(e));
      return null;
    }
  }

  static boolean endsExpression(RuntimeException e) {
    return e instanceof CancellationException
        || (e instanceof SqlRefusal refusal && refusal.kind() == SqlRefusal.Kind.LIMIT);
  }

  /// Counts the value against the row's budget, in place of the values that it was made of.
  ///
  /// @param sizes receives the size of each value
  TypedExpression measured(LongConsumer sizes) {
    return new TypedExpression(
        type,
        row -> {
          Evaluation evaluation = Evaluation.current();
          long beforeBytes = evaluation.heldBytes();
          Object value = evaluator.of(row);
          long bytes = Values.size(value);
          evaluation.hold(beforeBytes + bytes);
          sizes.accept(bytes);
          return value;
        });
  }

  public boolean holds(@Nullable Object[] row, Failures failures) {
    return isAlways() || Boolean.TRUE.equals(orNull(row, failures));
  }

  public boolean isAlways() {
    return evaluator.equals(ALWAYS.evaluator);
  }

  public TypedExpression as(SqlType target) {
    if (!Casts.exists(type, target)) {
      throw SqlRefusal.invalid("Cast of " + type + " to " + target + " is not supported.");
    }
    return type.equals(target)
        ? this
        : new TypedExpression(target, row -> Casts.cast(evaluator.of(row), type, target));
  }

  /// Applies a function to values that are not NULL.
  public TypedExpression then(SqlType result, Function<Object, @Nullable Object> function) {
    return new TypedExpression(
        result,
        row -> {
          Object value = evaluator.of(row);
          return value == null ? null : function.apply(value);
        });
  }

  /// @param what needs this type, such as WHERE
  public TypedExpression require(SqlType wanted, String what) {
    if (!Types.widens(type, wanted)) {
      throw SqlRefusal.invalid(what + " needs " + wanted + ", not " + type + ".");
    }
    return as(wanted);
  }

  /// The values share one budget.
  public static @Nullable Object[] all(
      List<TypedExpression> values, @Nullable Object[] row, Failures failures) {
    @Nullable Object[] result = new Object[values.size()];
    try (Evaluation evaluation = Evaluation.open()) {
      for (int i = 0; i < result.length; i++) {
        result[i] = values.get(i).orNull(row, evaluation, failures);
      }
    }
    return result;
  }

  private static String reason(Throwable e) {
    return e.getMessage() == null ? e.toString() : e.getMessage();
  }

  /// Receives the reasons why expressions have failed.
  public interface Failures {
    void add(String reason);

    /// A subexpression has failed, but the expression still has a value.
    default void addPartial(String reason) {
      add(reason);
    }
  }
}
