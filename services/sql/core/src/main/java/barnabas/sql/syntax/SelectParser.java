package barnabas.sql.syntax;

import barnabas.sql.syntax.Select.Emit;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Parses a SELECT.
record SelectParser(Tokens tokens, ExpressionParser expressions) {
  private static final int JOINS_MAX = 16;

  /// A source's name qualifies its columns even if it has an alias. The aliases follow the select
  /// list, so such a query is parsed twice.
  Select select() {
    Runnable rewind = tokens.mark();
    Select select = clauses();
    Map<String, String> aliases = aliases(select.sources());
    if (aliases.isEmpty() || !tokens.language().isAtLeast(Language.V3)) {
      return select;
    }
    rewind.run();
    tokens.useAliases(aliases);
    return clauses();
  }

  /// The aliases by the names that can mean only one source.
  private static Map<String, String> aliases(List<Select.From> sources) {
    Map<String, String> aliases = new HashMap<>();
    for (Select.From from : sources) {
      if (sources.stream().noneMatch(it -> it.alias().equalsIgnoreCase(from.name()))
          && sources.stream().filter(it -> it.name().equals(from.name())).count() == 1) {
        aliases.put(from.name(), from.alias());
      }
    }
    return aliases;
  }

  private Select clauses() {
    tokens.expect("SELECT");
    boolean distinct = tokens.accept("DISTINCT");
    List<Select.Item> items = tokens.list(this::item);
    Select.From from = tokens.accept("FROM") ? from() : null;
    List<Select.Join> joins = from == null ? List.of() : joins();
    Select.Window window = tokens.accept("WINDOW") ? window() : null;
    Expression where = tokens.accept("WHERE") ? expressions.expression() : null;
    List<Expression> groupBy = tokens.accept("GROUP", "BY") ? keys() : List.of();
    List<Expression> partitionBy = tokens.accept("PARTITION", "BY") ? keys() : List.of();
    Expression having = tokens.accept("HAVING") ? expressions.expression() : null;
    List<Select.Order> orderBy =
        tokens.accept("ORDER", "BY") ? tokens.list(this::order) : List.of();
    Emit emit =
        tokens.accept("EMIT") ? Emit.valueOf(tokens.expectAny("CHANGES", "FINAL")) : Emit.NONE;
    int limit = tokens.accept("LIMIT") ? tokens.count() : -1;
    return new Select(
        distinct,
        items,
        from,
        joins,
        window,
        where,
        groupBy,
        partitionBy,
        having,
        emit,
        orderBy,
        limit,
        tokens.language());
  }

  private Select.Item item() {
    tokens.skipSchema();
    if (tokens.accept("*")) {
      return new Select.All("");
    } else if (tokens.peek(1).is(".") && tokens.peek(2).is("*")) {
      var all = new Select.All(tokens.qualifier(tokens.name()));
      tokens.expect(".", "*");
      return all;
    }
    Expression value = expressions.expression();
    if (tokens.sees("OVER", "(")) {
      throw tokens.expected("FROM");
    }
    if (tokens.accept("->", "*")) {
      return new Select.AllFields(value);
    }
    String alias = alias();
    Select.Single asNumber = null;
    if (alias == null
        && tokens.isDigitNameInExpression(-2)
        && !tokens.peek(-3).is(".")
        && !tokens.peek(-3).is("->")
        && !tokens.peek(-3).is("::")) {
      Expression number = ExpressionParser.number(tokens.peek(-2).text());
      asNumber = new Select.Single(withLast(value, number), tokens.peek(-1).text(), null);
    }
    return new Select.Single(value, alias, asNumber);
  }

  /// An expression with another last operand.
  private static Expression withLast(Expression whole, Expression last) {
    if (!(whole instanceof Expression.Operation operation)) {
      return last;
    }
    List<Expression> operands = new ArrayList<>(operation.operands());
    operands.add(withLast(operands.removeLast(), last));
    return new Expression.Operation(operation.operator(), operands);
  }

  private @Nullable String alias() {
    return tokens.accept("AS") || tokens.seesAlias() ? tokens.name() : null;
  }

  private Select.From from() {
    if (tokens.sees("(")) {
      throw SqlRefusal.unsupported("A subquery");
    } else if (tokens.peek(0).text().equalsIgnoreCase("public") && tokens.peek(1).is(".")) {
      // The only schema that PostgreSQL clients see.
      tokens.take();
      tokens.take();
    }
    Token.Kind kind = tokens.peek(0).kind();
    String topic = tokens.topic();
    String name = kind == Token.Kind.WORD ? topic.toUpperCase(Locale.ROOT) : topic;
    if (tokens.sees("(")) {
      throw SqlRefusal.unsupported("The function " + name + " in FROM");
    }
    boolean foreign =
        tokens.sees("MATCH_RECOGNIZE", "(")
            || tokens.sees("GRACE", "PERIOD")
            || (tokens.sees("OFFSET") && tokens.peek(1).kind() == Token.Kind.NUMBER);
    var from =
        new Select.From(name, topic, foreign ? name : Objects.requireNonNullElse(alias(), name));
    if (tokens.sees(",")) {
      throw SqlRefusal.unsupported("A join without JOIN and ON");
    }
    return from;
  }

  private List<Select.Join> joins() {
    List<Select.Join> joins = new ArrayList<>();
    while (true) {
      String side = tokens.acceptAny("INNER", "LEFT", "RIGHT", "FULL", "OUTER");
      if (side == null && !tokens.sees("JOIN")) {
        return joins;
      } else if (joins.size() == JOINS_MAX) {
        throw SqlRefusal.limit("A query can have at most " + JOINS_MAX + " joins.");
      }
      tokens.accept("OUTER");
      tokens.expect("JOIN");
      Select.From right = from();
      Select.Within within = tokens.accept("WITHIN") ? within() : null;
      long graceMs = tokens.accept("GRACE", "PERIOD") ? Durations.read(tokens) : -1;
      tokens.expect("ON");
      boolean full = "FULL".equals(side) || "OUTER".equals(side);
      joins.add(
          new Select.Join(
              right,
              full || "LEFT".equals(side),
              full || "RIGHT".equals(side),
              within,
              graceMs,
              expressions.expression()));
    }
  }

  private Select.Within within() {
    boolean pair = tokens.accept("(");
    long beforeMs = Durations.read(tokens);
    long afterMs = beforeMs;
    if (pair) {
      tokens.expect(",");
      afterMs = Durations.read(tokens);
      tokens.expect(")");
    }
    return new Select.Within(beforeMs, afterMs);
  }

  private Select.Window window() {
    if (!tokens.peek(1).is("(")) {
      // A window may have a name, which nothing refers to.
      tokens.name();
    }
    String type = tokens.expectAny("TUMBLING", "HOPPING", "SESSION");
    tokens.expect("(");
    if (!type.equals("SESSION")) {
      tokens.expect("SIZE");
    }
    long sizeMs = Durations.read(tokens);
    long advanceMs = sizeMs;
    if (type.equals("HOPPING")) {
      tokens.expect(",", "ADVANCE", "BY");
      advanceMs = Durations.read(tokens);
    }
    long retentionMs = -1;
    long graceMs = -1;
    while (tokens.accept(",")) {
      if (tokens.expectAny("RETENTION", "GRACE").equals("RETENTION")) {
        retentionMs = Durations.read(tokens);
      } else {
        tokens.expect("PERIOD");
        graceMs = Durations.read(tokens);
      }
    }
    tokens.expect(")");
    return new Select.Window(type, sizeMs, advanceMs, retentionMs, graceMs);
  }

  /// The list may be in parentheses.
  private List<Expression> keys() {
    int open = 0;
    for (int i = 0; tokens.peek(i).kind() != Token.Kind.END && (i == 0 || open > 0); i++) {
      Token token = tokens.peek(i);
      open += token.is("(") || token.is("[") ? 1 : token.is(")") || token.is("]") ? -1 : 0;
      if (open == 1 && token.is(",")) {
        tokens.expect("(");
        return tokens.listUntil(")", expressions::expression);
      }
    }
    return tokens.list(expressions::expression);
  }

  private Select.Order order() {
    Expression value = expressions.expression();
    boolean descending = "DESC".equals(tokens.acceptAny("ASC", "DESC"));
    return new Select.Order(
        value,
        descending,
        tokens.accept("NULLS") ? tokens.expectAny("FIRST", "LAST").equals("FIRST") : descending);
  }
}
