package barnabas.sql.expression;

import barnabas.sql.syntax.Expression;
import barnabas.sql.syntax.Expression.Literal;
import barnabas.sql.syntax.Expression.Operator;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Simple;
import barnabas.sql.type.Types;
import barnabas.sql.type.Values;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compiles a SQL operator and its operands. As in ksqlDB, a comparison with NULL is false, and not
/// NULL.
record Operators(Compiler compiler, List<Expression> operands) {

  TypedExpression compile(Operator operator) {
    return switch (operator) {
      case OR, AND -> logic(operator);
      case NOT ->
          operand(0).require(Simple.BOOLEAN, "NOT").then(Simple.BOOLEAN, value -> !(Boolean) value);
      case EQUAL -> comparison(false, order -> order == 0);
      case UNEQUAL -> comparison(false, order -> order != 0);
      case LESS -> comparison(true, order -> order < 0);
      case AT_MOST -> comparison(true, order -> order <= 0);
      case GREATER -> comparison(true, order -> order > 0);
      case AT_LEAST -> comparison(true, order -> order >= 0);
      case IS_NULL -> isNull(operand(0));
      case IS_DISTINCT -> isDistinct(comparable(false));
      case IN -> in(comparable(true));
      case LIKE -> like();
      case PLUS, MINUS, TIMES, DIVIDE, MODULO -> Arithmetic.of(operator, operand(0), operand(1));
      case NEGATE -> Arithmetic.negated(operand(0));
      case CONCAT ->
          Arithmetic.of(Operator.PLUS, operand(0).as(Simple.STRING), operand(1).as(Simple.STRING));
      case SUBSCRIPT -> subscript(operand(0));
      case CASE -> cases();
      case ARRAY -> array(alike(operands, "An ARRAY"));
      case MAP -> map(alike(everyOther(0), "A MAP"), alike(everyOther(1), "A MAP"));
      case EPOCH ->
          operand(0).type() == Simple.BIGINT
              ? operand(0).then(Simple.DOUBLE, ms -> (Long) ms / 1000.0)
              : operand(0)
                  .as(Simple.TIMESTAMP)
                  .then(Simple.DOUBLE, time -> ((Instant) time).toEpochMilli() / 1000.0);
    };
  }

  private TypedExpression operand(int index) {
    return compiler.compile(operands.get(index));
  }

  private TypedExpression logic(Operator operator) {
    List<TypedExpression> parts =
        operands.stream().map(each -> compiler.condition(each, operator.name())).toList();
    Boolean decisive = operator == Operator.OR;
    return new TypedExpression(
        Simple.BOOLEAN,
        row -> {
          boolean unknown = false;
          for (TypedExpression part : parts) {
            Object value = part.of(row);
            if (decisive.equals(value)) {
              return decisive;
            }
            unknown |= value == null;
          }
          return unknown ? null : !decisive;
        });
  }

  private TypedExpression comparison(boolean ordering, IntPredicate test) {
    List<TypedExpression> both = comparable(false);
    TypedExpression left = both.get(0);
    TypedExpression right = both.get(1);
    if (ordering && !Types.isOrdered(left.type())) {
      throw SqlRefusal.invalid("Values of " + left.type() + " cannot be ordered.");
    }
    return new TypedExpression(
        Simple.BOOLEAN,
        row -> {
          Object one = left.of(row);
          Object other = right.of(row);
          return one != null && other != null && test.test(order(one, other));
        });
  }

  private static int order(Object one, Object other) {
    return one instanceof Comparable<?> ? Values.compare(one, other) : one.equals(other) ? 0 : 1;
  }

  private static TypedExpression isNull(TypedExpression value) {
    return new TypedExpression(Simple.BOOLEAN, row -> value.of(row) == null);
  }

  private static TypedExpression isDistinct(List<TypedExpression> both) {
    return new TypedExpression(
        Simple.BOOLEAN, row -> !Objects.equals(both.get(0).of(row), both.get(1).of(row)));
  }

  private static TypedExpression in(List<TypedExpression> all) {
    List<TypedExpression> candidates = all.subList(1, all.size());
    return new TypedExpression(
        Simple.BOOLEAN,
        row -> {
          Object value = all.getFirst().of(row);
          return value != null
              && candidates.stream()
                  .map(each -> each.of(row))
                  .anyMatch(other -> other != null && order(value, other) == 0);
        });
  }

  /// All operands in one type. Any text beside a time is read as one.
  ///
  /// @param list whether a first text in quotes makes texts of the other literals
  private List<TypedExpression> comparable(boolean list) {
    List<TypedExpression> given = compiler.compileAlike(operands);
    boolean literals = !list && operands.stream().allMatch(Literal.class::isInstance);
    SqlType lead = Coercion.lead(operands, given);
    SqlType type =
        given.stream()
            .map(TypedExpression::type)
            .filter(each -> lead == Simple.STRING && each != Simple.STRING && each != Simple.NULL)
            .filter(each -> literals || each.isTime())
            .findFirst()
            .orElse(lead);
    List<TypedExpression> all = new ArrayList<>(compiler.coercion().follow(operands, given, type));
    boolean timestamps = all.stream().anyMatch(each -> each.type() == Simple.TIMESTAMP);
    for (int i = 0; i < all.size(); i++) {
      TypedExpression one = all.get(i);
      if (timestamps && one.type() == Simple.BIGINT) {
        one = one.then(Simple.TIMESTAMP, ms -> Instant.ofEpochMilli((Long) ms));
      } else if (type.isTime() && (one.type() == Simple.STRING || one.type() == Simple.DATE)) {
        one = one.as(timestamps ? Simple.TIMESTAMP : type);
      }
      all.set(i, one);
    }
    return inCommonType(all, "A comparison");
  }

  private List<TypedExpression> alike(List<Expression> expressions, String what) {
    List<TypedExpression> given = compiler.compileAlike(expressions);
    return inCommonType(
        compiler.coercion().follow(expressions, given, Coercion.lead(expressions, given)), what);
  }

  private static List<TypedExpression> inCommonType(List<TypedExpression> values, String what) {
    SqlType type = Simple.NULL;
    for (TypedExpression value : values) {
      SqlType common = Types.merged(type, value.type());
      if (common == null) {
        throw SqlRefusal.invalid(
            what + " can't have both " + type + " and " + value.type() + ". Use CAST.");
      }
      type = common;
    }
    return Compiler.cast(values, Collections.nCopies(values.size(), type));
  }

  private static SqlType typeOf(List<TypedExpression> alike) {
    return alike.isEmpty() ? Simple.NULL : alike.getFirst().type();
  }

  private List<Expression> everyOther(int first) {
    return IntStream.range(0, operands.size() / 2)
        .mapToObj(i -> operands.get(2 * i + first))
        .toList();
  }

  private TypedExpression like() {
    TypedExpression text = operand(0).require(Simple.STRING, "LIKE");
    TypedExpression pattern = operand(1).require(Simple.STRING, "LIKE");
    String escape =
        operands.size() > 2 && operands.get(2) instanceof Literal(String given, var _) ? given : "";
    if (escape.length() > 1) {
      throw SqlRefusal.invalid("ESCAPE needs one character.");
    }
    var like = new Like(escape);
    return new TypedExpression(
        Simple.BOOLEAN,
        row ->
            text.of(row) instanceof String one
                && pattern.of(row) instanceof String other
                && like.matches(one, other));
  }

  /// An array counts from 1, and from its end with negative numbers.
  private TypedExpression subscript(TypedExpression base) {
    if (base.type() instanceof SqlType.MapOf map) {
      TypedExpression key = compiler.compileAs(operands.get(1), map.key(), "The key of this MAP");
      return new TypedExpression(
          map.value(),
          row -> base.of(row) instanceof Map<?, ?> values ? values.get(key.of(row)) : null);
    } else if (base.type() instanceof SqlType.ArrayOf array) {
      TypedExpression index = operand(1).require(Simple.BIGINT, "The index of an ARRAY");
      return new TypedExpression(
          array.element(),
          row -> {
            if (base.of(row) instanceof List<?> values && index.of(row) instanceof Long at) {
              long fromZero = at < 0 ? values.size() + at : at - 1;
              return fromZero >= 0 && fromZero < values.size() ? values.get((int) fromZero) : null;
            }
            return null;
          });
    }
    throw SqlRefusal.invalid("[] needs an ARRAY or a MAP, not " + base.type() + ".");
  }

  private TypedExpression cases() {
    List<TypedExpression> conditions =
        everyOther(0).stream().map(each -> compiler.condition(each, "WHEN")).toList();
    List<TypedExpression> results =
        alike(
            Stream.concat(everyOther(1).stream(), Stream.of(operands.getLast())).toList(),
            "A CASE");
    return new TypedExpression(
        typeOf(results),
        row -> {
          int index = 0;
          while (index < conditions.size() && !Boolean.TRUE.equals(conditions.get(index).of(row))) {
            index++;
          }
          return results.get(index).of(row);
        });
  }

  private TypedExpression array(List<TypedExpression> elements) {
    return new TypedExpression(
        new SqlType.ArrayOf(typeOf(elements)),
        row -> Arrays.asList(compiler.values(elements, row)));
  }

  private TypedExpression map(List<TypedExpression> keys, List<TypedExpression> values) {
    return new TypedExpression(
        new SqlType.MapOf(typeOf(keys), typeOf(values)),
        row -> {
          Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
          @Nullable Object[] names = compiler.values(keys, row);
          @Nullable Object[] contents = compiler.values(values, row);
          for (int i = 0; i < names.length; i++) {
            map.put(names[i], contents[i]);
          }
          return map;
        });
  }
}
