package barnabas.sql.plan;

import barnabas.sql.expression.Compiler;
import barnabas.sql.expression.Scope;
import barnabas.sql.expression.TypedExpression;
import barnabas.sql.function.Definition;
import barnabas.sql.syntax.Expression;
import barnabas.sql.syntax.Expression.Name;
import barnabas.sql.syntax.Select;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The SELECT list: the result's columns, named as ksqlDB names them.
final class Projection {
  private final Scope scope;
  private final List<Expression> expressions = new ArrayList<>();
  private final List<String> names = new ArrayList<>();
  private final Language language;

  /// Whether `*` gives the new key of PARTITION BY, the values, and then the old key.
  private final boolean repartitioned;

  private int generated;
  private boolean starred;

  /// The columns of the first star, up to but without its end.
  private int starStart;

  private int starEnd;

  /// Expands the stars.
  ///
  /// @param scope before any GROUP BY
  /// @param windows whether `*` takes the bounds of a window
  Projection(Select select, Scope scope, boolean windows) {
    this.scope = scope;
    language = select.language();
    repartitioned = language != Language.V1 && !select.partitionBy().isEmpty();
    for (Select.Item item : select.items()) {
      switch (item) {
        case Select.Single single -> add(single);
        case Select.All all -> addAll(all.source(), windows);
        case Select.AllFields(Expression struct) ->
            Compiler.fields(new Compiler(scope, language).compile(struct))
                .forEach(
                    field ->
                        add(
                            new Expression.FieldOf(struct, field.name()),
                            unused(field.name(), _ -> false)));
      }
    }
  }

  /// The explicitly written expressions, excluding stars.
  static List<Expression> expressions(Select select) {
    return select.items().stream()
        .flatMap(
            item ->
                item instanceof Select.Single single ? Stream.of(single.value()) : Stream.empty())
        .toList();
  }

  List<Expression> expressions() {
    return expressions;
  }

  List<Field> columns(List<TypedExpression> compiled) {
    return IntStream.range(0, names.size())
        .mapToObj(
            i ->
                new Field(
                    names.get(i),
                    compiled.get(i).type() == SqlType.Simple.NULL
                        ? SqlType.Simple.STRING
                        : compiled.get(i).type()))
        .toList();
  }

  /// Resolves a GROUP BY or ORDER BY item: a number or an alias refers to a result column.
  ///
  /// @param aliasFirst whether an alias takes precedence over a column of the same name
  Expression resolve(Expression expression, boolean aliasFirst) {
    if (expression instanceof Expression.Literal(Integer position, var _)) {
      // ksqlDB's users write GROUP BY 1 for one group of all rows.
      boolean aggregate =
          position < 1
              || position > names.size()
              || !Compiler.calls(List.of(expressions.get(position - 1)), Definition.Kind.AGGREGATE)
                  .isEmpty();
      return position < 1 || position > names.size() || (aggregate && !aliasFirst)
          ? expression
          : expressions.get(position - 1);
    } else if (expression instanceof Name name
        && name.source().isEmpty()
        && (aliasFirst || scope.find(name) == null)) {
      return IntStream.range(0, names.size())
          .filter(i -> names.get(i).equalsIgnoreCase(name.name()))
          .mapToObj(expressions::get)
          .findFirst()
          .orElse(expression);
    }
    return expression;
  }

  /// `SELECT *` also has a new key that is computed, and begins with the new key.
  void addToStar(List<Expression> keys) {
    int next = starStart;
    for (Expression key : keys) {
      int index = expressions.stream().map(scope::meaning).toList().indexOf(scope.meaning(key));
      if (index < 0 && starred && joinsStar(key)) {
        add(key, name(key));
        if (repartitioned) {
          move(names.size() - 1, next++);
          starEnd++;
        }
      } else if (repartitioned && index >= next && index < starEnd) {
        move(index, next++);
      }
    }
  }

  /// A name that the star lacks is a pseudo column.
  private boolean joinsStar(Expression key) {
    return key instanceof Expression.Literal literal
        ? repartitioned && literal.value() != null
        : repartitioned || !(key instanceof Name);
  }

  private void move(int from, int to) {
    expressions.add(to, expressions.remove(from));
    names.add(to, names.remove(from));
  }

  private void addAll(String source, boolean windows) {
    starred |= source.isEmpty();
    List<Scope.Slot> slots =
        scope.slots().stream()
            .filter(
                slot ->
                    slot.role() != Scope.Role.HIDDEN
                        && (windows || slot.role() != Scope.Role.WINDOW))
            .filter(slot -> source.isEmpty() || slot.source().equalsIgnoreCase(source))
            .toList();
    if (slots.isEmpty()) {
      throw SqlRefusal.unknown(
          SqlRefusal.Missing.OTHER,
          source.isEmpty()
              ? "SELECT * needs FROM."
              : "'" + source + "' is not a source of this query.");
    }
    List<String> sources = slots.stream().map(Scope.Slot::source).distinct().toList();
    if (starEnd == 0) {
      starStart = names.size();
      starEnd = starStart + slots.size();
    }
    slots.stream()
        .sorted(
            Comparator.<Scope.Slot>comparingInt(
                    slot ->
                        slot.source().isEmpty() && !repartitioned
                            ? -1
                            : sources.indexOf(slot.source()))
                .thenComparing(slot -> repartitioned && slot.role() == Scope.Role.KEY)
                .thenComparing(Scope.Slot::role))
        .forEach(
            slot ->
                add(
                    new Name(slot.source(), slot.name()),
                    scope.isJoin() ? qualified(slot) : slot.name()));
  }

  private void add(Select.Single item) {
    if (item.asNumber() != null
        && item.value().tree().getLast() instanceof Name last
        && scope.find(last) == null) {
      add(item.asNumber());
    } else {
      add(item.value(), item.alias() == null ? name(item.value()) : item.alias());
    }
  }

  private void add(Expression expression, String name) {
    expressions.add(expression);
    names.add(name);
  }

  private String name(Expression expression) {
    if (expression instanceof Name name) {
      Scope.Slot slot = scope.find(name);
      if (slot == null) {
        return name.name();
      }
      boolean shared =
          !name.source().isEmpty()
              && scope.slots().stream().filter(each -> each.name().equals(slot.name())).count() > 1;
      return shared ? qualified(slot) : slot.name();
    } else if (expression instanceof Expression.FieldOf field) {
      return unused(field.field(), this::isSourceColumn);
    }
    String name = "KSQL_COL_" + generated++;
    return scope.find(new Name("", name)) == null ? name : name(expression);
  }

  private boolean isSourceColumn(String name) {
    return language != Language.V1
        && scope.slots().stream().anyMatch(slot -> slot.name().equals(name));
  }

  private String unused(String name, Predicate<String> taken) {
    String result = name;
    for (int i = 1; names.contains(result) || taken.test(result); i++) {
      result = name + "_" + i;
    }
    return result;
  }

  private static String qualified(Scope.Slot slot) {
    return slot.source().isEmpty() ? slot.name() : slot.source() + "_" + slot.name();
  }
}
