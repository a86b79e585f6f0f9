package barnabas.sql.expression;

import barnabas.schemas.format.PlainValues;
import barnabas.sql.syntax.Expression;
import barnabas.sql.syntax.Expression.Literal;
import barnabas.sql.syntax.Expression.Operation;
import barnabas.sql.syntax.Expression.Operator;
import barnabas.sql.syntax.Expression.StructOf;
import barnabas.sql.type.Casts;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Decimal;
import barnabas.sql.type.SqlType.Simple;
import barnabas.sql.type.Types;
import barnabas.sql.type.Values;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// ksqlDB's coercion rules for literals: a number or boolean can become a STRING, and a string
/// literal can be parsed as another type.
///
/// @param language decides which forms of times and numbers a string may have
public record Coercion(Language language) {
  /// On either side of the point. A number with more is a DOUBLE.
  private static final int DIGITS_MAX = 100;

  /// The type that the literals of a list follow: that of its first value that is no literal, or
  /// else that of its first literal.
  static SqlType lead(List<Expression> expressions, List<TypedExpression> values) {
    return IntStream.concat(
            IntStream.range(0, values.size()).filter(i -> !(expressions.get(i) instanceof Literal)),
            IntStream.range(0, values.size()))
        .mapToObj(i -> values.get(i).type())
        .filter(type -> type != Simple.NULL)
        .findFirst()
        .orElse(Simple.NULL);
  }

  /// The values, with each literal [#beside] the lead.
  List<TypedExpression> follow(
      List<Expression> expressions, List<TypedExpression> values, SqlType lead) {
    return IntStream.range(0, values.size())
        .mapToObj(
            i ->
                expressions.get(i) instanceof Literal literal
                    ? typed(beside(literal, lead))
                    : values.get(i))
        .toList();
  }

  /// A literal beside a value of a type. A number in quotes keeps all its digits, so its type may
  /// be wider.
  public Literal beside(Literal literal, SqlType type) {
    BigDecimal number =
        literal.value() instanceof String text && type.isNumber() && type != Simple.DOUBLE
            ? number(text.strip())
            : null;
    return number == null ? as(literal, type) : narrowest(number, type);
  }

  /// An expression whose literals have the types that their places in a type ask for, if they can.
  public Expression into(Expression expression, SqlType type) {
    return convert(expression, type, this::as);
  }

  /// As [#into], and a number also becomes a DECIMAL that holds all its digits.
  public Expression assigned(Expression expression, SqlType type) {
    return convert(
        expression,
        type,
        (literal, wanted) ->
            wanted instanceof Decimal decimal
                    && literal.value() != null
                    && (literal.type().isNumber() || literal.type() == Simple.STRING)
                    && number(literal.value().toString().strip()) instanceof BigDecimal number
                ? narrowest(
                    number.signum() == 0
                        ? number.setScale(decimal.scale())
                        : number.stripTrailingZeros(),
                    decimal)
                : as(literal, wanted));
  }

  /// Whether an expression builds an ARRAY, a MAP or a STRUCT.
  static boolean isConstructor(Expression expression) {
    return expression instanceof StructOf
        || (expression instanceof Operation it
            && (it.operator() == Operator.ARRAY || it.operator() == Operator.MAP));
  }

  /// Applies a rule to each literal, with the type of its place in a type.
  static Expression convert(
      Expression expression, SqlType type, BiFunction<Literal, SqlType, Literal> rule) {
    return switch (expression) {
      case Literal literal -> rule.apply(literal, type);
      case Operation it
          when it.operator() == Operator.ARRAY && type instanceof SqlType.ArrayOf array ->
          new Operation(Operator.ARRAY, convert(it.operands(), _ -> array.element(), rule));
      case Operation it when it.operator() == Operator.MAP && type instanceof SqlType.MapOf map ->
          new Operation(
              Operator.MAP,
              convert(it.operands(), i -> i % 2 == 0 ? map.key() : map.value(), rule));
      case StructOf it when type instanceof SqlType.Struct struct ->
          new StructOf(
              it.names(), convert(it.values(), i -> fieldType(struct, it.names().get(i)), rule));
      default -> expression;
    };
  }

  private static List<Expression> convert(
      List<Expression> parts,
      IntFunction<SqlType> types,
      BiFunction<Literal, SqlType, Literal> rule) {
    return IntStream.range(0, parts.size())
        .mapToObj(i -> convert(parts.get(i), types.apply(i), rule))
        .toList();
  }

  private static SqlType fieldType(SqlType.Struct struct, String name) {
    return struct.fields().stream()
        .filter(field -> field.name().equals(name))
        .map(Field::type)
        .findFirst()
        .orElse(Simple.NULL);
  }

  private static TypedExpression typed(Literal literal) {
    return new TypedExpression(literal.type(), _ -> literal.value());
  }

  private Literal as(Literal literal, SqlType type) {
    if (literal.value() instanceof String text && type != Simple.NULL && Types.isOrdered(type)) {
      return new Literal(read(text, type), type);
    }
    return type == Simple.STRING && (literal.type().isNumber() || literal.type() == Simple.BOOLEAN)
        ? new Literal(Values.text(literal.value(), literal.type()), type)
        : literal;
  }

  /// As a BIGINT such as ROWTIME, a time is its milliseconds.
  private Object read(String text, SqlType type) {
    Object value =
        type == Simple.BIGINT && text.strip().indexOf('-') > 0
            ? ((Instant) Casts.parse(text, Simple.TIMESTAMP, language)).toEpochMilli()
            : Casts.parse(text, type, language);
    // pgJDBC's simple mode writes such a string. PostgreSQL ignores its zone, and a CAST does not.
    if (type == Simple.TIME
        && language.isAtLeast(Language.V5)
        && PlainValues.isTimeOutsideUtc(text)) {
      throw SqlRefusal.invalid(
          "The TIME '%s' has a zone. Leave the zone out, or write CAST('%<s' AS TIME) for that time in UTC."
              .formatted(text.strip()));
    }
    return value;
  }

  private static @Nullable BigDecimal number(String text) {
    try {
      return text.length() > Decimal.PRECISION_MAX ? null : new BigDecimal(text);
    } catch (NumberFormatException _) {
      return null;
    }
  }

  private static Literal narrowest(BigDecimal number, SqlType wanted) {
    long digits = (long) number.precision() - number.scale();
    if (wanted instanceof Decimal decimal
        && number.scale() <= decimal.scale()
        && digits <= decimal.precision() - decimal.scale()) {
      return new Literal(Casts.fit(number, decimal), decimal);
    } else if (digits > DIGITS_MAX || number.scale() > DIGITS_MAX) {
      return new Literal(number.doubleValue(), Simple.DOUBLE);
    }
    int bits = number.scale() > 0 ? Long.SIZE : number.toBigInteger().bitLength();
    if (bits < Integer.SIZE && wanted != Simple.BIGINT) {
      return new Literal(number.intValue(), Simple.INTEGER);
    } else if (bits < Long.SIZE) {
      return new Literal(number.longValue(), Simple.BIGINT);
    }
    int scale = Math.max(number.scale(), 0);
    return new Literal(
        number.setScale(scale), new Decimal((int) Math.max(digits, 1) + scale, scale));
  }
}
