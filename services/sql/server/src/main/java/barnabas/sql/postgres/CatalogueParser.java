package barnabas.sql.postgres;

import barnabas.sql.postgres.Term.From;
import barnabas.sql.postgres.Term.Item;
import barnabas.sql.postgres.Term.Order;
import barnabas.sql.postgres.Term.Select;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Parses a SELECT in the subset of PostgreSQL's dialect that clients use for catalogue queries.
final class CatalogueParser {
  /// Bounds how deep a chain of operators gets, and so the stack.
  private static final int TOKENS_MAX = 1_500;

  private static final Set<String> NO_ALIASES =
      Set.of(
          ("from where order group having limit offset union except intersect on using join left"
                  + " right full inner cross natural with window for fetch isnull notnull")
              .split(" ", -1));

  private final Tokens in;
  private final TermParser terms;

  CatalogueParser(Tokens in, int depth) {
    if (depth > TermParser.DEPTH_MAX) {
      throw PostgresError.notInCatalogue("more than " + TermParser.DEPTH_MAX + " levels");
    }
    this.in = in;
    this.terms = new TermParser(in, depth, new TermParser.Found());
  }

  static Select parse(List<Token> tokens) {
    if (tokens.size() > TOKENS_MAX) {
      throw PostgresError.notInCatalogue("more than " + TOKENS_MAX + " tokens");
    }
    return new CatalogueParser(new Tokens(tokens), 0).query();
  }

  /// Reads all that is left.
  Select query() {
    try {
      return union();
    } catch (PostgresError refusal) {
      // PostgreSQL may well understand it.
      if (refusal.state().equals(PostgresError.SYNTAX) && !in.atEnd()) {
        throw PostgresError.notInCatalogue("\"" + in.peek().text() + "\" at this position");
      }
      throw refusal;
    }
  }

  private Select union() {
    Select first = core();
    List<Select> union = new ArrayList<>();
    while (in.take("union")) {
      union.add(new CatalogueParser(in, terms.depth()).core());
    }
    List<Order> order = terms.order();
    Term limit = in.take("limit") ? terms.term() : first.limit();
    in.expectEnd();
    return new Select(
        first.distinct() || !union.isEmpty(),
        first.items(),
        first.from(),
        first.where(),
        union,
        order,
        limit,
        terms.found().numbers);
  }

  private Select core() {
    in.expect("select");
    boolean distinct = in.take("distinct");
    List<Item> items = new ArrayList<>();
    do {
      Term term = terms.term();
      items.add(new Item(term, alias(name(term))));
    } while (in.take(","));
    List<From> from = in.take("from") ? from() : List.of();
    Term where = in.take("where") ? terms.term() : Term.TRUE;
    if (from.stream().anyMatch(From::leavesNothing) && in.take("group", "by")) {
      // No rows make no groups, so nothing is ever aggregated.
      terms.terms();
    } else if (!terms.found().aggregate.isEmpty()) {
      throw PostgresError.notInCatalogue("the function " + terms.found().aggregate);
    }
    var none = new Term.Value(null);
    return new Select(
        distinct, items, from, where, List.of(), List.of(), none, terms.found().numbers);
  }

  private List<From> from() {
    List<From> from = new ArrayList<>(sources(false, false));
    while (true) {
      if (in.take(",") || in.take("cross", "join")) {
        from.addAll(sources(false, false));
      } else if (in.take("join") || in.take("inner", "join")) {
        from.addAll(sources(false, true));
      } else if (in.take("left", "join") || in.take("left", "outer", "join")) {
        from.addAll(sources(true, true));
      } else {
        return from;
      }
    }
  }

  /// One source, or those of a join in parentheses.
  private List<From> sources(boolean outer, boolean joined) {
    if (!in.peek().is("(")) {
      return List.of(source(table(), outer, joined));
    }
    var inner = new CatalogueParser(in.bracketed(), terms.depth() + 1);
    if (inner.in.peek().is("select")) {
      return List.of(source(new Named(new Term.Subquery(inner.query()), ""), outer, joined));
    }
    List<From> from = inner.from();
    inner.in.expectEnd();
    if (joined) {
      // The condition needs all sources, so it joins that of the last one.
      From last = from.removeLast();
      if (outer || last.outer()) {
        throw PostgresError.notInCatalogue("a LEFT JOIN of or within parentheses after JOIN");
      }
      in.expect("on");
      from.add(
          new From(
              last.origin(),
              last.alias(),
              false,
              new Term.Call("and", List.of(last.on(), terms.term()))));
    }
    return from;
  }

  private Named table() {
    String schema = "";
    String name = in.name();
    if (in.take(".")) {
      schema = name.equals("pg_catalog") ? "" : name + ".";
      name = in.name();
    }
    return new Named(
        in.peek().is("(")
            ? new Term.Generated(new Term.Call(name, terms.list(in.bracketed())), name)
            : new Term.Table(schema + name),
        name);
  }

  private From source(Named named, boolean outer, boolean joined) {
    Term.Origin origin = named.origin;
    String alias = alias(named.name);
    if (origin instanceof Term.Generated function) {
      origin = new Term.Generated(function.call(), columnAlias(alias));
    }
    if (joined) {
      in.expect("on");
    }
    return new From(origin, alias, outer, joined ? terms.term() : Term.TRUE);
  }

  private String columnAlias(String otherwise) {
    if (!in.take("(")) {
      return otherwise;
    }
    String name = in.name();
    in.expect(")");
    return name;
  }

  private String alias(String otherwise) {
    Token next = in.peek();
    boolean bare =
        next.kind() == Token.Kind.NAME || (next.isName() && !NO_ALIASES.contains(next.text()));
    return in.take("as") || bare ? in.name() : otherwise;
  }

  /// PostgreSQL's name for a column without an alias.
  private static String name(Term term) {
    return switch (term) {
      case Term.Name name -> name.column();
      case Term.Cast cast -> name(cast.term());
      case Term.Call call when call.name().matches("\\w{4,}") -> call.name();
      default -> "?column?";
    };
  }

  /// @param name the alias that it has unless the query gives another
  private record Named(Term.Origin origin, String name) {}
}
