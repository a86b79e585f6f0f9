package barnabas.sql.postgres;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A statement, classified by the component that executes it.
sealed interface Command {

  static Command of(String statement) {
    List<Token> all = Token.all(statement);
    var in = new Tokens(all);
    if (in.atEnd()) {
      return new Empty();
    }
    String verb = in.peek().kind() == Token.Kind.WORD ? in.next().text() : "";
    String tag = verb.toUpperCase(Locale.ROOT);
    return switch (verb) {
      // Whatever mode it asks for, each query reads what is there when it runs.
      case "begin", "start" -> new Begin();
      case "commit", "end" -> end(in, true);
      case "rollback", "abort" -> end(in, false);
      case "savepoint", "release", "unlisten" -> new Ignored(tag);
      // SET 'name' = 'value' is ours.
      case "set" -> in.peek().isName() ? set(in) : new Dialect(statement);
      case "reset" -> in.take("all") ? new ResetAll() : new Set(setting(in), null, false, tag);
      case "show" -> show(in, statement);
      case "discard" -> in.take("all") ? new DiscardAll() : new Ignored(tag);
      case "deallocate" -> {
        in.take("prepare");
        yield new Deallocate(nameOrAll(in));
      }
      case "declare" -> declare(in, statement);
      case "fetch" -> fetch(in);
      case "move" -> new Move(fetch(in));
      case "close" -> new Close(nameOrAll(in));
      case "insert", "update", "delete", "merge", "truncate", "create", "alter", "drop" ->
          throw PostgresError.readOnly();
      case "copy", "listen", "notify", "prepare", "execute", "call", "do", "lock" ->
          throw new PostgresError(PostgresError.UNSUPPORTED, tag + " is not supported.");
      default ->
          Catalogue.isAskedBy(all)
              ? new OfCatalogue(CatalogueParser.parse(all))
              : new Dialect(ArrayLiterals.withLists(statement, all));
    };
  }

  private static Command end(Tokens in, boolean commit) {
    in.takeAny("work", "transaction");
    if (!commit && in.take("to")) {
      return new RollbackToSavepoint();
    }
    in.expectEnd();
    return new End(commit);
  }

  private static Command set(Tokens in) {
    if (in.take("transaction") || in.take("session", "characteristics")) {
      return new Ignored("SET");
    }
    boolean local = in.take("local");
    if (!in.peek(1).is("authorization")) {
      in.take("session");
    }
    String name = setting(in);
    in.takeAny("to", "=");
    if (in.take("default")) {
      return new Set(name, null, local, "SET");
    }
    List<String> values = new ArrayList<>();
    do {
      String sign = in.take("-") ? "-" : "";
      if (in.atEnd()) {
        throw in.unexpected();
      }
      values.add(sign + in.next().text());
    } while (in.take(","));
    in.expectEnd();
    return new Set(name, String.join(", ", values), local, "SET");
  }

  private static Command show(Tokens in, String statement) {
    if (!in.peek().isName()) {
      return new Dialect(statement);
    }
    String name = setting(in);
    return in.atEnd() && (name.equals("all") || Settings.mayExist(name))
        ? new Show(name)
        : new Dialect(statement);
  }

  private static String setting(Tokens in) {
    if (in.take("time", "zone")) {
      return "timezone";
    } else if (in.take("transaction", "isolation", "level")) {
      return "transaction_isolation";
    } else if (in.take("session", "authorization")) {
      return "session_authorization";
    } else if (in.take("names")) {
      return "client_encoding";
    } else if (in.take("schema")) {
      return "search_path";
    }
    var name = new StringBuilder(in.name());
    while (in.take(".")) {
      name.append('.').append(in.name());
    }
    return name.toString();
  }

  private static Command declare(Tokens in, String statement) {
    String name = in.name();
    in.take("no", "scroll");
    in.expect("cursor");
    in.take("without", "hold");
    boolean hold = in.take("with", "hold");
    in.expect("for");
    if (!in.peek().is("select") && !in.peek().is("print")) {
      throw in.unexpected();
    }
    return new Declare(name, statement.substring(in.peek().start()), hold);
  }

  private static Fetch fetch(Tokens in) {
    in.takeAny("forward", "next");
    long count = in.take("all") ? Long.MAX_VALUE : 1;
    if (in.peek().kind() == Token.Kind.NUMBER && in.peek().text().matches("[1-9]\\d{0,17}")) {
      count = Long.parseLong(in.next().text());
    }
    in.takeAny("from", "in");
    String name = in.name();
    in.expectEnd();
    return new Fetch(name, count);
  }

  private static @Nullable String nameOrAll(Tokens in) {
    String name = in.take("all") ? null : in.name();
    in.expectEnd();
    return name;
  }

  record Empty() implements Command {}

  /// A statement in Barnabas's own SQL dialect.
  record Dialect(String statement) implements Command {}

  record OfCatalogue(Term.Select query) implements Command {}

  /// A statement that has no effect on a read-only connection.
  record Ignored(String tag) implements Command {}

  record Begin() implements Command {}

  record End(boolean commit) implements Command {}

  record RollbackToSavepoint() implements Command {}

  /// SET or RESET of one setting.
  ///
  /// @param value null for the default
  /// @param local whether it ends with the transaction
  record Set(String name, @Nullable String value, boolean local, String tag) implements Command {}

  record ResetAll() implements Command {}

  /// SHOW of a setting.
  ///
  /// @param name the setting, or `all`
  record Show(String name) implements Command {}

  record DiscardAll() implements Command {}

  /// DEALLOCATE of a prepared statement.
  ///
  /// @param name null for all
  record Deallocate(@Nullable String name) implements Command {}

  /// DECLARE of a cursor.
  ///
  /// @param hold whether the cursor outlives the transaction
  record Declare(String name, String query, boolean hold) implements Command {}

  record Fetch(String name, long count) implements Command {}

  /// MOVE, which skips the rows of a FETCH.
  record Move(Fetch skipped) implements Command {}

  /// CLOSE of a cursor.
  ///
  /// @param name null for all
  record Close(@Nullable String name) implements Command {}
}
