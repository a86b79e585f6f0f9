package barnabas.sql.syntax;

import barnabas.sql.syntax.Expression.Literal;
import barnabas.sql.syntax.Expression.Operation;
import barnabas.sql.syntax.Expression.Operator;
import barnabas.sql.syntax.Token.Kind;
import barnabas.sql.type.Casts;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Simple;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A recursive-descent parser for expressions. The methods are ordered by precedence, the lowest
/// first.
record ExpressionParser(Tokens tokens, TypeParser types) {
  private static final Literal NULL = new Literal(null, Simple.NULL);
  private static final Map<String, Operator> COMPARISONS =
      Map.of(
          "=", Operator.EQUAL,
          "<>", Operator.UNEQUAL,
          "!=", Operator.UNEQUAL,
          "<", Operator.LESS,
          "<=", Operator.AT_MOST,
          ">", Operator.GREATER,
          ">=", Operator.AT_LEAST);
  private static final Map<String, Operator> SUMS =
      Map.of("+", Operator.PLUS, "-", Operator.MINUS, "||", Operator.CONCAT);
  private static final Map<String, Operator> PRODUCTS =
      Map.of("*", Operator.TIMES, "/", Operator.DIVIDE, "%", Operator.MODULO);
  private static final Set<String> TAKING_UNITS =
      Set.of("TIMESTAMPADD", "TIMESTAMPSUB", "DATEADD", "DATESUB", "TIMEADD", "TIMESUB");
  private static final Set<String> SINCE_V2 = Set.of("ATTR", "MD5", "SUM_LIST");

  /// The aggregates that take ROWTIME if they have no argument.
  private static final Set<String> TAKING_ROWTIME =
      Set.of(
          "ATTR",
          "AVG",
          "COLLECT_LIST",
          "COLLECT_SET",
          "COUNT_DISTINCT",
          "EARLIEST_BY_OFFSET",
          "LATEST_BY_OFFSET",
          "MAX",
          "MIN",
          "STDDEV_SAMP",
          "STDDEV_SAMPLE",
          "SUM");

  Expression expression() {
    return series(Operator.OR, () -> series(Operator.AND, this::negation));
  }

  private Expression series(Operator operator, Supplier<Expression> operand) {
    List<Expression> operands = new ArrayList<>();
    do {
      operands.add(operand.get());
    } while (tokens.accept(operator.name()));
    return operands.size() == 1 ? operands.getFirst() : new Operation(operator, operands);
  }

  private Expression negation() {
    return tokens.nested(
        () -> tokens.accept("NOT") ? Operation.of(Operator.NOT, negation()) : predicate(sum()));
  }

  private Expression predicate(Expression left) {
    Operator comparison = operator(COMPARISONS);
    if (comparison != null) {
      return Operation.of(comparison, left, sum());
    }
    boolean is = tokens.accept("IS");
    boolean not = tokens.accept("NOT");
    Expression test = is ? behindIs(left) : membership(left);
    if (test == null && not) {
      throw tokens.expected("BETWEEN, IN or LIKE");
    }
    return test == null ? left : not ? Operation.of(Operator.NOT, test) : test;
  }

  private Expression behindIs(Expression left) {
    if (tokens.accept("DISTINCT", "FROM")) {
      return Operation.of(Operator.IS_DISTINCT, left, sum());
    }
    tokens.expect("NULL");
    return Operation.of(Operator.IS_NULL, left);
  }

  private @Nullable Expression membership(Expression left) {
    if (tokens.accept("BETWEEN")) {
      Expression low = sum();
      tokens.expect("AND");
      return Operation.of(
          Operator.AND,
          Operation.of(Operator.AT_LEAST, left, low),
          Operation.of(Operator.AT_MOST, again(left), sum()));
    } else if (tokens.accept("IN", "(")) {
      List<Expression> operands = new ArrayList<>(List.of(left));
      operands.addAll(tokens.list(this::expression));
      tokens.expect(")");
      return new Operation(Operator.IN, operands);
    } else if (tokens.accept("LIKE")) {
      Expression pattern = sum();
      return tokens.accept("ESCAPE")
          ? Operation.of(Operator.LIKE, left, pattern, text(tokens.string()))
          : Operation.of(Operator.LIKE, left, pattern);
    } else if (tokens.accept("ILIKE")) {
      Expression pattern = sum();
      if (tokens.sees("ESCAPE")) {
        throw SqlRefusal.unsupported("ILIKE with ESCAPE");
      }
      return Operation.of(Operator.LIKE, lowered(left), lowered(pattern));
    }
    return null;
  }

  /// Counts an operand that is duplicated in the tree.
  private Expression again(Expression operand) {
    tokens.expand(operand.tree().size());
    return operand;
  }

  private static Expression lowered(Expression text) {
    return new Expression.Call("LCASE", List.of(text));
  }

  private Expression sum() {
    return chain(SUMS, () -> chain(PRODUCTS, this::signed));
  }

  private Expression chain(Map<String, Operator> operators, Supplier<Expression> operand) {
    Expression left = operand.get();
    for (Operator next = operator(operators); next != null; next = operator(operators)) {
      tokens.deepen();
      left = Operation.of(next, left, operand.get());
    }
    return left;
  }

  private Expression signed() {
    if (tokens.sees("-")
        && tokens.peek(1).kind() == Kind.NUMBER
        && !tokens.isDigitNameInExpression(1)) {
      return suffixes(finiteNumber(tokens.take().text() + tokens.take().text()));
    } else if (tokens.accept("-")) {
      return Operation.of(Operator.NEGATE, tokens.nested(this::signed));
    }
    return tokens.accept("+") ? tokens.nested(this::signed) : suffixes(primary());
  }

  private Expression suffixes(Expression base) {
    if (tokens.accept("[")) {
      Expression index = expression();
      tokens.expect("]");
      return tokens.nested(() -> suffixes(Operation.of(Operator.SUBSCRIPT, base, index)));
    } else if (!tokens.sees("->", "*") && tokens.accept("->")) {
      return tokens.nested(() -> suffixes(new Expression.FieldOf(base, tokens.name())));
    } else if (tokens.accept("::")) {
      return tokens.nested(() -> suffixes(new Expression.Cast(base, types.type())));
    }
    return base;
  }

  private Expression primary() {
    Token next = tokens.peek(0);
    if (next.kind() == Kind.NUMBER && !tokens.seesName()) {
      return finiteNumber(tokens.take().text());
    } else if (next.kind() == Kind.STRING) {
      return text(tokens.take().text());
    } else if (tokens.sees("SELECT") || tokens.sees("EXISTS", "(")) {
      throw SqlRefusal.unsupported("A subquery");
    } else if (tokens.accept("(")) {
      return closed(expression());
    }
    Expression special = next.kind() == Kind.WORD ? special(next.text()) : null;
    if (special != null) {
      return special;
    } else if (!tokens.seesName()) {
      throw tokens.expected("an expression");
    }
    tokens.skipSchema();
    String name = tokens.name();
    if (tokens.accept("(")) {
      return call(name.toUpperCase(Locale.ROOT));
    }
    return tokens.accept(".")
        ? new Expression.Name(tokens.qualifier(name), tokens.name())
        : new Expression.Name("", name);
  }

  /// Parses an expression that starts with a keyword; null if the word is not one here.
  private @Nullable Expression special(String word) {
    if (tokens.accept("NULL")) {
      return NULL;
    } else if (tokens.accept("TRUE") || tokens.accept("FALSE")) {
      return new Literal(word.equals("TRUE"), Simple.BOOLEAN);
    } else if (tokens.acceptAny("CURRENT_TIMESTAMP", "CURRENT_DATE") != null) {
      tokens.accept("(", ")");
      var now = new Expression.Call("NOW", List.of());
      return word.equals("CURRENT_DATE") ? new Expression.Cast(now, Simple.DATE) : now;
    } else if (tokens.accept("CASE")) {
      return cases();
    } else if (tokens.accept("CAST", "(")) {
      Expression value = expression();
      tokens.expect("AS");
      return closed(new Expression.Cast(value, types.type()));
    } else if (tokens.accept("EXTRACT", "(", "EPOCH", "FROM")) {
      return closed(Operation.of(Operator.EPOCH, expression()));
    } else if (tokens.accept("ARRAY", "[")) {
      return new Operation(Operator.ARRAY, tokens.listUntil("]", this::expression));
    } else if (tokens.accept("MAP", "(")) {
      return new Operation(
          Operator.MAP,
          tokens.listUntil(")", () -> List.of(expression(), assigned())).stream()
              .flatMap(List::stream)
              .toList());
    } else if (tokens.accept("STRUCT", "(")) {
      List<Map.Entry<String, Expression>> fields =
          tokens.listUntil(")", () -> Map.entry(tokens.name(), assigned()));
      return new Expression.StructOf(
          fields.stream().map(Map.Entry::getKey).toList(),
          fields.stream().map(Map.Entry::getValue).toList());
    } else if (tokens.peek(1).kind() != Kind.STRING) {
      return null;
    } else if (tokens.sees("INTERVAL")) {
      throw SqlRefusal.unsupported("INTERVAL (use TIMESTAMPADD or TIMESTAMPSUB)");
    }
    if (TypeParser.builtIn(word) == null) {
      return null;
    }
    SqlType type = types.type();
    return new Literal(Casts.parse(tokens.string(), type, tokens.language()), type);
  }

  private Expression assigned() {
    tokens.expect(":=");
    return expression();
  }

  private Expression cases() {
    Expression subject = tokens.sees("WHEN") ? null : expression();
    List<Expression> operands = new ArrayList<>();
    tokens.expect("WHEN");
    do {
      operands.add(
          subject == null
              ? expression()
              : Operation.of(Operator.EQUAL, again(subject), expression()));
      tokens.expect("THEN");
      operands.add(expression());
    } while (tokens.accept("WHEN"));
    operands.add(tokens.accept("ELSE") ? expression() : NULL);
    tokens.expect("END");
    return new Operation(Operator.CASE, operands);
  }

  private Expression call(String function) {
    if (SINCE_V2.contains(function)) {
      tokens.language().requireV2("The function " + function);
    }
    if (tokens.accept("DISTINCT")) {
      if (!function.equals("COUNT")) {
        throw SqlRefusal.unsupported("DISTINCT in " + function);
      } else if (tokens.sees("*")) {
        throw tokens.expected("an expression");
      }
      return call("COUNT_DISTINCT");
    } else if (tokens.accept("*", ")")
        || (TAKING_ROWTIME.contains(function)
            && tokens.language().isAtLeast(Language.V3)
            && tokens.accept(")"))) {
      return new Expression.Call(
          function,
          function.equals("COUNT") ? List.of() : List.of(new Expression.Name("", "ROWTIME")));
    }
    List<Expression> arguments = new ArrayList<>();
    String unit = Durations.unit(tokens.peek(0));
    if (unit != null && TAKING_UNITS.contains(function)) {
      tokens.take();
      tokens.expect(",");
      arguments.add(text(unit));
    }
    arguments.addAll(tokens.listUntil(")", this::argument));
    if (function.equals("JSON_RECORDS") && arguments.size() > 1) {
      tokens.language().requireV2("The second argument of JSON_RECORDS");
    } else if (function.equals("JSON_RECORDS") && tokens.language() == Language.V1) {
      // An explicit argument, so that the signatures of the two versions' states differ.
      arguments.add(new Literal(true, Simple.BOOLEAN));
    }
    return new Expression.Call(function, arguments);
  }

  private Expression argument() {
    int last = 1;
    while (tokens.peek(last + 1).is(",")) {
      last += 2;
    }
    List<String> parameters;
    if (tokens.peek(1).is("=>")) {
      parameters = List.of(tokens.name());
    } else if (tokens.peek(last + 1).is(")")
        && tokens.peek(last + 2).is("=>")
        && tokens.accept("(")) {
      parameters = tokens.listUntil(")", tokens::name);
    } else {
      return expression();
    }
    tokens.expect("=>");
    return new Expression.Lambda(parameters, expression());
  }

  private Expression closed(Expression inner) {
    tokens.expect(")");
    return inner;
  }

  private @Nullable Operator operator(Map<String, Operator> operators) {
    Token next = tokens.peek(0);
    return next.kind() == Kind.SIGN && operators.containsKey(next.text())
        ? operators.get(tokens.take().text())
        : null;
  }

  private static Literal text(String text) {
    return new Literal(text, Simple.STRING);
  }

  private Literal finiteNumber(String text) {
    Literal number = number(text);
    if (number.value() instanceof Double real
        && real.isInfinite()
        && tokens.language().isAtLeast(Language.V4)) {
      throw SqlRefusal.invalid("The number %.40s is out of range for DOUBLE.".formatted(text));
    }
    return number;
  }

  /// With an exponent it is a DOUBLE, and with a point a DECIMAL.
  static Literal number(String text) {
    if (text.contains("e") || text.contains("E") || text.length() > SqlType.Decimal.PRECISION_MAX) {
      return new Literal(Double.valueOf(text), Simple.DOUBLE);
    }
    var exact = new BigDecimal(text);
    int bits = text.contains(".") ? Long.SIZE : exact.toBigInteger().bitLength();
    if (bits < Integer.SIZE) {
      return new Literal(exact.intValue(), Simple.INTEGER);
    } else if (bits < Long.SIZE) {
      return new Literal(exact.longValue(), Simple.BIGINT);
    }
    return new Literal(
        exact, new SqlType.Decimal(Math.max(exact.precision(), exact.scale() + 1), exact.scale()));
  }
}
