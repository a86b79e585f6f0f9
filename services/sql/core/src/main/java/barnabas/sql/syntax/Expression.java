package barnabas.sql.syntax;

import barnabas.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The syntax tree of an expression. Trees are compared structurally.
public sealed interface Expression {

  /// A constant.
  record Literal(@Nullable Object value, SqlType type) implements Expression {}

  /// A column, or a parameter of a lambda.
  ///
  /// @param source the name or alias before the dot; empty if there is none
  record Name(String source, String name) implements Expression {}

  /// A struct field access: `struct->field`.
  record FieldOf(Expression struct, String field) implements Expression {}

  /// A function with its arguments. `COUNT(*)` has none.
  record Call(String function, List<Expression> arguments) implements Expression {}

  record Operation(Operator operator, List<Expression> operands) implements Expression {
    static Operation of(Operator operator, Expression... operands) {
      return new Operation(operator, List.of(operands));
    }
  }

  record Cast(Expression value, SqlType type) implements Expression {}

  /// A struct constructor: `STRUCT(name := value, …)`.
  record StructOf(List<String> names, List<Expression> values) implements Expression {}

  record Lambda(List<String> parameters, Expression body) implements Expression {}

  /// The operators and other constructs with their own syntax.
  enum Operator {
    /// Has two or more operands, like AND.
    OR,
    AND,
    NOT,
    EQUAL,
    UNEQUAL,
    LESS,
    AT_MOST,
    GREATER,
    AT_LEAST,
    IS_NULL,
    IS_DISTINCT,
    /// A value, and then the candidates.
    IN,
    /// Text, pattern, and perhaps the escape.
    LIKE,
    PLUS,
    MINUS,
    TIMES,
    DIVIDE,
    MODULO,
    NEGATE,
    CONCAT,
    SUBSCRIPT,
    /// Pairs of condition and result, and then the result otherwise.
    CASE,
    ARRAY,
    /// Pairs of key and value.
    MAP,
    /// The seconds of a TIMESTAMP, or of milliseconds, since 1970.
    EPOCH
  }

  default List<Expression> parts() {
    return switch (this) {
      case Literal _, Name _ -> List.of();
      case FieldOf field -> List.of(field.struct);
      case Call call -> call.arguments;
      case Operation operation -> operation.operands;
      case Cast cast -> List.of(cast.value);
      case StructOf struct -> struct.values;
      case Lambda lambda -> List.of(lambda.body);
    };
  }

  /// This expression and all its subexpressions, in pre-order.
  default List<Expression> tree() {
    List<Expression> all = new ArrayList<>(List.of(this));
    parts().forEach(part -> all.addAll(part.tree()));
    return all;
  }
}
