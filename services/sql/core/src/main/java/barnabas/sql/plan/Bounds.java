package barnabas.sql.plan;

import barnabas.sql.expression.Compiler;
import barnabas.sql.expression.Scope;
import barnabas.sql.expression.TypedExpression;
import barnabas.sql.syntax.Expression;
import barnabas.sql.syntax.Expression.Name;
import barnabas.sql.syntax.Expression.Operation;
import barnabas.sql.syntax.Expression.Operator;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.Types;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The per-column constraints extracted from a WHERE clause, used to read less data. They may admit
/// more rows than the clause, which is still checked on each row.
final class Bounds {
  private static final int KEYS_MAX = 10_000;
  private static final Map<Operator, Operator> MIRRORED =
      Map.of(
          Operator.EQUAL, Operator.EQUAL,
          Operator.LESS, Operator.GREATER,
          Operator.AT_MOST, Operator.AT_LEAST,
          Operator.GREATER, Operator.LESS,
          Operator.AT_LEAST, Operator.AT_MOST);

  private final Scope scope;
  private final List<Operation> conditions = new ArrayList<>();

  Bounds(Scope scope, @Nullable Expression where) {
    this.scope = scope;
    if (where != null) {
      add(where);
    }
  }

  /// The values that a column can have; null if they are not listed.
  @Nullable Set<Object> values(String column, SqlType type) {
    for (Operation condition : conditions) {
      if (isAbout(condition, column)
          && (condition.operator() == Operator.EQUAL || condition.operator() == Operator.IN)) {
        List<@Nullable Object> values =
            condition.operands().stream().skip(1).map(each -> constant(each, type)).toList();
        if (values.stream().allMatch(Objects::nonNull)) {
          return new LinkedHashSet<>(values);
        }
      }
    }
    return null;
  }

  /// The keys that a row can have; null if they are not listed.
  @Nullable List<List<@Nullable Object>> keys(List<Field> columns) {
    List<List<@Nullable Object>> keys = List.of(List.of());
    for (Field column : columns) {
      Set<Object> values = values(column.name(), column.type());
      if (values == null || (long) keys.size() * values.size() > KEYS_MAX) {
        return null;
      }
      keys =
          keys.stream()
              .flatMap(
                  key ->
                      values.stream()
                          .map(
                              value ->
                                  Stream.<@Nullable Object>concat(key.stream(), Stream.of(value))
                                      .toList()))
              .toList();
    }
    return columns.isEmpty() ? null : keys;
  }

  /// No row has less in this BIGINT column.
  long lowest(String column) {
    return limits(column, Operator.GREATER, Operator.AT_LEAST).reduce(0L, Math::max);
  }

  long highest(String column) {
    return limits(column, Operator.LESS, Operator.AT_MOST).reduce(Long.MAX_VALUE - 1, Math::min);
  }

  private Stream<Long> limits(String column, Operator strict, Operator loose) {
    return conditions.stream()
        .filter(
            each ->
                isAbout(each, column)
                    && List.of(strict, loose, Operator.EQUAL).contains(each.operator()))
        .flatMap(
            each ->
                Stream.ofNullable((Long) constant(each.operands().get(1), SqlType.Simple.BIGINT)));
  }

  private void add(Expression expression) {
    if (!(expression instanceof Operation(Operator operator, List<Expression> operands))) {
      return;
    } else if (operator == Operator.AND) {
      operands.forEach(this::add);
    } else if (!operands.isEmpty() && operands.getFirst() instanceof Name) {
      conditions.add((Operation) expression);
    } else if (MIRRORED.containsKey(operator) && operands.get(1) instanceof Name) {
      conditions.add(new Operation(MIRRORED.get(operator), operands.reversed()));
    }
  }

  private boolean isAbout(Operation condition, String column) {
    Scope.Slot slot = scope.find((Name) condition.operands().getFirst());
    return slot != null && slot.name().equals(column);
  }

  /// Null unless it is a value of this type that does not depend on the row.
  private static @Nullable Object constant(Expression expression, SqlType type) {
    if (expression.tree().stream()
        .anyMatch(
            part ->
                part instanceof Name
                    || (part instanceof Expression.Call call
                        && call.function().matches("RANDOM|UUID")))) {
      return null;
    }
    var compiler = new Compiler(Scope.EMPTY);
    TypedExpression typed =
        compiler.compile(
            expression instanceof Expression.Literal literal
                ? compiler.coercion().beside(literal, type)
                : expression);
    if (typed.type() == SqlType.Simple.TIMESTAMP && type == SqlType.Simple.BIGINT) {
      typed = typed.then(type, time -> ((Instant) time).toEpochMilli());
    }
    // A failure is reported later, when the rows are checked.
    return Types.widens(typed.type(), type) ? typed.as(type).orNull(new Object[0], _ -> {}) : null;
  }
}
