package barnabas.sql.postgres;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// An expression in a query of PostgreSQL's catalogue. Its value is a `Long`, a `String`, a
/// `Boolean`, a `List` of these, or null.
sealed interface Term {
  Term TRUE = new Value(true);

  static Call call(String name, Term... arguments) {
    return new Call(name, List.of(arguments));
  }

  record Value(@Nullable Object value) implements Term {}

  /// @param table empty if none is named
  /// @param column `*` for all
  record Name(String table, String column) implements Term {}

  /// Of a function or an operator. The arguments of `case` are a value, pairs of what it may be and
  /// a result, and then the result for all else.
  record Call(String name, List<Term> arguments) implements Term {}

  record Cast(Term term, String type) implements Term {}

  /// The values of a subquery's first column, as a list.
  record Gather(Select query) implements Term {}

  /// `row_number() OVER (…)`
  ///
  /// @param name of the hidden column that holds it
  record RowNumber(String name, List<Term> partition, List<Order> order) implements Term {}

  /// What we don't know. It refuses the query as soon as its value is needed, which it often is
  /// not: most tables are empty.
  record Unknown(String what) implements Term {}

  /// @param union the queries whose rows are added; order and limit hold for all together
  /// @param numbers those among its items
  record Select(
      boolean distinct,
      List<Item> items,
      List<From> from,
      Term where,
      List<Select> union,
      List<Order> order,
      Term limit,
      List<RowNumber> numbers) {}

  record Item(Term term, String name) {}

  record Order(Term term, boolean descending) {}

  /// @param outer whether it is the right side of a LEFT JOIN
  record From(Origin origin, String alias, boolean outer, Term on) {
    /// Whether its query has no rows, whatever streams and tables there are.
    boolean leavesNothing() {
      return !outer
          && switch (origin) {
            case Table(String name) -> Catalogue.EMPTY.contains(name);
            case Subquery(Select query) ->
                query.union().isEmpty() && query.from().stream().anyMatch(From::leavesNothing);
            case Generated _ -> false;
          };
    }
  }

  /// Where rows come from.
  sealed interface Origin {}

  /// @param name with `information_schema.` in front, but never `pg_catalog.`
  record Table(String name) implements Origin {}

  record Subquery(Select query) implements Origin {}

  /// The one column of a function.
  record Generated(Call call, String column) implements Origin {}
}
