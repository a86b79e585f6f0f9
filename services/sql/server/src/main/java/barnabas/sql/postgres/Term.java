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

  /// A column reference.
  ///
  /// @param table empty if none is named
  /// @param column `*` for all
  record Name(String table, String column) implements Term {}

  /// A function or operator call. The arguments of `case` are a value, pairs of candidate and
  /// result, and the default result.
  record Call(String name, List<Term> arguments) implements Term {}

  record Cast(Term term, String type) implements Term {}

  /// The values of a subquery's first column, as a list.
  record Gather(Select query) implements Term {}

  /// `row_number() OVER (…)`
  ///
  /// @param name of the hidden column that holds it
  record RowNumber(String name, List<Term> partition, List<Order> order) implements Term {}

  /// An unsupported expression. It fails the query only if it is evaluated, which often does not
  /// happen because most tables are empty.
  record Unknown(String what) implements Term {}

  /// A SELECT.
  ///
  /// @param union the queries whose rows are added; order and limit apply to the combined result
  /// @param numbers the `row_number()` calls among its items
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

  /// An item of a FROM clause.
  ///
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

  /// A row source in a FROM clause.
  sealed interface Origin {}

  /// A catalogue table.
  ///
  /// @param name may have the prefix `information_schema.`, but never `pg_catalog.`
  record Table(String name) implements Origin {}

  record Subquery(Select query) implements Origin {}

  /// A function in FROM, which produces one column.
  record Generated(Call call, String column) implements Origin {}
}
